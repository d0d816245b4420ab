/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The end of a run: in a world at rest an owner is lost, and each of its roles that another node
 * may have starts there within the time that failoverd.ini(5) gives under TIMING. Meanwhile the
 * owner may return, and so may any member that was away.
 */
#include "tests/simulated/sim/takeover.h"

#include <inttypes.h>
#include <string.h>

#include "tests/simulated/sim/chaos.h"

/* A request for votes that fails is withdrawn after four heartbeats, and repeated within four. */
enum { ROUND_TRIPS = 10, RETRY_HEARTBEATS = 8, CONTESTS_MAX = 4, POLL_MS = 1000 };
enum { FENCE_AGAIN_MS = 10000 };

enum loss_kind { LOSS_POWER, LOSS_ISOLATED, LOSS_DEAF, LOSS_MUTE };
enum { LOSSES = LOSS_MUTE + 1 };

struct loss {
	enum loss_kind kind;
	uint8_t owner;
	uint64_t roles;                   /* that still have to follow: a bit for each */
	uint64_t epochs[WORLD_ROLES_MAX]; /* at which they ran */
	int64_t at;
	int64_t election;                 /* a heartbeat and ten round trips */
	int64_t plain_at;                 /* the usual promise and that after `at` */
	int64_t longer[WORLD_ROLES_MAX];  /* what a role's own release adds to that */
	int64_t former[WORLD_ROLES_MAX];  /* see former_timing */
	int64_t fencing, disarm, polling; /* waits that are known at that moment */
	int64_t return_at[MEMBERS_MAX];   /* INT64_MAX: it does not */
	uint32_t generation;              /* its number, on the disk of the owner */
	bool has_returns;
	int64_t back_at; /* when the owner did; INT64_MAX: it has not */
};

static int64_t longer(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

static int64_t shorter(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Who has asked a passive witness waits two leases before it withdraws. */
static int64_t retry(const struct world *world)
{
	const bool has_passive = setup_passive(&world->setup) != NO_MEMBER;
	int64_t lease = 0;
	for (uint8_t h = 0; has_passive && h < world->plan.member_count; h++)
		lease = longer(lease, world->hosts[h].setup.timing.lease.ns);
	return RETRY_HEARTBEATS * heal_longest_heartbeat(world) + 2 * lease;
}

/* `span` and the longest heartbeat, on the slowest clock, and ten round trips. */
static int64_t bound_after(const struct run *run, struct span span)
{
	const struct world *world = run->world;
	const int64_t round_trip = 2 * (world->net.plan.delay + world->net.plan.delay_tail);
	int64_t slowest = 0;
	span.ns += heal_longest_heartbeat(world);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (run->in_core[h])
			slowest = longer(slowest, clock_true_span(&world->hosts[h].clock, span));
	return slowest + ROUND_TRIPS * round_trip;
}

/* The agent, the heartbeats in which voters confirm the silence, the pause of a node that has run
 * the agent before, and the writes of the votes, for which a request may have to be repeated. */
static int64_t fencing(const struct world *world, uint8_t owner)
{
	const int64_t confirming =
	    2 * heal_longest_heartbeat(world) - world->hosts[owner].setup.timing.release.ns;
	int64_t again = world->now;
	if (world->plan.fence_max == 0)
		return 0;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		if (!host_is_up(host))
			continue;
		const struct instant not_before = host->member->peers[owner].fencing.not_before;
		again = longer(again, clock_true(&host->clock, not_before, world->now));
	}
	const int64_t storing = 2 * world->plan.write_max;
	const int64_t repeating =
	    storing > 3 * world->hosts[owner].setup.timing.heartbeat.ns ? retry(world) : 0;
	return world->plan.fence_max + longer(confirming, 0) + again - world->now + storing +
	       repeating;
}

static bool has_read_last(const struct world *world, const struct host *host)
{
	const struct store *store = &world->store;
	return store->count == 0 ||
	       host->member->passive.votes.mark.version ==
	           store->history[(store->count - 1) % STORE_HISTORY].mark.version;
}

/* A vote of a passive witness that a node does not know to be free is waited for from its next
 * read on. */
static int64_t polling(const struct run *run, uint8_t owner)
{
	const struct world *world = run->world;
	const uint8_t w = setup_passive(&world->setup);
	for (uint8_t h = 0; w != NO_MEMBER && h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		if (h == owner || !run->in_core[h] || !host_is_up(host))
			continue;
		for (uint8_t r = 0; r < host->setup.role_count; r++)
			if (!host->member->passive.is_known || !has_read_last(world, host) ||
			    instant_before(host->member->now,
			                   host->member->peers[w].roles[r].vote_free_at))
				return clock_true_span(&host->clock, span_ms(POLL_MS));
	}
	return 0;
}

/* The vote of a passive witness keeps the longest timing that its holder has declared. Returns by
 * how many nanoseconds that outlasts the owner's present promise. */
static int64_t former_timing(const struct world *world, uint8_t owner, uint8_t role)
{
	const struct store *store = &world->store;
	const int64_t present = host_promise(&world->hosts[owner], role).ns;
	int64_t excess = 0;
	if (store->count == 0)
		return 0;
	const struct witness_votes *votes = &store->history[(store->count - 1) % STORE_HISTORY];
	for (const struct witness_vote *v = votes->votes; v < votes->votes + votes->count; v++) {
		const struct timing declared = {.lease = v->lease, .release = v->release};
		if (v->holder == world->setup.members[owner].id &&
		    v->role == world->setup.roles[role].id)
			excess = longer(excess, timing_promise(declared).ns - present);
	}
	return excess;
}

/* A role that is tied to others also waits for those to stop or to start. */
static bool is_tied(const struct world *world, uint8_t role)
{
	const struct plan_role *plan = &world->plan.roles[role];
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (world->plan.members[h].capacity != 0)
			return true;
	return (plan->never_with | plan->with | plan->after) != 0;
}

static bool has_successor(const struct run *run, uint8_t owner, uint8_t role)
{
	for (uint8_t h = 0; h < run->world->plan.member_count; h++)
		if (h != owner && heal_is_ready(run, h, role))
			return true;
	return false;
}

/* A bit per role. */
static uint64_t roles_to_follow(const struct run *run, uint8_t owner)
{
	const struct world *world = run->world;
	uint64_t roles = 0;
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (world->hosts[owner].presence[r].state == RUN_UP && !is_tied(world, r) &&
		    has_successor(run, owner, r))
			roles |= UINT64_C(1) << r;
	return roles;
}

static void lose(struct run *run, const struct loss *loss)
{
	static const char *const words[LOSSES] = {"power off", "isolated", "does not hear",
	                                          "is not heard"};
	struct world *world = run->world;
	story_tell(world, loss->owner, "(is lost: %s)", words[loss->kind]);
	if (loss->kind == LOSS_POWER)
		host_crash(world, loss->owner, true, false);
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if (loss->kind != LOSS_DEAF)
			net_cut(&world->net, loss->owner, h, true);
		if (loss->kind != LOSS_MUTE)
			net_cut(&world->net, h, loss->owner, true);
	}
}

/* --- members that return meanwhile */

/* Often at once, so that an abstention ends during the election, or in the election itself. */
static int64_t draw_return(struct run *run, const struct loss *loss)
{
	const int64_t moment = loss->election;
	switch (rng_below(&run->rng, 4)) {
	case 0:
		return INT64_MAX;
	case 1:
		return loss->at + rng_between(&run->rng, 0, moment);
	case 2:
		return longer(loss->at, loss->plain_at - rng_between(&run->rng, 0, 3 * moment));
	}
	return rng_between(&run->rng, loss->at, loss->plain_at);
}

static void plan_returns(struct run *run, struct loss *loss)
{
	for (uint8_t h = 0; h < run->world->plan.member_count; h++) {
		const bool is_away = h == loss->owner || !run->in_core[h];
		loss->return_at[h] = is_away ? draw_return(run, loss) : INT64_MAX;
	}
}

/* An owner that returns before its lease ends was not lost. */
static bool still_owns(const struct world *world, const struct loss *loss)
{
	const struct host *host = &world->hosts[loss->owner];
	for (uint8_t r = 0; host_is_up(host) && r < host->setup.role_count; r++)
		if (host->member->roles[r].claim.state == CLAIM_HOLDING)
			return true;
	return false;
}

static void let_return(struct run *run, struct loss *loss, uint8_t h)
{
	struct world *world = run->world;
	if (h == loss->owner && still_owns(world, loss)) {
		loss->return_at[h] = world->now + rng_between(&run->rng, 1, loss->election);
		return;
	}
	story_tell(world, h, "(returns)");
	loss->return_at[h] = INT64_MAX;
	loss->has_returns = true;
	if (h == loss->owner)
		loss->back_at = world->now;
	heal_return(run, h);
	for (uint8_t i = 0; loss->back_at == INT64_MAX && i < world->plan.member_count; i++) {
		net_cut(&world->net, loss->owner, i, loss->kind != LOSS_DEAF);
		net_cut(&world->net, i, loss->owner, loss->kind != LOSS_MUTE);
	}
}

/* Returns when the next one does; INT64_MAX: none will. */
static int64_t follow_returns(struct run *run, struct loss *loss)
{
	int64_t next = INT64_MAX;
	for (uint8_t h = 0; h < run->world->plan.member_count; h++) {
		if (loss->return_at[h] <= run->world->now)
			let_return(run, loss, h);
		next = shorter(next, loss->return_at[h]);
	}
	return next;
}

/* --- when a role is due */

/* An agent that is under way may power off an owner that has returned. That is a new loss, and the
 * node that ran the agent pauses before it does so again. */
static int64_t fencing_wait(const struct world *world, const struct loss *loss)
{
	const int64_t off_at = world->agents[loss->owner].off_at;
	if (off_at < loss->back_at)
		return loss->fencing;
	return off_at - loss->at + world->plan.fence_max + span_ms(FENCE_AGAIN_MS).ns +
	       loss->fencing;
}

/* Nodes that have asked a passive witness at the same time may have split the votes. And it takes
 * no renewal back that a deaf owner has written. Nor does its vote count for deferring the epochs
 * of an owner that has rebooted (rejoin.c), so those may have to be stored first. */
static int64_t passive_wait(const struct world *world, const struct loss *loss, uint8_t role)
{
	const struct host *host = &world->hosts[loss->owner];
	const int64_t contests = shorter(world->check.contests[role], CONTESTS_MAX);
	if (setup_passive(&world->setup) == NO_MEMBER)
		return 0;
	const bool has_rebooted = loss->kind == LOSS_POWER && loss->back_at != INT64_MAX;
	return loss->polling + loss->former[role] + contests * retry(world) +
	       (has_rebooted ? world->plan.write_max : 0) +
	       (loss->kind == LOSS_DEAF ? clock_true_span(&host->clock, host->setup.timing.lease)
	                                : 0);
}

/* An owner that is heard while its script still stops keeps the votes until that has ended. One
 * that hears nothing keeps them for one more lease at most. If it is back and resets itself, that
 * is a new loss. */
static int64_t script_wait(const struct world *world, const struct loss *loss, uint8_t role)
{
	const struct host *host = &world->hosts[loss->owner];
	const bool is_back = loss->back_at != INT64_MAX;
	if (world->plan.script_max == 0 || loss->kind == LOSS_POWER ||
	    (loss->kind != LOSS_DEAF && !is_back))
		return 0;
	if (host->reset_at > loss->back_at)
		return host->reset_at - loss->at;
	/* One whose end is not known yet has not ended. */
	const int64_t ends_at = host->presence[role].ends_at;
	const int64_t end = ends_at == INT64_MAX ? world->now : ends_at;
	const int64_t wait = longer(end - loss->plain_at - loss->longer[role] + loss->election, 0);
	return is_back ? wait
	               : shorter(wait, clock_true_span(&host->clock, host->setup.timing.lease));
}

/* A request for votes ends with its generation, as when a member returns without its state. */
static int64_t change_wait(const struct world *world, const struct loss *loss)
{
	const uint32_t changes = voters_newest(world)->succession.id.number - loss->generation;
	return changes * (retry(world) + 2 * world->plan.write_max);
}

/* The voters store a longer promise before they give it to a node that needs more time. They do so
 * in advance for a longer lease, unless their file lacks the role and so its nodes. */
static int64_t storing_wait(const struct world *world, const struct loss *loss, uint8_t role)
{
	const struct setup *own = &world->hosts[loss->owner].setup;
	bool has_longer_release = false, has_longer_lease = false, is_unlisted = false;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct setup *other = &world->hosts[h].setup;
		is_unlisted |= role >= other->role_count;
		if (role >= other->role_count)
			continue;
		has_longer_release |= other->roles[role].release.ns > own->roles[role].release.ns;
		has_longer_lease |= other->timing.lease.ns > own->timing.lease.ns;
	}
	return has_longer_release || (has_longer_lease && is_unlisted && loss->longer[role] > 0)
	           ? retry(world) + 2 * world->plan.write_max
	           : 0;
}

/* How much later than the plain bound the role may start. *reason: the largest part of that. */
static int64_t allowance(const struct world *world, const struct loss *loss, uint8_t role,
                         enum delay *reason)
{
	/* The promise that begins when a fenced owner returns has the role's own release, too. */
	const int64_t fenced = fencing_wait(world, loss);
	const bool promises_again = fenced > 0 && loss->back_at != INT64_MAX;
	const int64_t waits[DELAYS] = {
	    [DELAY_FENCING] = fenced + (promises_again ? loss->longer[role] : 0),
	    [DELAY_CHANGE] = change_wait(world, loss),
	    [DELAY_DISARM] = loss->disarm,
	    [DELAY_PASSIVE] = passive_wait(world, loss, role),
	    [DELAY_STORING] = storing_wait(world, loss, role),
	    [DELAY_SCRIPT] = script_wait(world, loss, role),
	};
	int64_t sum = 0;
	*reason = DELAY_NONE;
	for (unsigned i = 0; i < DELAYS; i++) {
		sum += waits[i];
		if (waits[i] > waits[*reason])
			*reason = (enum delay)i;
	}
	return sum;
}

/* Counts the role if it has started anew, on whichever node. Returns when it is due otherwise. */
static int64_t follow_role(struct run *run, struct loss *loss, uint8_t role)
{
	struct world *world = run->world;
	enum delay reason;
	const int64_t plain_at = loss->plain_at + loss->longer[role];
	const int64_t due = plain_at + allowance(world, loss, role, &reason);
	if (world->check.last_epoch[role] != loss->epochs[role]) {
		loss->roles &= ~(UINT64_C(1) << role);
		run->timed[world->now <= plain_at ? DELAY_NONE : reason]++;
		run->timed_with_returns += loss->has_returns;
		return INT64_MAX;
	}
	if (due <= world->now)
		check_violation(world, "%s is not taken over %" PRId64 " us after %s was lost",
		                story_role(world, role), (due - loss->at) / 1000,
		                story_host(world, loss->owner));
	return world->now < plain_at ? plain_at : due;
}

static int64_t follow_roles(struct run *run, struct loss *loss)
{
	int64_t next = INT64_MAX;
	for (uint8_t r = 0; r < run->world->plan.role_count; r++)
		if ((loss->roles >> r & 1) != 0)
			next = shorter(next, follow_role(run, loss, r));
	return next;
}

bool takeover_is_in_time(struct run *run, uint8_t owner)
{
	struct world *world = run->world;
	struct loss loss = {
	    .kind = (enum loss_kind)rng_below(&run->rng, LOSSES),
	    .owner = owner,
	    .generation = world->hosts[owner].disk.now.succession.id.number,
	    .roles = roles_to_follow(run, owner),
	    .at = world->now,
	    .back_at = INT64_MAX,
	    .plain_at =
		world->now + bound_after(run, timing_promise(world->hosts[owner].setup.timing)),
	    .election = bound_after(run, (struct span){0}),
	    .fencing = fencing(world, owner),
	    .disarm = chaos_disarm_wait(world),
	    .polling = polling(run, owner),
	};
	if (loss.roles == 0)
		return true;
	for (uint8_t r = 0; r < world->hosts[owner].setup.role_count; r++) {
		const struct span promise = host_promise(&world->hosts[owner], r);
		loss.longer[r] = world->now + bound_after(run, promise) - loss.plain_at;
		loss.former[r] = former_timing(world, owner, r);
	}
	memcpy(loss.epochs, world->check.last_epoch, sizeof loss.epochs);
	memset(world->check.contests, 0, sizeof world->check.contests);
	lose(run, &loss);
	plan_returns(run, &loss);
	for (int64_t due; (due = follow_roles(run, &loss)) != INT64_MAX;)
		if (!world_run(world, shorter(due, follow_returns(run, &loss))))
			return false;
	return true;
}

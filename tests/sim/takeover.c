/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The end of a run: in a world at rest an owner is lost, and each of its roles that another node
 * may have starts there within the time that failoverd.ini(5) gives under TIMING.
 */
#include "tests/sim/takeover.h"

#include <inttypes.h>
#include <string.h>

#include "tests/sim/chaos.h"

/* A request for votes that fails is withdrawn after four heartbeats, and repeated within four. */
enum { ROUND_TRIPS = 10, RETRY_HEARTBEATS = 8, CONTESTS_MAX = 4, POLL_MS = 1000 };

enum loss_kind { LOSS_POWER, LOSS_ISOLATED, LOSS_DEAF, LOSS_MUTE };
enum { LOSSES = LOSS_MUTE + 1 };

struct loss {
	enum loss_kind kind;
	uint8_t owner;
	uint64_t roles; /* that have to follow: a bit for each */
	int64_t at, due_at;
};

static int64_t longer(int64_t a, int64_t b)
{
	return a > b ? a : b;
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

/* The promise of the owner and the longest heartbeat, as long as the slowest clock makes them. */
static int64_t promise_and_heartbeat(const struct run *run, uint8_t owner)
{
	const struct world *world = run->world;
	struct span span = timing_promise(world->hosts[owner].setup.timing);
	int64_t slowest = 0;
	span.ns += heal_longest_heartbeat(world);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (run->in_core[h])
			slowest = longer(slowest, clock_true_span(&world->hosts[h].clock, span));
	return slowest;
}

/* The agent, the heartbeats in which voters confirm the silence, and the pause of a node that has
 * run the agent before. */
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
	return world->plan.fence_max + longer(confirming, 0) + again - world->now;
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
			if (!host->member->passive.is_known ||
			    instant_before(host->member->now,
			                   host->member->peers[w].roles[r].vote_free_at))
				return clock_true_span(&host->clock, span_ms(POLL_MS));
	}
	return 0;
}

static int64_t plain_bound(const struct run *run, uint8_t owner)
{
	const struct world *world = run->world;
	const int64_t round_trip = 2 * (world->net.plan.delay + world->net.plan.delay_tail);
	return promise_and_heartbeat(run, owner) + ROUND_TRIPS * round_trip;
}

/* What is known at the moment of the loss. */
static int64_t bound_of(const struct run *run, uint8_t owner)
{
	return plain_bound(run, owner) + fencing(run->world, owner) + polling(run, owner) +
	       chaos_disarm_wait(run->world);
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
		if (world->hosts[owner].stubs[r].state == STUB_UP && !is_tied(world, r) &&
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
	world->plan.fenced_return_max = 0;
	world->plan.reset_stays_off = true;
	if (loss->kind == LOSS_POWER)
		host_crash(world, loss->owner, true, false);
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if (loss->kind != LOSS_DEAF)
			net_cut(&world->net, loss->owner, h, true);
		if (loss->kind != LOSS_MUTE)
			net_cut(&world->net, h, loss->owner, true);
	}
}

/* A deaf owner renews its votes for one more lease and frees them once the role is down. If a
 * script keeps it up for longer, the promise runs from the last renewal. */
static int64_t deafness(const struct world *world, const struct loss *loss)
{
	const struct host *host = &world->hosts[loss->owner];
	const bool may_wait =
	    world->plan.script_max > 0 || setup_passive(&world->setup) != NO_MEMBER;
	if (loss->kind != LOSS_DEAF || !may_wait)
		return 0;
	return clock_true_span(&host->clock, host->setup.timing.lease);
}

/* Nodes that have asked a passive witness at the same time may have split the votes. */
static int64_t split_votes(const struct world *world, uint8_t role)
{
	const unsigned contests = world->check.contests[role];
	if (setup_passive(&world->setup) == NO_MEMBER)
		return 0;
	return (contests < CONTESTS_MAX ? contests : CONTESTS_MAX) * retry(world);
}

static int64_t due_at(const struct world *world, const struct loss *loss, uint8_t role)
{
	return loss->due_at + deafness(world, loss) + split_votes(world, role);
}

/* When the next of the roles is due that has not begun to start elsewhere; INT64_MAX: all have. */
static int64_t next_due(struct world *world, const struct loss *loss)
{
	int64_t next = INT64_MAX;
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		if ((loss->roles >> r & 1) == 0 || world->check.last_owner[r] != loss->owner)
			continue;
		const int64_t due = due_at(world, loss, r);
		if (due <= world->now)
			check_violation(world,
			                "%s is not taken over %" PRId64 " us after %s was lost",
			                story_role(world, r), (due - loss->at) / 1000,
			                story_host(world, loss->owner));
		next = due < next ? due : next;
	}
	return next;
}

static bool have_followed(const struct world *world, const struct loss *loss)
{
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if ((loss->roles >> r & 1) != 0 && world->check.last_owner[r] == loss->owner)
			return false;
	return true;
}

bool takeover_is_in_time(struct run *run, uint8_t owner)
{
	struct world *world = run->world;
	const struct loss loss = {
	    .kind = (enum loss_kind)rng_below(&run->rng, LOSSES),
	    .owner = owner,
	    .roles = roles_to_follow(run, owner),
	    .at = world->now,
	    .due_at = world->now + bound_of(run, owner),
	};
	const int64_t plain_at = world->now + plain_bound(run, owner);
	if (loss.roles == 0)
		return true;
	run->has_timed_takeover = true;
	memset(world->check.contests, 0, sizeof world->check.contests);
	lose(run, &loss);
	if (!world_run(world, plain_at))
		return false;
	run->met_plain_bound = have_followed(world, &loss);
	for (int64_t due; (due = next_due(world, &loss)) != INT64_MAX;)
		if (!world_run(world, due))
			return false;
	return true;
}

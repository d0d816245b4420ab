/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The second half of a run: a random majority is healed and must come to rest with exactly one
 * owner of each wanted role, while the others are gone, cut off, or heard in one direction only.
 */
#include <inttypes.h>
#include <stdio.h>

#include "proto/policy/retry.h"
#include "proto/policy/scheduler.h"
#include "tests/simulated/sim/chaos.h"
#include "tests/simulated/sim/constraints.h"
#include "tests/simulated/sim/replicas.h"
#include "tests/simulated/sim/takeover.h"

/*
 * The liveness bound. A promise that stands, or an abstention that begins, at the moment of healing
 * lasts the longest promise on the slowest clock (1). A graceful stop that is under way ends within
 * stop_max or script_max, or at lease end within release, which the promise contains (2). A member
 * that lost its memory has to hear two heartbeats of others and to write before it votes (3). Then
 * seekers that collide withdraw after four heartbeats and come back within some more, a few times
 * at worst (4), commands wait for their answer and may take a role to write it down (5), and the
 * winner starts (6). A command may make an owner of a role that is not wanted, whose successor then
 * goes through (2) to (6) once more; and a planned move or failback under way at the moment of
 * healing is one more reign. Hence two rounds.
 */
enum { ROUNDS = 2, SEEK_HEARTBEATS = 40, WRITES = 6, QUIET_PROMISES = 3 };

int64_t heal_longest_heartbeat(const struct world *world)
{
	int64_t longest = 0;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		int64_t heartbeat = world->hosts[h].setup.timing.heartbeat.ns;
		if (heartbeat > longest)
			longest = heartbeat;
	}
	return longest;
}

static int64_t settle_bound(const struct world *world)
{
	int64_t promise = world_longest_promise(world).ns;
	promise += promise / 50;
	int64_t round = promise + world->plan.stop_max + world->plan.script_max +
	                world->plan.start_max + WRITES * world->plan.write_max +
	                SEEK_HEARTBEATS * heal_longest_heartbeat(world);
	return ROUNDS * round + 4 * world->check.grace;
}

/* The member may know that it has lost its state before its disk says so. */
static bool has_not_learned(const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	const uint32_t state_id = host->disk.now.state_id;
	return disk_cluster_id(&host->disk) == CLUSTER_ID_NONE || state_id == STATE_ID_UNKNOWN ||
	       voters_have_other_state(&voters_newest(world)->voters, world->setup.members[h].id,
	                               state_id) ||
	       (host_is_up(host) && host->member->relearning);
}

/* Somebody remembers a later incarnation of it: an old copy of its disk was put back, and it loses
 * its trust in that as soon as it is told. */
static bool has_old_copy(const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	struct stamp own = {host->disk.now.incarnation + 1, 0};
	if (host->state != HOST_OFF)
		own = (struct stamp){host->member->incarnation, host->member->seq};
	for (uint8_t i = 0; i < world->plan.member_count; i++)
		if (i != h && world->hosts[i].state != HOST_OFF &&
		    stamp_newer(world->hosts[i].member->peers[h].heard, own))
			return true;
	return false;
}

/* The others have taken its vote, whatever the file says. */
static bool was_dropped(const struct world *world, uint8_t h)
{
	const struct durable *newest = voters_newest(world);
	return !generation_is_first(newest->succession.id) &&
	       !voters_contain(&newest->voters, world->setup.members[h].id);
}

/* A store that has lost its votes, or holds those of an earlier cluster, has no vote until a
 * majority of the members has reset it. */
static bool store_has_state(struct world *world)
{
	const bool is_whole = store_is_whole(world);
	if (!is_whole)
		assumption_count(world, ASSUMPTION_STATES_SURVIVE);
	return is_whole;
}

static bool counts_for_core(struct world *world, uint8_t h)
{
	if (was_dropped(world, h))
		return false;
	if (world->plan.members[h].is_passive)
		return world->plan.members[h].votes && store_has_state(world);
	return world->plan.members[h].votes && !world->check.lost[h] &&
	       !has_not_learned(world, h) && !has_old_copy(world, h) &&
	       !world->plan.members[h].has_other_file;
}

/* Random members until those with a vote and a memory are a majority; then perhaps some more. */
static bool choose_core(struct run *run)
{
	struct world *world = run->world;
	uint8_t order[MEMBERS_MAX], n = world->plan.member_count;
	unsigned voters = 0, chosen = 0;
	for (uint8_t i = 0; i < n; i++) {
		order[i] = i;
		voters += world->plan.members[i].votes;
		run->in_core[i] = false;
	}
	for (uint8_t i = 0; i < n; i++) {
		uint8_t pick = (uint8_t)rng_between(&run->rng, i, n - 1);
		uint8_t host = order[pick];
		order[pick] = order[i];
		if (chosen > voters / 2 && !rng_chance(&run->rng, 300))
			continue;
		run->in_core[host] = true;
		chosen += counts_for_core(world, host);
	}
	return chosen > voters / 2;
}

static void heal_host(struct run *run, uint8_t h)
{
	struct world *world = run->world;
	struct host *host = &world->hosts[h];
	host->doom = DOOM_NONE;
	host->socket_max = 0;
	disk_fill(world, h, false);
	if (host->version[0] != '\0')
		(void)snprintf(host->version, sizeof host->version, "0.1");
	if (host->leaving && host_is_up(host))
		host_crash(world, h, false, false);
	if (host->state == HOST_FROZEN)
		host_thaw(world, h);
	if (host->state == HOST_OFF)
		world_plan(world, rng_between(&run->rng, 0, run->lease / 4),
		           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		host->behaviour[r].broken = false;
		host->unfit[r] = false;
		world_plan(world, 0,
		           &(struct happening){
			       .kind = HAPPEN_FITNESS, .host = h, .role = r, .as.fit = true});
	}
}

/* Everywhere: what nobody attends to stays up for as long as that lasts. */
static void heal_guard(struct world *world, uint8_t h)
{
	guard_thaw(world, h);
	if (world->hosts[h].state != HOST_OFF || world->plan.restarts)
		guard_boot(world, h);
}

/* The rest: silent, or heard, or hearing; never both. */
static void heal_links(struct run *run)
{
	struct world *world = run->world;
	net_heal(&world->net);
	for (uint8_t i = 0; i < world->plan.network.severed_count; i++) {
		uint8_t from = world->plan.network.severed[i].from;
		uint8_t to = world->plan.network.severed[i].to;
		if (run->in_core[from] && run->in_core[to])
			net_mend(&world->net, from, to);
	}
	for (uint8_t a = 0; a < world->plan.member_count; a++) {
		if (run->in_core[a])
			continue;
		uint64_t how = rng_below(&run->rng, 3);
		for (uint8_t b = 0; b < world->plan.member_count; b++) {
			if (!run->in_core[b])
				continue;
			net_cut(&world->net, a, b, how != 1);
			net_cut(&world->net, b, a, how != 2);
		}
	}
	struct plan_network *network = &world->net.plan;
	network->loss_permille = network->late_permille = network->twin_permille = 0;
	network->delay_tail = run->lease / 200;
	network->reorders = false;
	world->store.delay = run->lease / 100;
	world->store.stale_permille = 0;
	world->store.refuses = 0;
}

void heal_return(struct run *run, uint8_t h)
{
	struct world *world = run->world;
	for (uint8_t i = 0; i < world->plan.member_count; i++) {
		if (!run->in_core[i])
			continue;
		net_cut(&world->net, h, i, false);
		net_cut(&world->net, i, h, false);
		net_mend(&world->net, h, i);
		net_mend(&world->net, i, h);
	}
	/* Else those that return later reach the core, but perhaps not this one. */
	run->in_core[h] = run->in_core[h] || rng_below(&run->rng, 2) == 0;
	heal_host(run, h);
	host_boot(world, h);
}

static bool can_own(const struct run *run, uint8_t h, uint8_t role)
{
	const struct world *world = run->world;
	const struct host *host = &world->hosts[h];
	const struct plan_role *plan = &world->plan.roles[role];
	if (!run->in_core[h] || host->state != HOST_RUNNING || host->member->paused)
		return false;
	/* It may never hear enough of those that count as it does. */
	if (world->plan.members[h].has_other_file || world->check.lost[h] ||
	    has_not_learned(world, h))
		return false;
	for (uint8_t i = 0; i < plan->node_count; i++)
		if (plan->nodes[i] == h)
			return true;
	return false;
}

/* What the operators want, as all of the core agree; false: they do not agree yet. */
static bool agreed_wanted(const struct run *run, uint8_t role, enum wanted *wanted)
{
	const struct world *world = run->world;
	bool first = true;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		if (!run->in_core[h] || world->plan.members[h].is_passive ||
		    role >= host->setup.role_count || world->plan.members[h].has_other_file)
			continue;
		if (host->state != HOST_RUNNING)
			return false;
		enum wanted its = host->member->roles[role].record.wanted;
		if (!first && its != *wanted)
			return false;
		*wanted = its;
		first = false;
	}
	if (check_has_forgotten(world))
		return true; /* check_start and check_decision count a forgotten command */
	if (world->check.known[role] == KNOWN_STARTED)
		return *wanted == WANTED_STARTED;
	return world->check.known[role] == KNOWN_NOT || *wanted == WANTED_STOPPED;
}

/* How long a running host still waits out failures of the role. */
static int64_t back_off_on(const struct world *world, uint8_t h, uint8_t role)
{
	const struct host *host = &world->hosts[h];
	const struct role *its = &host->member->roles[role];
	struct instant at = instant_later(its->retry_at, its->lease_retry_at);
	if (its->failures >= RETRY_SHARED_FAILURES) /* it may wait for the last owner */
		at = instant_later(at, instant_plus(its->failed_at, span_ms(RETRY_LIMIT_S * 1000)));
	return instant_since(at, clock_show(&host->clock, world->now)).ns;
}

bool heal_is_ready(const struct run *run, uint8_t h, uint8_t role)
{
	const struct host *host = &run->world->hosts[h];
	return can_own(run, h, role) && back_off_on(run->world, h, role) <= 0 &&
	       instant_reached(clock_show(&host->clock, run->world->now),
	                       host->member->roles[role].fence_retry_at);
}

/* How long the role still waits out failures everywhere; INT64_MAX: nobody could own it. Where
 * roles keep each other from nodes, the last node may be the only one. */
static int64_t back_off(const struct run *run, uint8_t role)
{
	const struct world *world = run->world;
	const bool counts_last = run->profile->has_constraints;
	int64_t found = INT64_MAX;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if (!can_own(run, h, role))
			continue;
		int64_t left = back_off_on(world, h, role);
		if (found == INT64_MAX || (left > found) == counts_last)
			found = left < 0 ? 0 : left;
	}
	return found;
}

/* Every node that could own it has something up that forbids it. */
static bool is_barred(const struct run *run, uint8_t role)
{
	for (uint8_t h = 0; h < run->world->plan.member_count; h++)
		if (can_own(run, h, role) && !constraints_bar(run->world, role, h))
			return false;
	return true;
}

static bool role_is_settled(const struct run *run, uint8_t role)
{
	const struct world *world = run->world;
	enum wanted wanted = WANTED_STARTED;
	unsigned up = 0, busy = 0;
	uint8_t owner = NO_MEMBER;
	if (!agreed_wanted(run, role, &wanted))
		return false;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct role_presence *presence = &world->hosts[h].presence[role];
		up += presence->state == RUN_UP;
		busy += presence->state == RUN_STARTING || presence->state == RUN_STOPPING;
		if (presence->state == RUN_UP)
			owner = h;
	}
	if (busy > 0 || up > 1)
		return false;
	if (wanted == WANTED_STOPPED || (up == 0 && is_barred(run, role)))
		return up == 0;
	return up == 1 && run->in_core[owner];
}

static bool commands_are_open(const struct world *world)
{
	for (unsigned i = 0; i < CHECK_REQUESTS_MAX; i++) {
		const struct check_request *request = &world->check.requests[i];
		if (request->open && world->hosts[request->host].state == HOST_RUNNING)
			return true;
	}
	return false;
}

static bool is_settled(const struct run *run)
{
	if (commands_are_open(run->world))
		return false;
	for (uint8_t r = 0; r < run->world->plan.role_count; r++)
		if (!role_is_settled(run, r))
			return false;
	return true;
}

static bool settle(struct run *run)
{
	struct world *world = run->world;
	int64_t tick = run->lease / 20;
	/* What was supported from outside the core, or promised before, has ended by then; all
	 * boot. */
	int64_t promise = world_longest_promise(world).ns;
	if (!world_run(world, world->now + promise + promise / 50 + run->lease / 2))
		return false;
	run->bound = settle_bound(world);
	int64_t wait = 0;
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		int64_t left = back_off(run, r);
		if (left != INT64_MAX && left > wait)
			wait = left;
	}
	run->bound +=
	    wait + chaos_fence_wait(world) + constraints_wait(world) + chaos_disarm_wait(world);
	while (!is_settled(run)) {
		if (!world_run(world, world->now + tick))
			return false;
		check_overdue(world);
		if (world->now - run->healed_at <= run->bound)
			continue;
		for (uint8_t r = 0; r < world->plan.role_count; r++)
			if (!role_is_settled(run, r))
				check_violation(world,
				                "%s is not settled %" PRId64
				                " ms after a majority was healed",
				                story_role(world, r), run->bound / 1000000);
		check_violation(world, "commands are open after the bound");
		return false;
	}
	run->settled_after = world->now - run->healed_at;
	return true;
}

enum { LAG_LEASES = 4 };

/* That the clock of a machine stood still shows after two whiles of clock_correction.c; until then
 * a lease may end for it that was won since. */
static bool let_pauses_show(struct run *run)
{
	struct world *world = run->world;
	bool was_paused = false;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		was_paused |= world->hosts[h].halt.stops_clock;
	if (!was_paused)
		return true;
	if (!world_run(world, world->now + LAG_LEASES * run->lease))
		return false;
	for (int64_t limit = world->now + run->bound; !is_settled(run);)
		if (world->now >= limit || !world_run(world, world->now + run->lease / 20))
			return !world->check.violated;
	return true;
}

/* Also because of a role that it follows. */
static bool may_return(const struct world *world, uint8_t role)
{
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (world->plan.roles[r].fails_back &&
		    (r == role || (world->plan.roles[role].with >> r & 1) != 0))
			return true;
	/* The penalty of any role of a family moves all of it. */
	const uint64_t leader = world->plan.roles[role].with | role_bit(role);
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (world->plan.roles[r].penalty_wait.ns > 0 &&
		    ((world->plan.roles[r].with | role_bit(r)) & leader) != 0)
			return true;
	/* So does a follower with influence that can run only elsewhere. */
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if ((world->plan.roles[r].with & leader) != 0 &&
		    !world->plan.roles[r].lacks_influence)
			return true;
	return false;
}

static bool stay(struct run *run, bool may_go_back)
{
	struct world *world = run->world;
	uint8_t owners[WORLD_ROLES_MAX];
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		owners[r] = world_owner(world, r);
	if (!world_run(world, world->now + QUIET_PROMISES * world_longest_promise(world).ns))
		return false;
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		/* A role that could not be run, which settling does not demand, may yet find an
		 * owner. */
		if (owners[r] != NO_MEMBER && world_owner(world, r) != owners[r] &&
		    !(may_go_back && may_return(world, r)))
			check_violation(world, "%s moved from %s to %s in a quiet world",
			                story_role(world, r), story_host(world, owners[r]),
			                story_host(world, world_owner(world, r)));
	return !world->check.violated;
}

/* An owner waits to fail back, or will when a quarantine ends `within` that time. */
static bool failback_is_ahead(const struct world *world, int64_t within)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		struct peer_view view;
		if (host->state != HOST_RUNNING)
			continue;
		member_view_peer(host->member, h, clock_show(&host->clock, world->now), &view);
		if (view.quarantine.ns > 0 && view.quarantine.ns < within)
			return true;
		for (uint8_t r = 0; r < host->setup.role_count; r++)
			if (host->member->roles[r].phase == PHASE_UP &&
			    (host->member->roles[r].better_since.ns != INSTANT_NEVER.ns ||
			     host->member->roles[r].influence.since.ns != INSTANT_NEVER.ns ||
			     host->member->roles[r].ranking.better != 0))
				return true;
	}
	return false;
}

static bool could_take(const struct run *run, uint8_t h, uint8_t r)
{
	const struct host *host = &run->world->hosts[h];
	struct peer_view view;
	if (!run->in_core[h] || host->state != HOST_RUNNING ||
	    run->world->plan.members[h].other_definition)
		return false;
	member_view_peer(host->member, h, clock_show(&host->clock, run->world->now), &view);
	return !view.paused && view.quarantine.ns == 0 && host->member->roles[r].failures == 0;
}

/* At rest, a role that no other role and no operator holds in place is on one of its best nodes. */
static bool are_on_best(const struct run *run)
{
	struct world *world = run->world;
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		const struct plan_role *role = &world->plan.roles[r];
		const uint8_t owner = world_owner(world, r);
		if (role->penalty_wait.ns == 0 || owner == NO_MEMBER || !could_take(run, owner, r))
			continue;
		const struct host *host = &world->hosts[owner];
		if (scheduler_scope(&host->setup, r) != role_bit(r) ||
		    host->member->roles[r].claim.policy.ignores_penalties ||
		    host->penalties[r] == PENALTY_UNKNOWN)
			continue;
		for (uint8_t i = 0; i < role->node_count; i++)
			if (could_take(run, role->nodes[i], r) &&
			    world->hosts[role->nodes[i]].penalties[r] < host->penalties[r])
				check_violation(world,
				                "%s stays on %s, although %s has a lower penalty",
				                story_role(world, r), story_host(world, owner),
				                story_host(world, role->nodes[i]));
	}
	return !world->check.violated;
}

/* Roles that return to preferred nodes may make way for others, but not for ever. A failback that
 * would displace another role stays ahead for good; it counts as at rest once nothing has started
 * for longer than a quarantine and the longest wait for a failback together. */
static bool come_to_rest(struct run *run, unsigned starts)
{
	struct world *world = run->world;
	if (!run->profile->has_constraints)
		return true;
	const int64_t promise = world_longest_promise(world).ns;
	const int64_t longest_wait = span_ms(65 * 60 * 1000).ns;
	int64_t started_at = world->now;
	for (uint8_t calm = 0;
	     calm < world->plan.role_count && world->now - started_at < longest_wait;) {
		const uint64_t before = world->check.starts;
		if (!world_run(world, world->now + promise) ||
		    !constraints_check_moves(world, starts))
			return false;
		if (world->check.starts != before)
			started_at = world->now;
		calm = failback_is_ahead(world, (QUIET_PROMISES + 1) * promise)
		           ? 0
		           : (uint8_t)(calm + 1);
	}
	return stay(run, false) && constraints_check_moves(world, starts) && are_on_best(run);
}

void heal_begin(struct run *run)
{
	struct world *world = run->world;
	run->healed_at = world->now;
	heal_links(run);
	chaos_heal_agents(world);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		heal_guard(world, h);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (run->in_core[h])
			heal_host(run, h);
}

bool heal_core(struct run *run)
{
	heal_begin(run);
	const unsigned starts = constraints_starts(run->world);
	return settle(run) && let_pauses_show(run) && stay(run, true) && come_to_rest(run, starts);
}

bool heal_is_majority_without(const struct run *run, uint8_t lost)
{
	struct world *world = run->world;
	unsigned voters = 0, left = 0;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		voters += world->plan.members[h].votes;
		left += h != lost && run->in_core[h] && counts_for_core(world, h);
	}
	return left > voters / 2;
}

/* Most cores can spare nobody, so others return first: all, or only as many as it takes. */
static bool lose_an_owner(struct run *run)
{
	struct world *world = run->world;
	uint8_t owner = chaos_owner(run);
	if (!heal_is_majority_without(run, owner)) {
		const bool is_for_all = rng_chance(&run->rng, 300);
		story_tell(world, NO_MEMBER, is_for_all ? "(all heal)" : "(more heal)");
		for (uint8_t h = 0; h < world->plan.member_count; h++)
			run->in_core[h] |= is_for_all || !heal_is_majority_without(run, owner);
		if (!heal_core(run))
			return false;
		owner = chaos_owner(run);
	}
	return !heal_is_majority_without(run, owner) || takeover_is_in_time(run, owner);
}

bool run_heal(struct run *run)
{
	run->healed_at = run->world->now;
	if (!choose_core(run)) {
		assumption_count(run->world, ASSUMPTION_STATES_SURVIVE);
		return true;
	}
	if (run->has_copies)
		return replicas_heal(run);
	story_tell(run->world, NO_MEMBER, "(a majority heals)");
	return heal_core(run) && lose_an_owner(run);
}

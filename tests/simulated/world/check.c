/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Invariants. Resources come up only at a start and leases begin only there or when a lease is
 * noted as taken, so looking at those moments is as good as looking after every event.
 */
#include "tests/simulated/world/check.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "tests/simulated/world/world.h"

void check_violation(struct world *world, const char *format, ...)
{
	struct check *check = &world->check;
	if (check->violated)
		return;
	check->violated = true;
	va_list args;
	va_start(args, format);
	vsnprintf(check->violation, sizeof check->violation, format, args);
	va_end(args);
	story_tell(world, NO_MEMBER, "VIOLATION: %.90s", check->violation);
}

void check_reset(struct world *world)
{
	memset(&world->check, 0, sizeof world->check);
	memset(world->check.last_owner, NO_MEMBER, sizeof world->check.last_owner);
	memset(world->check.taken_by, NO_MEMBER, sizeof world->check.taken_by);
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		int64_t lease = world->plan.members[h].timing.lease.ns;
		if (lease > world->check.grace)
			world->check.grace = lease;
	}
}

static bool is_listed(const struct world *world, uint8_t h, uint8_t role)
{
	const struct setup_role *file = &world->hosts[h].setup.roles[role];
	for (uint8_t i = 0; i < file->node_count; i++)
		if (file->nodes[i] == h)
			return !file->retired;
	return false;
}

static bool claims(const struct host *host, uint64_t role)
{
	for (uint8_t i = 0; host_is_up(host) && i < member_role_count(host->member); i++)
		if (host->member->roles[i].id == role)
			return host->member->roles[i].claim.state != CLAIM_NONE;
	return false;
}

/* A script whose `stop` takes longer than the others wait for it. Only with accept_overlap is that
 * excused, while its host is still stopping it and reports that. */
static bool is_overdue(const struct world *world, uint8_t h, uint8_t role)
{
	const struct host *host = &world->hosts[h];
	const struct layer_role *layer = &host->layers.roles[role];
	struct instant end = instant_plus(layer->lease_end, layer->limit);
	if (world->plan.resets || !programs_have_script(world, h, role) ||
	    instant_before(clock_show(&host->clock, world->now), end))
		return false;
	return host->state != HOST_RUNNING || (host->presence[role].state == RUN_STOPPING &&
	                                       claims(host, world->setup.roles[role].id));
}

/* Its claim began behind a force, for which a host was off that has returned without --join; or any
 * claim may outlast its lease. */
static bool is_outdated(const struct world *world, uint8_t h, uint8_t role)
{
	return world->check.voters.is_outdated[h][role] || world->plan.has_unfenced_pauses;
}

/* Of an owner that has to be off first nothing else is excused. */
static bool is_excused(const struct world *world, uint8_t h, uint8_t role)
{
	return is_outdated(world, h, role) ||
	       (!world->plan.roles[role].fences &&
	        (layers_excuse(world, h, role) || is_overdue(world, h, role)));
}

/* `no_quorum = hold` allows a second owner. */
static bool is_held(const struct world *world, uint8_t h, uint8_t role)
{
	const struct host *host = &world->hosts[h];
	return world->plan.roles[role].holds && host->state == HOST_RUNNING &&
	       host->member->roles[role].claim.is_held;
}

/* Nobody else's resources are up, nobody else's lease is valid. */
static void check_alone(struct world *world, uint8_t h, uint8_t role)
{
	const char *name = story_role(world, role);
	for (uint8_t other = 0; other < world->plan.member_count; other++) {
		const struct host *host = &world->hosts[other];
		if (other == h || is_held(world, other, role) || is_outdated(world, other, role))
			continue;
		if (host->presence[role].state != RUN_DOWN && !is_excused(world, other, role))
			check_violation(world, "two owners: %s starts on %s while it is up on %s",
			                name, story_host(world, h), story_host(world, other));
		/* What a frozen daemon still believes is the guard's business. */
		if (host->state == HOST_RUNNING && role < host->setup.role_count &&
		    member_may_act(host->member, role, clock_show(&host->clock, world->now)))
			check_violation(world, "two leases: %s of %s and of %s", name,
			                story_host(world, h), story_host(world, other));
	}
}

static void check_epoch(struct world *world, uint8_t h, uint8_t role, uint64_t epoch)
{
	struct check *check = &world->check;
	bool goes_on = epoch == check->last_epoch[role] && h == check->last_owner[role];
	if (epoch <= check->last_epoch[role] && !goes_on && !check_may_forget(world))
		check_violation(world,
		                "epoch of %s does not grow: %s starts at %" PRIu64 ", %s was at "
		                "%" PRIu64,
		                story_role(world, role), story_host(world, h), epoch,
		                story_host(world, check->last_owner[role]),
		                check->last_epoch[role]);
	check->last_epoch[role] = epoch;
	check->last_owner[role] = h;
}

/* A role starts while it is up elsewhere. Unless an assumption excuses that, the run ends. */
static void count_overlap(struct world *world, uint8_t h, uint8_t role)
{
	const struct voters_check *voters = &world->check.voters;
	for (uint8_t other = 0; other < world->plan.member_count; other++) {
		const bool is_forced =
		    voters->is_outdated[h][role] || voters->is_outdated[other][role];
		if (other != h && world->hosts[other].presence[role].state != RUN_DOWN)
			assumption_count(world,
			                 is_forced ? ASSUMPTION_FORCE : ASSUMPTION_OWNER_STOPS);
	}
}

/* A newly founded cluster knows nothing of the earlier one. In the same cluster, no loss of
 * states excuses a start: the operator has to force the quorum first. */
static bool may_forget_stop(struct world *world, uint8_t h, uint8_t role)
{
	const bool is_new =
	    member_cluster_id(world->hosts[h].member) != world->check.stopped_in[role];
	return (is_new || world->check.is_rolled_back) && check_may_forget(world);
}

void check_start(struct world *world, uint8_t h, uint8_t role, uint64_t epoch)
{
	struct check *check = &world->check;
	struct host *host = &world->hosts[h];
	const char *name = story_role(world, role);
	const char *where = story_host(world, h);
	check->starts++;
	if (!is_listed(world, h, role))
		check_violation(world, "%s starts on %s, which is not among its nodes", name,
		                where);
	if (!member_may_act(host->member, role, clock_show(&host->clock, world->now)))
		check_violation(world, "%s starts on %s without a valid lease", name, where);
	if (host->presence[role].state != RUN_DOWN)
		check_violation(world, "%s starts on %s before it was released there", name, where);
	check_constraints(world, h, role);
	if (world->plan.roles[role].copies > 0)
		check_data_start(world, h);
	count_overlap(world, h, role);
	if (is_outdated(world, h, role))
		return;
	check_alone(world, h, role);
	check_epoch(world, h, role, epoch);
	if (check->known[role] == KNOWN_STOPPED && !may_forget_stop(world, h, role))
		check_violation(world, "%s starts on %s after an acknowledged stop", name, where);
	if (check->known_paused[h] && !bits_have(host->ordered_unpaused, role))
		check_violation(world, "%s starts on %s after an acknowledged pause of it", name,
		                where);
}

static bool another_seeks(const struct world *world, uint8_t h, uint8_t role)
{
	for (uint8_t i = 0; i < world->plan.member_count; i++) {
		const struct host *host = &world->hosts[i];
		if (i != h && host_is_up(host) && role < host->setup.role_count &&
		    host->member->roles[role].claim.state == CLAIM_SEEKING)
			return true;
	}
	return false;
}

void check_decision(struct world *world, uint8_t h, const struct decision *decision)
{
	struct check *check = &world->check;
	uint8_t role = setup_role_of(&world->setup, decision->role);
	if (role >= world->plan.role_count)
		return;
	if (decision->kind == DECISION_RELEASING && decision->detail == RELEASE_STOP &&
	    check->known[role] == KNOWN_STARTED && !check_may_forget(world))
		check_violation(world, "%s is stopped on %s after an acknowledged start",
		                story_role(world, role), story_host(world, h));
	if (decision->kind == DECISION_SEEKING) {
		check->voters.is_outdated[h][role] = voters_are_outdated(world, h);
		check->contests[role] += another_seeks(world, h, role);
	}
	if (decision->kind != DECISION_TAKEN || is_outdated(world, h, role))
		return;
	/* An only voter wins in the step in which it seeks, and may die within that step. */
	const bool is_again = decision->total == 1 && decision->epoch == check->taken_epoch[role] &&
	                      (check->taken_by[role] == h || check->taken_unkept[role]) &&
	                      check->last_epoch[role] < decision->epoch;
	if (decision->epoch <= check->taken_epoch[role] && !is_again && !check_may_forget(world))
		check_violation(world,
		                "epoch of %s does not grow: %s takes %" PRIu64 ", %s took %" PRIu64,
		                story_role(world, role), story_host(world, h), decision->epoch,
		                story_host(world, check->taken_by[role]), check->taken_epoch[role]);
	check->taken_epoch[role] = decision->epoch;
	check->taken_by[role] = h;
	check->taken_unkept[role] = world->hosts[h].doom == DOOM_DIES_UNKEPT;
	check->taken_at[role] = world->now;
	check_alone(world, h, role);
}

void check_belief(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	host->has_ended = false;
	for (uint8_t r = 0; r < host->setup.role_count; r++) {
		if (!host->presence[r].is_ended)
			continue;
		host->has_ended = true;
		if (host->presence[r].state != RUN_DOWN ||
		    host->member->roles[r].claim.state != CLAIM_HOLDING)
			host->presence[r].is_ended = false;
		else if (host->member->roles[r].phase == PHASE_UP)
			check_violation(world, "%s takes %s for up, which its guard has ended",
			                story_host(world, h), story_role(world, r));
	}
}

static bool is_known_late(const struct world *world, uint8_t h)
{
	return world->now < world->hosts[h].resumed_until;
}

static void check_role(struct world *world, uint8_t role)
{
	uint8_t up = NO_MEMBER, answers = NO_MEMBER;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if ((world->up[role] >> h & 1) == 0 || is_known_late(world, h) ||
		    is_held(world, h, role) || is_outdated(world, h, role))
			continue;
		if (layers_answer(world, h, role)) {
			if (answers != NO_MEMBER)
				check_violation(world, "two hosts answer for %s: %s and %s",
				                story_role(world, role), story_host(world, answers),
				                story_host(world, h));
			answers = h;
		}
		if (!is_excused(world, h, role)) {
			if (up != NO_MEMBER)
				check_violation(world, "two owners: %s is up on %s and on %s",
				                story_role(world, role), story_host(world, up),
				                story_host(world, h));
			up = h;
		}
	}
}

/* The same address or process is up for one role here and for another one there. */
static void check_pair(struct world *world, uint8_t a, uint8_t role_a, uint8_t b, uint8_t role_b)
{
	const struct role_presence *one = &world->hosts[a].presence[role_a];
	const struct role_presence *other = &world->hosts[b].presence[role_b];
	if (other->state == RUN_DOWN || role_a == role_b ||
	    (one->programs & other->programs) == 0 || is_excused(world, a, role_a) ||
	    is_excused(world, b, role_b))
		return;
	check_violation(world, "two owners: something of %s on %s is up for %s on %s, too",
	                story_role(world, role_a), story_host(world, a), story_role(world, role_b),
	                story_host(world, b));
}

static void check_identities(struct world *world)
{
	for (uint8_t a = 0; a < world->plan.member_count; a++)
		for (uint8_t r = 0; r < world->plan.role_count; r++)
			for (uint8_t b = a; b < world->plan.member_count &&
			                    world->hosts[a].presence[r].state != RUN_DOWN;
			     b++)
				for (uint8_t s = 0; s < world->plan.role_count; s++)
					check_pair(world, a, r, b, s);
}

void check_turn(struct world *world)
{
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if ((world->up[r] & (world->up[r] - 1)) != 0)
			check_role(world, r);
	if (world->plan.has_constraints)
		check_together(world);
	if (world->plan.edits)
		check_identities(world);
}

/* A force ends a lease early. The worker may have kept that, and died before the layers knew. */
static bool had_given_up(const struct host *host, uint8_t r, struct instant now)
{
	const struct kept *kept = &host->layers.kept;
	for (uint8_t i = 0; i < kept->role_count; i++)
		if (kept->roles[i].role == host->setup.roles[r].id)
			return kept->roles[i].releasing &&
			       instant_reached(now, kept->roles[i].lease_end);
	return false;
}

/* What was up under a valid lease goes on under it; what is up belongs to a claim. */
void check_adoption(struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	struct instant now = clock_show(&host->clock, world->now);
	for (uint8_t r = 0; r < host->setup.role_count; r++) {
		const struct role_presence *presence = &host->presence[r];
		const struct claim *claim = &host->member->roles[r].claim;
		bool valid = instant_before(now, host->layers.roles[r].lease_end);
		if (presence->state != RUN_DOWN && claim->state == CLAIM_NONE)
			check_violation(world,
			                "%s is up on %s, whose new daemon knows nothing of it",
			                story_role(world, r), story_host(world, h));
		/* One whose clock stood still may have found out, and died before the layers knew.
		 */
		if (presence->state != RUN_UP || !valid || host->halt.stops_clock ||
		    had_given_up(host, r, now))
			continue;
		if (claim->epoch != presence->epoch || claim->lease_end.ns < now.ns)
			check_violation(world,
			                "%s is up on %s at epoch %" PRIu64
			                ", whose new daemon goes on with %" PRIu64,
			                story_role(world, r), story_host(world, h), presence->epoch,
			                claim->epoch);
	}
}

void check_left(struct world *world, uint8_t h)
{
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (world->hosts[h].presence[r].state != RUN_DOWN)
			check_violation(world, "%s left with %s up", story_host(world, h),
			                story_role(world, r));
}

void check_disk_lost(struct world *world, uint8_t h)
{
	world->check.is_forgotten |= !check_may_lose(world, h);
	world->check.lost[h] = world->check.has_lost = true;
	world->check.known_paused[h] = false; /* a pause stands on its own node's disk alone */
}

void check_restored_unnoticed(struct world *world, uint8_t h)
{
	world->check.is_rolled_back = true;
	world->check.put_back[h] = false;
}

bool check_has_forgotten(const struct world *world)
{
	return world->check.is_rolled_back || world->check.is_forgotten;
}

bool check_may_forget(struct world *world)
{
	if (world->check.is_rolled_back)
		assumption_count(world, ASSUMPTION_RESTORE_NOTICED);
	else if (world->check.is_forgotten)
		assumption_count(world, ASSUMPTION_STATES_SURVIVE);
	return check_has_forgotten(world);
}

bool check_allow_loss(struct world *world, uint8_t h)
{
	const bool is_allowed = check_may_lose(world, h);
	if (!is_allowed)
		assumption_count(world, ASSUMPTION_STATES_SURVIVE);
	return is_allowed;
}

void check_written(struct world *world, uint8_t h)
{
	struct check *check = &world->check;
	check->put_back[h] &= world->hosts[h].disk.now.state_id == check->put_back_id[h];
	check->lost[h] &= check->put_back[h] || !voters_have_admitted(world, h);
	voters_written(world, h);
}

bool check_may_lose(const struct world *world, uint8_t h)
{
	if (world->check.voters.may_change)
		return voters_may_lose(world, h);
	if (!world->plan.members[h].votes)
		return true;
	unsigned voters = 0, lost = 0;
	for (uint8_t i = 0; i < world->plan.member_count; i++) {
		if (!world->plan.members[i].votes)
			continue;
		voters++;
		lost += i == h || world->check.lost[i];
	}
	return lost <= (voters - 1) / 2;
}

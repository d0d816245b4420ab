/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What must follow from a state of rest. While the faults last, a node that shows a quorum gets the
 * role owned, or shows a reason that an operator can end. Once they are repaired, all members also
 * arrive in one generation, with the voters of their files.
 */
#include "tests/simulated/search/search.h"

/* For a ballot that fails, and the removal and addition of each member. */
#define PATIENCE (60 * LEASE)

static bool an_agent_fails(const struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (world->agents[h].fails)
			return true;
	return false;
}

/* Whether an operator can end it, and it is true. */
static bool is_reason(const struct world *world, uint8_t h, enum obstacle obstacle)
{
	return obstacle == OBSTACLE_UNWANTED || obstacle == OBSTACLE_DISARMED ||
	       (obstacle == OBSTACLE_UNFIT && world->hosts[h].disk.now.paused) ||
	       (obstacle == OBSTACLE_RELEARNING && world->check.lost[h]) ||
	       (obstacle == OBSTACLE_FENCE_FAILED && an_agent_fails(world));
}

/* The checks below return what is wrong with a host, or NULL. */

static const char *lacks_owner(const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	const struct instant now = clock_show(&host->clock, world->now);
	struct member_view self;
	struct role_view role;
	for (uint8_t p = 0; p < world->plan.member_count; p++)
		if (world->hosts[p].presence[0].state == RUN_UP && !world->hosts[p].halt.is_on)
			return NULL;
	if (host->state != HOST_RUNNING || host->halt.is_on || !world->plan.members[h].is_node)
		return NULL;
	member_view(host->member, now, &self);
	member_view_role(host->member, 0, now, &role);
	return !self.quorum || is_reason(world, h, role.obstacle) ? NULL
	                                                          : obstacle_text(role.obstacle);
}

static const char *is_behind(const struct world *world, uint8_t h)
{
	const struct member *m = world->hosts[h].member;
	if (world->plan.members[h].is_passive)
		return NULL;
	if (world->hosts[h].state != HOST_RUNNING)
		return "it does not run";
	if (m->voters_id != world->hosts[0].member->voters_id)
		return "it is in another generation";
	if (m->relearning || m->file_voters_differ || m->membership.speaks || !m->quorum_seen)
		return "the voters are not those of its file";
	return lacks_owner(world, h);
}

static void await_owner(struct world *world, uint8_t h)
{
	const int64_t end = world->now + PATIENCE;
	for (const char *why; (why = lacks_owner(world, h)) != NULL;) {
		if (world->now >= end)
			check_violation(world, "%s has a quorum and no owner: %s",
			                story_host(world, h), why);
		if (!world_run(world, world->now + HEARTBEAT))
			return;
	}
}

/* By this disk, most voters have lost their state, or the node of a pair has, or a change may have
 * been decided after which no voter has its state. */
static bool may_have_forgotten(const struct world *world, uint8_t h)
{
	const struct durable *disk = &world->hosts[h].disk.now;
	struct voters next = disk->voters;
	unsigned lost = 0, left = 0;
	(void)change_apply(disk->succession.change, &next);
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		const uint64_t id = world->setup.members[p].id;
		const bool is_lost =
		    world->check.lost[p] ||
		    voters_have_other_state(&disk->voters, id, world->hosts[p].disk.now.state_id);
		lost += is_lost && voters_contain(&disk->voters, id);
		left += !is_lost && voters_contain(&next, id) && !world->plan.members[p].is_passive;
	}
	return left == 0 || 2 * lost > disk->voters.count || (lost > 0 && world->plan.is_pair);
}

/* The one case for an operator, who does what `status` advises. */
static void force_if_advised(struct world *world)
{
	uint16_t running = 0;
	bool is_justified = false;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (world->hosts[h].state == HOST_RUNNING) {
			running |= member_bit(h);
			is_justified |= may_have_forgotten(world, h);
		}
	for (uint8_t h = 0; h < world->plan.member_count && is_justified; h++) {
		const struct host *host = &world->hosts[h];
		struct membership_view view;
		if (!set_has(running, h))
			continue;
		member_view_membership(host->member, clock_show(&host->clock, world->now), &view);
		if (view.hindrance == HINDRANCE_FORGOTTEN &&
		    voters_force(world, h, running,
		                 voters_plan_force(world, h, running).may_share_store))
			return;
	}
}

/* It repairs again and again, as an agent that is under way may still switch a node off. */
static void await_recovery(struct world *world)
{
	const int64_t end = world->now + PATIENCE;
	story_tell(world, NO_MEMBER, "MOVE: everything is repaired");
	for (bool is_done = false; !is_done && !world->check.violated;) {
		moves_repair(world);
		(void)voters_drop_other_clusters(world);
		force_if_advised(world);
		is_done = world_run(world, world->now + LEASE);
		for (uint8_t h = 0; h < world->plan.member_count && is_done; h++) {
			const char *why = is_behind(world, h);
			is_done = why == NULL;
			if (!is_done && world->now >= end)
				check_violation(world, "%s does not recover: %s",
				                story_host(world, h), why);
		}
	}
}

void liveness_check(struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		await_owner(world, h);
	await_recovery(world);
	check_overdue(world);
}

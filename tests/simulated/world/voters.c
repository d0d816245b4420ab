/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member is in a generation from the moment at which its disk is, so that is where to look.
 */
#include "tests/simulated/world/voters.h"

#include <inttypes.h>
#include <string.h>

#include "tests/simulated/world/world.h"

void voters_reload(struct world *world, uint8_t h, int64_t after)
{
	struct host *host = &world->hosts[h];
	if (host->state != HOST_RUNNING)
		return;
	host->is_changing = true;
	host_crash(world, h, false, false);
	host->is_changing = false;
	world_plan(world, after, &(struct happening){.kind = HAPPEN_BOOT, .host = h});
}

void voters_read(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	for (uint8_t i = 0; host->voters.votes != 0 && i < world->plan.member_count; i++)
		host->setup.members[i].votes = (host->voters.votes >> i & 1) != 0;
	host->setup.is_pair = world->plan.is_pair && setup_voters(&host->setup).count == 2;
}

static void forget_commands(struct world *world)
{
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		world->check.known[r] = KNOWN_NOT;
}

void voters_begin(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	const bool must_join = (world->check.voters.must_join & member_bit(h)) != 0;
	const bool is_forgotten = world->check.is_forgotten;
	if (host->voters.joins)
		disk_distrust(world, h);
	/* A state that a force has left behind no longer counts, so its loss excuses nothing. */
	if (host->voters.joins && must_join)
		world->check.is_forgotten = is_forgotten;
	else if (must_join)
		world->check.voters.is_split = world->check.voters.was_split = true;
	host->voters.joins = false;
	world->check.voters.must_join &= (uint16_t)~member_bit(h);
	if (world->check.voters.is_split)
		forget_commands(world);
}

/* A force outdates nobody once every host that knew of it has lost its state. */
bool voters_are_outdated(const struct world *world, uint8_t h)
{
	const uint32_t force = world->hosts[h].disk.now.succession.id.force;
	return world->check.voters.is_split && force < world->check.voters.stored_force &&
	       force < voters_newest(world)->succession.id.force;
}

static void end_split(struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (!world->plan.members[h].is_passive &&
		    world->hosts[h].disk.now.succession.id.force < world->check.voters.split_force)
			return;
	world->check.voters.is_split = false;
}

const struct durable *voters_newest(const struct world *world)
{
	const struct durable *newest = &world->hosts[0].disk.now;
	for (uint8_t h = 1; h < world->plan.member_count; h++)
		if (generation_newer(world->hosts[h].disk.now.succession.id, newest->succession.id))
			newest = &world->hosts[h].disk.now;
	return newest;
}

bool voters_have_admitted(const struct world *world, uint8_t h)
{
	const struct durable *own = &world->hosts[h].disk.now;
	const uint64_t id = world->setup.members[h].id;
	return own->state_id != STATE_ID_UNKNOWN && own->succession.cluster_id != CLUSTER_ID_NONE &&
	       !generation_newer(voters_newest(world)->succession.id, own->succession.id) &&
	       !voters_have_other_state(&own->voters, id, own->state_id) &&
	       (voters_contain(&own->voters, id) || !world->hosts[h].setup.members[h].votes);
}

static bool are_equal(const struct voters *a, const struct voters *b)
{
	return memcmp(a->ids, b->ids, sizeof a->ids) == 0 &&
	       memcmp(a->state_ids, b->state_ids, sizeof a->state_ids) == 0;
}

static void compare(struct world *world, const struct voters_seen *a, const struct voters_seen *b)
{
	const enum change_kind kind = change_between(&a->voters, &b->voters).kind;
	if (a->cluster_id != b->cluster_id || a->id.force != b->id.force || a->id.tag != b->id.tag)
		return;
	if (a->id.number == b->id.number && !are_equal(&a->voters, &b->voters) &&
	    !check_may_forget(world))
		check_violation(world, "two sets of voters for generation %" PRIu32, a->id.number);
	if (a->id.number + 1 == b->id.number && kind == CHANGE_NONE && b->voters.count > 1 &&
	    !check_may_forget(world))
		check_violation(world, "generation %" PRIu32 " changes several voters",
		                b->id.number);
}

static bool is_only_voter(const struct voters *voters, uint64_t id)
{
	return voters->count == 1 && voters->ids[0] == id;
}

/* Unless an operator has forced one of them since, and answers for the other. The file before a
 * damaged one may be from a time when the node was alone, but it has another state id now; and
 * so has a backup of that time. */
static void check_pair(struct world *world)
{
	for (uint8_t h = 0; h < 2; h++) {
		const struct disk *disk = &world->hosts[h].disk;
		if (!disk->has || disk->now.voters.state_ids[0] != disk->now.state_id ||
		    !is_only_voter(&disk->now.voters, world->setup.members[h].id))
			return;
	}
	if (generation_same_force(world->hosts[0].disk.now.succession.id,
	                          world->hosts[1].disk.now.succession.id))
		check_violation(world, "both nodes have continued alone");
}

void voters_written(struct world *world, uint8_t h)
{
	struct voters_check *check = &world->check.voters;
	struct host *host = &world->hosts[h];
	const struct durable *disk = &host->disk.now;
	const struct voters_seen entered = {disk->succession.cluster_id, disk->succession.id,
	                                    disk->voters};
	bool is_known = false;
	if (!succession_is_sound(&disk->succession, &disk->voters))
		check_violation(world, "%s stores a generation that cannot be",
		                story_host(world, h));
	if (entered.id.force == check->split_force)
		check->stored_force = check->split_force;
	end_split(world);
	if (world->plan.is_pair)
		check_pair(world);
	if (generation_is_first(entered.id) &&
	    (!check->may_change || !voters_contain(&disk->voters, world->setup.members[h].id) ||
	     voters_have_other_state(&disk->voters, world->setup.members[h].id, disk->state_id)))
		return;
	for (unsigned i = 0; i < check->count && i < VOTERS_SEEN_MAX; i++) {
		const struct voters_seen *seen = &check->seen[i];
		compare(world, seen, &entered);
		is_known |= seen->cluster_id == entered.cluster_id &&
		            !generation_newer(seen->id, entered.id) &&
		            !generation_newer(entered.id, seen->id);
	}
	if (!is_known)
		check->seen[check->count++ % VOTERS_SEEN_MAX] = entered;
}

bool voters_may_lose(const struct world *world, uint8_t h)
{
	const uint64_t id = world->setup.members[h].id;
	for (uint8_t i = 0; i < world->plan.member_count; i++) {
		const struct disk *disk = &world->hosts[i].disk;
		if ((i != h && world->check.lost[i]) || is_only_voter(&disk->now.voters, id) ||
		    is_only_voter(&disk->next.voters, id))
			return false;
	}
	return true;
}

/* No node follows a force of which only a witness tells. */
static bool is_forced_alone(const struct world *world, uint8_t witness)
{
	const struct generation_id its = world->hosts[witness].disk.now.succession.id;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (world->plan.members[h].is_node &&
		    world->hosts[h].disk.now.succession.id.force >= its.force)
			return false;
	return world->hosts[witness].disk.has;
}

bool voters_drop_other_clusters(struct world *world)
{
	const uint64_t wanted = voters_newest(world)->succession.cluster_id;
	bool has_dropped = false;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if (!cluster_ids_conflict(wanted, disk_cluster_id(&world->hosts[h].disk)) &&
		    !is_forced_alone(world, h))
			continue;
		host_crash(world, h, true, false);
		disk_lose(world, h, false);
		host_boot(world, h);
		has_dropped = true;
	}
	return has_dropped;
}

struct force_plan voters_plan_force(const struct world *world, uint8_t h, uint16_t voters)
{
	const struct host *host = &world->hosts[h];
	return member_plan_force(host->member, voters, clock_show(&host->clock, world->now));
}

bool voters_force(struct world *world, uint8_t h, uint16_t voters, bool others_are_off)
{
	struct host *host = &world->hosts[h];
	const struct force_plan plan = voters_plan_force(world, h, voters);
	const uint32_t before = host->member->membership.next.id.force;
	struct voters_check *check = &world->check.voters;
	/* In 2027. A person needs a minute for each, which the world need not wait. */
	const uint64_t wall_ms =
	    UINT64_C(1800000000000) + (uint64_t)(world->now / 1000000) + 60000u * check->forced;
	host_step(world, h,
	          &(struct event){
		      .kind = EVENT_FORCE,
		      .as.force = {voters, others_are_off, "root: the site is lost", wall_ms}});
	if (host->member->membership.next.id.force == before)
		return false;
	/* Who knew of a command may be among those that are off. */
	if (plan.risk != RISK_NONE || before != check->last_force)
		forget_commands(world);
	check->forced++;
	check->last_force = host->member->membership.next.id.force;
	if (others_are_off) {
		check->must_join = plan.others;
		check->split_force = check->last_force;
	}
	return true;
}

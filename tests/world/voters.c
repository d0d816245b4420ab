/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member is in a generation from the moment at which its disk is, so that is where to look.
 */
#include "tests/world/voters.h"

#include <inttypes.h>

#include "tests/world/world.h"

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
	host->setup.is_pair = world->plan.is_pair &&
	                      setup_voters(&host->setup).count == 2;
}

void voters_begin(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	/* As the manual asks: it would begin a cluster of its own. */
	const bool is_alone = world->check.voters.is_formed && !host->disk.has &&
	                      setup_voters(&host->setup).count == 1;
	if (host->voters.joins || is_alone)
		member_join(host->member);
}

static void compare(struct world *world, const struct voters_seen *a, const struct voters_seen *b)
{
	const enum change_kind kind = change_between(&a->voters, &b->voters).kind;
	if (a->id.force != b->id.force || a->id.tag != b->id.tag)
		return;
	if (a->id.number == b->id.number && kind != CHANGE_RENEW)
		check_violation(world, "two sets of voters for generation %" PRIu32, a->id.number);
	if (a->id.number + 1 == b->id.number && kind == CHANGE_NONE)
		check_violation(world, "generation %" PRIu32 " changes several voters",
		                b->id.number);
}

static bool is_only_voter(const struct voters *voters, uint64_t id)
{
	return voters->count == 1 && voters->ids[0] == id;
}

/* Unless an operator has forced one of them, and answers for the other. One that is joining or
 * has not recovered its state has no vote, whatever else its disk says: the file before a damaged
 * one may be from a time when it was alone. */
static void check_pair(struct world *world)
{
	for (uint8_t h = 0; h < 2; h++) {
		const struct disk *disk = &world->hosts[h].disk;
		if (!disk->has || disk->now.succession.id.force == 0 ||
		    disk->now.succession.is_joining || disk->now.relearning ||
		    !is_only_voter(&disk->now.voters, world->setup.members[h].id))
			return;
	}
	if (world->check.voters.forced == 0)
		check_violation(world, "both nodes have continued alone");
}

void voters_written(struct world *world, uint8_t h)
{
	struct voters_check *check = &world->check.voters;
	struct host *host = &world->hosts[h];
	const struct durable *disk = &host->disk.now;
	const struct voters_seen entered = {disk->succession.id, disk->voters};
	bool is_known = false;
	host->voters.joins = host->voters.joins && !disk->succession.is_joining;
	if (!succession_is_sound(&disk->succession, &disk->voters))
		check_violation(world, "%s stores a generation that cannot be",
		                story_host(world, h));
	if (world->plan.is_pair)
		check_pair(world);
	if (generation_is_first(entered.id) && (!check->is_formed || disk->relearning))
		return;
	for (unsigned i = 0; i < check->count && i < VOTERS_SEEN_MAX; i++) {
		const struct voters_seen *seen = &check->seen[i];
		compare(world, seen, &entered);
		is_known |= !generation_newer(seen->id, entered.id) &&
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
	host_step(world, h,
	          &(struct event){.kind = EVENT_FORCE,
	                          .as.force = {voters, others_are_off, "root: the site is lost"}});
	if (host->member->membership.next.id.force == before)
		return false;
	world->check.voters.forced++;
	/* Who knew of a command may be among those that are off. */
	for (uint8_t r = 0; r < world->plan.role_count && plan.risk != RISK_NONE; r++)
		world->check.known[r] = KNOWN_NOT;
	return true;
}

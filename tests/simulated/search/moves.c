/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What can be done to a host, and when. The operator follows the manual, and knows what the node
 * shows, which machines are off, and which force was typed last.
 */
#include "tests/simulated/search/search.h"

/* Longer than any schedule. */
#define HOUR (3600 * 1000 * MS)

static struct instant now_on(const struct world *world, uint8_t h)
{
	return clock_show(&world->hosts[h].clock, world->now);
}

/* --- machines and processes */

static bool is_powered(const struct world *world, uint8_t h)
{
	return world->hosts[h].powered;
}

static bool runs(const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	return host->state == HOST_RUNNING && !host->halt.is_on && !host->leaving;
}

static bool is_running_node(const struct world *world, uint8_t h)
{
	return runs(world, h) && world->plan.members[h].is_node;
}

static void power_off(struct world *world, uint8_t h)
{
	host_crash(world, h, true, false);
}

static bool force_is_open(const struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct succession *its = &world->hosts[h].disk.now.succession;
		if (!world->plan.members[h].is_passive && !world->hosts[h].voters.is_held &&
		    (its->id.force < world->check.voters.split_force ||
		     (its->is_unsettled && its->id.number == 0)))
			return false;
	}
	return true;
}

static bool may_boot(const struct world *world, uint8_t h)
{
	return world->hosts[h].state == HOST_OFF && !world->plan.members[h].is_passive &&
	       (!world->hosts[h].voters.is_held || force_is_open(world));
}

static void let_return(struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		world->hosts[h].voters.is_held = false;
}

static void boot(struct world *world, uint8_t h)
{
	if (world->hosts[h].voters.is_held)
		let_return(world);
	host_boot(world, h);
}

static void join(struct world *world, uint8_t h)
{
	world->hosts[h].voters.joins = true;
	boot(world, h);
}

static void reboot(struct world *world, uint8_t h)
{
	power_off(world, h);
	boot(world, h);
}

static void kill_worker(struct world *world, uint8_t h)
{
	voters_reload(world, h, 10 * MS);
}

static void shut_down(struct world *world, uint8_t h)
{
	world_plan(world, 0, &(struct happening){.kind = HAPPEN_LEAVE, .host = h});
}

/* Without fencing, nothing is promised about the services of a machine that hangs. */
static bool may_hang(const struct world *world, uint8_t h)
{
	return is_running_node(world, h) && world->plan.roles[0].fences;
}

static void hang(struct world *world, uint8_t h)
{
	halt_begin(world, h, HOUR, false);
}

/* --- disks and agents */

static bool may_lose_disk(const struct world *world, uint8_t h)
{
	return !world->plan.members[h].is_passive && world->hosts[h].disk.has &&
	       check_may_lose(world, h);
}

static void lose_disk(struct world *world, uint8_t h)
{
	const bool was_powered = is_powered(world, h);
	power_off(world, h);
	disk_lose(world, h, false);
	if (was_powered)
		boot(world, h);
}

static bool has_agent(const struct world *world, uint8_t h)
{
	return world->plan.members[h].is_node && world->plan.fence_max > 0;
}

static void toggle_agent(struct world *world, uint8_t h)
{
	world->agents[h].fails = !world->agents[h].fails;
}

/* --- links */

static void set_link(struct world *world, uint8_t a, uint8_t b, bool is_cut)
{
	net_cut(&world->net, a, b, is_cut);
	net_cut(&world->net, b, a, is_cut);
}

static unsigned cuts_of(const struct world *world, uint8_t h)
{
	unsigned count = 0;
	for (uint8_t p = 0; p < world->plan.member_count; p++)
		count += world->net.links[h][p][0].cut;
	return count;
}

static bool has_link(const struct world *world, uint8_t h)
{
	return cuts_of(world, h) + 1 < world->plan.member_count;
}

static bool has_cut(const struct world *world, uint8_t h)
{
	return cuts_of(world, h) > 0;
}

static void isolate(struct world *world, uint8_t h)
{
	for (uint8_t p = 0; p < world->plan.member_count; p++)
		set_link(world, h, p, p != h);
}

static void reconnect(struct world *world, uint8_t h)
{
	for (uint8_t p = 0; p < world->plan.member_count; p++)
		set_link(world, h, p, false);
}

static uint8_t next_of(const struct world *world, uint8_t h)
{
	return (uint8_t)((h + 1) % world->plan.member_count);
}

static bool reaches_next(const struct world *world, uint8_t h)
{
	return world->plan.member_count > 2 && !world->net.links[h][next_of(world, h)][0].cut;
}

static void cut_next(struct world *world, uint8_t h)
{
	set_link(world, h, next_of(world, h), true);
}

/* --- commands */

static void stop_or_start(struct world *world, uint8_t h)
{
	const bool is_stopped = world->hosts[h].member->roles[0].record.wanted == WANTED_STOPPED;
	(void)world_request(world, h, is_stopped ? REQUEST_START : REQUEST_STOP, 0, NO_MEMBER);
}

static bool is_standby(const struct world *world, uint8_t h)
{
	return is_running_node(world, h) && world->up[0] != 0 && !set_has(world->up[0], h);
}

static void move_here(struct world *world, uint8_t h)
{
	(void)world_request(world, h, REQUEST_MOVE, 0, h);
}

static void drain_or_resume(struct world *world, uint8_t h)
{
	const bool is_drained = world->hosts[h].member->paused;
	(void)world_request(world, h, is_drained ? REQUEST_RESUME : REQUEST_PAUSE, 0, h);
}

static void toggle_maintenance(struct world *world, uint8_t h)
{
	const struct span limit = {world->hosts[h].member->disarm.is_on ? 0 : HOUR};
	world_plan(world, 0,
	           &(struct happening){.kind = HAPPEN_DISARM, .host = h, .as.limit = limit});
}

/* A node and a majority with a process must be left. */
static bool may_toggle_vote(const struct world *world, uint8_t h)
{
	const uint16_t votes = world->hosts[0].voters.votes ^ member_bit(h);
	unsigned count = 0, nodes = 0, passive = 0;
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		count += set_has(votes, p);
		nodes += set_has(votes, p) && world->plan.members[p].is_node;
		passive += set_has(votes, p) && world->plan.members[p].is_passive;
	}
	return nodes > 0 && count > 2 * passive;
}

static void toggle_vote(struct world *world, uint8_t h)
{
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		world->hosts[p].voters.votes ^= member_bit(h);
		if (runs(world, p))
			voters_reload(world, p, 10 * MS);
	}
}

static uint16_t reachable_from(const struct world *world, uint8_t h)
{
	uint16_t members = member_bit(h);
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		struct peer_view view;
		member_view_peer(world->hosts[h].member, p, now_on(world, h), &view);
		if (view.fresh && !world->plan.members[p].is_passive)
			members |= member_bit(p);
	}
	return members;
}

static struct force_plan force_plan_of(const struct world *world, uint8_t h)
{
	return voters_plan_force(world, h, reachable_from(world, h));
}

static bool may_force(const struct world *world, uint8_t h)
{
	return runs(world, h) && force_plan_of(world, h).verdict == FORCE_SAFE &&
	       world->hosts[h].member->membership.stored.id.force == world->check.voters.last_force;
}

static void force(struct world *world, uint8_t h)
{
	(void)voters_force(world, h, reachable_from(world, h), false);
}

static bool may_force_if_off(const struct world *world, uint8_t h)
{
	if (!runs(world, h))
		return false;
	const struct force_plan plan = force_plan_of(world, h);
	return plan.verdict <= FORCE_IF_OFF && plan.others != 0 && plan.alive == 0;
}

static void switch_off_and_force(struct world *world, uint8_t h)
{
	const uint16_t others = force_plan_of(world, h).others;
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		world->hosts[p].voters.is_held = set_has(others, p);
		if (set_has(others, p))
			power_off(world, p);
	}
	(void)voters_force(world, h, reachable_from(world, h), true);
}

/* --- the table */

static const struct {
	const char *text;
	bool (*is_enabled)(const struct world *world, uint8_t host);
	void (*apply)(struct world *world, uint8_t host);
} kinds[] = {
    {"loses power", is_powered, power_off},
    {"starts", may_boot, boot},
    {"starts with --join", may_boot, join},
    {"is reset", is_powered, reboot},
    {"its worker is killed", runs, kill_worker},
    {"is shut down", runs, shut_down},
    {"hangs", may_hang, hang},
    {"loses its disk", may_lose_disk, lose_disk},
    {"its fence agent fails, or works again", has_agent, toggle_agent},
    {"is isolated", has_link, isolate},
    {"loses its link to the next member", reaches_next, cut_next},
    {"is reconnected", has_cut, reconnect},
    {"stop or start", is_running_node, stop_or_start},
    {"move to this node", is_standby, move_here},
    {"drain or resume", is_running_node, drain_or_resume},
    {"maintenance of the cluster, on or off", is_running_node, toggle_maintenance},
    {"all files take or give its vote", may_toggle_vote, toggle_vote},
    {"force-quorum", may_force, force},
    {"force-quorum --others-are-off", may_force_if_off, switch_off_and_force},
};
enum { KINDS = sizeof kinds / sizeof *kinds };

unsigned move_count(const struct world *world)
{
	return (unsigned)KINDS * world->plan.member_count;
}

bool move_is_enabled(const struct world *world, unsigned move)
{
	return kinds[move % KINDS].is_enabled(world, (uint8_t)(move / KINDS));
}

void move_apply(struct world *world, unsigned move)
{
	story_tell(world, (uint8_t)(move / KINDS), "MOVE: %s", kinds[move % KINDS].text);
	kinds[move % KINDS].apply(world, (uint8_t)(move / KINDS));
}

void moves_repair(struct world *world)
{
	net_heal(&world->net);
	let_return(world);
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		world->agents[h].fails = false;
		if (world->hosts[h].halt.is_on)
			power_off(world, h);
		world->hosts[h].voters.joins |= set_has(world->check.voters.must_join, h);
		host_boot(world, h);
	}
}

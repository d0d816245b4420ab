/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The last part of a run with replicated data: an operator restores and reinstalls any states and
 * any data, tells nobody, and repeats the setup script.
 *
 * Each plot takes backups, lets the primary write without some replicas, switches hosts off, harms
 * them, and brings back last those with the newest data.
 */
#include "tests/simulated/sim/careless.h"
#include "tests/simulated/sim/chaos.h"
#include "tests/simulated/sim/replicas.h"

enum { PLOTS_IN_A_ROW = 2 };

enum party {
	PRIMARY = 1 << 0,
	REPLICA = 1 << 1,
	REST = 1 << 2,
	EVERYBODY = PRIMARY | REPLICA | REST
};

/* Each field is a set of parties. REPLICA is one member of the in-sync set. */
struct restore_plot {
	const char *name;
	unsigned absent; /* while the primary writes */
	unsigned state_restored, state_lost, data_restored, data_lost;
	unsigned late; /* they return when the others have had the time to take over */
};

static const struct restore_plot plots[] = {
    {"the witness is restored", .absent = REPLICA, .state_restored = REST, .late = PRIMARY},
    {"the primary's state is restored too", .absent = REPLICA, .state_restored = PRIMARY | REST,
     .late = PRIMARY},
    {"the primary's state is lost too", .absent = REPLICA, .state_restored = REST,
     .state_lost = PRIMARY, .late = PRIMARY},
    {"only a stale set survives", .absent = REPLICA, .state_lost = PRIMARY | REST, .late = PRIMARY},
    {"a stale replica meets a reinstalled majority", .absent = REPLICA,
     .state_lost = PRIMARY | REST, .data_lost = PRIMARY | REST},
    {"a majority is reinstalled", .state_lost = PRIMARY | REST, .data_lost = PRIMARY | REST,
     .late = REPLICA},
    {"only the data of a replica survives", .state_lost = EVERYBODY, .data_lost = PRIMARY | REST},
    {"the replica has the newer copy", .state_restored = EVERYBODY, .data_restored = PRIMARY | REST,
     .late = REPLICA},
    {"the replica's data is restored", .data_restored = REPLICA | REST, .late = PRIMARY},
};
enum { PLOTS = sizeof plots / sizeof *plots };

struct scene {
	struct run *run;
	int64_t round; /* the time that a takeover or a rebuild may take */
	struct restore_plot plot;
	enum party parties[MEMBERS_MAX];
};

static struct restore_plot draw_plot(struct rng *rng)
{
	struct restore_plot plot = {.name = "anything is restored"};
	if (rng_chance(rng, 600))
		return plots[rng_below(rng, PLOTS)];
	plot.absent = rng_chance(rng, 500) ? REPLICA : 0;
	plot.state_restored = (unsigned)rng_below(rng, EVERYBODY + 1);
	plot.state_lost = (unsigned)rng_below(rng, EVERYBODY + 1) & ~plot.state_restored;
	plot.data_restored = (unsigned)rng_below(rng, EVERYBODY + 1);
	plot.data_lost = (unsigned)rng_below(rng, EVERYBODY + 1) & plot.state_lost;
	plot.late = (unsigned)rng_below(rng, EVERYBODY);
	return plot;
}

static void cast(struct scene *scene)
{
	const struct world *world = scene->run->world;
	const uint8_t primary = world->check.data.primary;
	const struct record record = check_stored_record(world, primary);
	bool has_replica = false;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const bool is_replica = !has_replica && h != primary &&
		                        in_sync_has(&record.in_sync, world->setup.members[h].id);
		scene->parties[h] = h == primary ? PRIMARY : is_replica ? REPLICA : REST;
		has_replica |= is_replica;
	}
}

static void apply(const struct scene *scene, unsigned parties,
                  void (*action)(struct world *world, uint8_t host))
{
	struct world *world = scene->run->world;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if ((scene->parties[h] & parties) != 0 && !world->plan.members[h].is_passive)
			action(world, h);
}

static bool pass(const struct scene *scene, int64_t rounds)
{
	return world_run(scene->run->world, scene->run->world->now + rounds * scene->round);
}

/* --- what the operator does to one host */

static void switch_off(struct world *world, uint8_t h)
{
	story_tell(world, h, "(is kept switched off)");
	world->hosts[h].voters.is_held = true;
	host_crash(world, h, true, false);
}

static void switch_on(struct world *world, uint8_t h)
{
	world->hosts[h].voters.is_held = false;
	disk_fill(world, h, false);
	world->hosts[h].database.is_stalled = false;
	world_plan(world, 0, &(struct happening){.kind = HAPPEN_BOOT, .host = h});
}

static void cut_off(struct world *world, uint8_t h)
{
	story_tell(world, h, "(is cut off)");
	for (uint8_t other = 0; other < world->plan.member_count; other++) {
		net_cut(&world->net, h, other, true);
		net_cut(&world->net, other, h, true);
	}
}

static void restore_state(struct world *world, uint8_t h)
{
	careless_restore(world, h, rng_chance(&world->rng, 200));
}

static void lose_state(struct world *world, uint8_t h)
{
	disk_lose(world, h, false);
}

static void repeat_seed(struct world *world, uint8_t h)
{
	if (world->hosts[h].state == HOST_RUNNING)
		world_request(world, h, REQUEST_SEED, DATA_ROLE, h);
}

/* --- the plot */

/* If no writes flow, the operator forces the quorum, and accepts a loss. */
static bool insist(const struct scene *scene)
{
	struct world *world = scene->run->world;
	const uint8_t h = chaos_host(scene->run);
	if (world_owner(world, DATA_ROLE) != NO_MEMBER || world->hosts[h].state != HOST_RUNNING)
		return true;
	(void)voters_force(world, h, member_bit(h), true);
	if (!pass(scene, 2))
		return false;
	repeat_seed(world, h);
	if (!pass(scene, 1))
		return false;
	world->check.data.may_reseed = true;
	world_request(world, h, REQUEST_RESEED, DATA_ROLE, h);
	return pass(scene, 1);
}

static bool play(struct scene *scene)
{
	const struct restore_plot *plot = &scene->plot;
	story_tell(scene->run->world, NO_MEMBER, "(plot: %s)", plot->name);
	apply(scene, EVERYBODY, disk_copy);
	apply(scene, EVERYBODY, database_back_up);
	apply(scene, plot->absent, rng_chance(&scene->run->rng, 500) ? switch_off : cut_off);
	if (!pass(scene, 1))
		return false;
	apply(scene, plot->state_restored | plot->state_lost | plot->late, switch_off);
	apply(scene, plot->state_restored, restore_state);
	apply(scene, plot->state_lost, lose_state);
	apply(scene, plot->data_restored, database_restore);
	apply(scene, plot->data_lost, database_empty);
	net_heal(&scene->run->world->net);
	apply(scene, ~plot->late, switch_on);
	if (!pass(scene, 1))
		return false;
	apply(scene, EVERYBODY, repeat_seed);
	if (!pass(scene, 1) || !insist(scene))
		return false;
	apply(scene, plot->late, switch_on);
	return pass(scene, 2);
}

bool replicas_restore(struct run *run, int64_t round)
{
	struct scene scene = {.run = run, .round = round};
	run->world->check.data.is_calm = false;
	run->world->check.voters.may_change = true;
	cast(&scene);
	apply(&scene, EVERYBODY, switch_on);
	if (!pass(&scene, 2))
		return false;
	for (unsigned i = 0; i < PLOTS_IN_A_ROW; i++) {
		scene.plot = draw_plot(&run->rng);
		cast(&scene);
		if (!play(&scene))
			return false;
	}
	return true;
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An operator who replaces copies by hand, with a dump or a new installation, and who accepts
 * losses on any member, also on a witness.
 */
#include "tests/simulated/sim/chaos.h"
#include "tests/simulated/sim/replicas.h"

/* The host is off meanwhile, as no status can know of data that arrives during a verb. */
static void replace_copy(struct run *run, uint8_t h, bool has_user_data)
{
	struct world *world = run->world;
	host_crash(world, h, true, false);
	story_tell(world, h,
	           has_user_data ? "(its data is replaced by a dump)"
	                         : "(its data is replaced by a new installation)");
	database_install(world, h, has_user_data);
	world_plan(world, rng_between(&run->rng, 0, run->lease),
	           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
}

/* A failed upgrade leaves new installations everywhere, or a dump on some nodes. */
static void replace_all(struct run *run)
{
	const struct plan_role *role = &run->world->plan.roles[DATA_ROLE];
	for (uint8_t i = 0; i < role->node_count; i++)
		replace_copy(run, role->nodes[i], rng_chance(&run->rng, 300));
}

bool replicas_user_data_fault(struct run *run)
{
	static const enum request_kind kinds[] = {REQUEST_SEED, REQUEST_RESEED,
	                                          REQUEST_RESEED_BLANK, REQUEST_REBUILD_COPY};
	/* A hunt has far more faults. */
	const uint64_t what = rng_below(&run->rng, run->is_hunted ? 2000 : 100);
	if (what < 6)
		replace_copy(run, replicas_some_node(run), what < 4);
	else if (what < 7)
		replace_all(run);
	else if (what < 15)
		replicas_type(run, kinds[what % 4], replicas_some_node(run));
	return what < 15;
}

void replicas_rebuild_spared(struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	if (host->state == HOST_RUNNING && host->database.has_user_data &&
	    host->member->request_count == 0)
		world_request(world, h, REQUEST_REBUILD_COPY, DATA_ROLE, h);
}

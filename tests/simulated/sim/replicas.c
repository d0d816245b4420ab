/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Random worlds with replicated data, and what happens to the data.
 */
#include "tests/simulated/sim/replicas.h"

#include "tests/simulated/sim/chaos.h"

void replicas_borrow(struct run *run)
{
	static const char *const names[] = {
	    "owners",  "mixed",     "plots",      "memory",      "layers",        "pauses",
	    "links",   "operators", "disks",      "failing",     "copies",        "slow-disks",
	    "sockets", "fenced",    "timing",     "passive",     "changing",      "successors",
	    "forced",  "pair",      "pair-races", "pair-fenced", "random-policy", "passive-fenced",
	};
	static const char *const hunted[] = {"mixed", "mixed",   "disks",
	                                     "links", "passive", "pauses"};
	struct rng *rng = &run->rng;
	run->is_hunted = rng_chance(rng, 500);
	run->profile =
	    run_profile(run->is_hunted ? hunted[rng_below(rng, sizeof hunted / sizeof *hunted)]
	                               : names[rng_below(rng, sizeof names / sizeof *names)]);
}

/* Many takeovers for few steps. */
static void draw_hunt(struct run *run, struct plan *plan)
{
	struct plan_role *role = &plan->roles[DATA_ROLE];
	run->gap = 10 * run->lease;
	plan->network.loss_permille /= 10;
	plan->network.delay_tail = run->lease / 100;
	plan->write_max /= 8;
	plan->verb_permille /= 5;
	plan->path_count = 1;
	role->fails_back = false;
	if (role->copies < 2)
		role->copies = 2;
	for (uint8_t h = 0; h < plan->member_count; h++) {
		struct timing *timing = &plan->members[h].timing;
		timing->heartbeat = span_divided(timing->lease, 4);
	}
}

void replicas_draw(struct run *run, struct plan *plan)
{
	static const unsigned unlucky[] = {0, 0, 10, 50};
	static const uint8_t copies[] = {1, 2, 2, 2, 2, 2, 3, 3, 3};
	struct rng *rng = &run->rng;
	struct plan_role *role = &plan->roles[DATA_ROLE];
	if (role->node_count > COPIES_MAX)
		role->node_count = COPIES_MAX;
	role->copies = copies[rng_below(rng, sizeof copies)];
	if (role->copies > role->node_count)
		role->copies = role->node_count;
	plan->is_async = rng_chance(rng, 200);
	role->min_copies = !plan->is_async && rng_chance(rng, 200)
	                       ? (uint8_t)rng_between(rng, 1, role->copies)
	                       : 1;
	plan->status_interval = run->lease / rng_between(rng, 1, 3);
	role->max_lag.ns = plan->status_interval * rng_between(rng, 3, 8);
	plan->verb_max = run->lease / (rng_chance(rng, 200) ? 4 : 50);
	plan->verb_permille = unlucky[rng_below(rng, 4)];
	plan->has_random_policy = run->has_random_policy;
	plan->has_unfenced_pauses = !run->profile->fences && rng_chance(rng, 300);
	plan->role_count = plan->role_count > 1 && rng_chance(rng, 50) ? 2 : 1;
	plan->start_max /= 4;
	plan->stop_max /= 4;
	for (uint8_t h = 0; h < plan->member_count; h++) {
		plan->members[h].other_definition = false;
		if (plan->members[h].role_count > plan->role_count)
			plan->members[h].role_count = plan->role_count;
	}
	if (run->is_hunted)
		draw_hunt(run, plan);
}

uint8_t replicas_some_node(struct run *run)
{
	const struct plan_role *role = &run->world->plan.roles[DATA_ROLE];
	return role->nodes[rng_below(&run->rng, role->node_count)];
}

void replicas_type(struct run *run, enum request_kind kind, uint8_t target)
{
	const struct host *host = &run->world->hosts[target];
	/* Seeds come so often that they would fill the table of open commands. */
	if (request_is_seed(kind) &&
	    (host->state != HOST_RUNNING || !rng_chance(&run->rng, run->is_hunted ? 200 : 1000)))
		return;
	run->world->check.data.may_reseed |= request_is_seed(kind) && kind != REQUEST_SEED;
	world_request(run->world, chaos_host(run), kind, DATA_ROLE, target);
}

static void harm(struct run *run, uint8_t h)
{
	struct world *world = run->world;
	struct database *db = &world->hosts[h].database;
	const uint64_t how = rng_below(&run->rng, 12);
	if (how == 0) {
		story_tell(world, h, "(its data is lost)");
		database_empty(world, h);
	} else if (how <= 2 && db->backup_id != 0) {
		story_tell(world, h, "(its data is restored from a backup)");
		database_restore(world, h);
	} else if (how <= 4) {
		database_back_up(world, h);
	} else if (how == 5) {
		database_promote_by_hand(world, h);
	} else if (how <= 7) {
		db->is_broken = rng_chance(&run->rng, 300);
		story_tell(world, h,
		           db->is_broken ? "(its database breaks)" : "(its database dies)");
		database_crash(world, h, false);
	} else if (how <= 9) {
		story_tell(world, h, "(its replication stalls)");
		db->is_stalled = true;
	} else {
		replicas_type(run, how == 10 ? REQUEST_SEED : REQUEST_RESEED, h);
	}
}

static void mend(struct run *run, uint8_t h)
{
	struct database *db = &run->world->hosts[h].database;
	if (db->is_broken || db->is_stalled)
		story_tell(run->world, h, "(its database is mended)");
	db->is_broken = db->is_stalled = false;
}

/* Nothing is learned from a role that stays down. */
static void revive(struct run *run, uint8_t h)
{
	struct world *world = run->world;
	struct host *host = &world->hosts[h];
	story_tell(world, h, "(links heal, and this node is attended to)");
	net_heal(&world->net);
	disk_fill(world, chaos_host(run), false);
	host->behaviour[DATA_ROLE].broken = host->unfit[DATA_ROLE] = false;
	world_plan(world, 0,
	           &(struct happening){.kind = HAPPEN_FITNESS, .host = h, .as.fit = true});
	replicas_resume(world, h);
}

void replicas_resume(struct world *world, uint8_t h)
{
	const struct member *m = world->hosts[h].member;
	if (world->hosts[h].state != HOST_RUNNING || m->request_count > 0)
		return;
	if (m->paused)
		world_request(world, h, REQUEST_RESUME, DATA_ROLE, h);
	if (m->roles[DATA_ROLE].failures > 0)
		world_request(world, h, REQUEST_CLEAR, DATA_ROLE, h);
	if (m->roles[DATA_ROLE].record.wanted == WANTED_STOPPED)
		world_request(world, h, REQUEST_START, DATA_ROLE, NO_MEMBER);
}

/* False: it is the turn of any other fault. */
static bool hunt(struct run *run)
{
	struct world *world = run->world;
	const uint8_t primary = world->check.data.primary, other = replicas_some_node(run);
	const struct host *host = &world->hosts[primary];
	const struct record record = check_stored_record(world, primary);
	const bool is_up = host->state == HOST_RUNNING && host->presence[DATA_ROLE].state == RUN_UP;
	const bool is_new = host->member->roles[DATA_ROLE].claim.epoch > run->struck_epoch;
	const bool is_late = world->now - run->struck_at > 3 * run->lease;
	if (rng_chance(&run->rng, 40))
		return false;
	if ((is_late || is_new) && rng_chance(&run->rng, 400))
		net_heal(&world->net);
	if (!is_up || !(is_new || is_late) || in_sync_count(&record.in_sync) < 2 ||
	    other == primary)
		return true;
	run->struck_at = world->now;
	run->struck_epoch = world->check.data.epoch;
	if (rng_chance(&run->rng, 450))
		world_request(world, primary, REQUEST_MOVE, DATA_ROLE, other);
	else if (world->plan.has_unfenced_pauses && rng_chance(&run->rng, 300))
		halt_begin(world, primary, rng_between(&run->rng, run->lease, 4 * run->lease),
		           true);
	else
		chaos_hit(run, primary);
	return true;
}

/* It comes right before another fault, which therefore often interrupts it. */
static void command_a_copy(struct run *run)
{
	static const enum request_kind kinds[] = {REQUEST_RELOAD_COPY, REQUEST_RESTART_COPY,
	                                          REQUEST_REBUILD_COPY};
	const enum request_kind kind = kinds[rng_below(&run->rng, sizeof kinds / sizeof *kinds)];
	replicas_type(run, kind, replicas_some_node(run));
}

/* Mostly under the primary. The other faults continue while the disk hangs. */
static bool hang_or_thaw(struct run *run)
{
	struct world *world = run->world;
	const uint8_t node = replicas_some_node(run);
	const uint8_t h = rng_chance(&run->rng, 700) ? world->check.data.primary : node;
	if (rng_chance(&run->rng, 150))
		database_thaw(world, node);
	if (world->hosts[h].database.is_hung || !world->hosts[h].powered ||
	    !rng_chance(&run->rng, 100))
		return false;
	database_hang(world, h, rng_chance(&run->rng, 500));
	return true;
}

bool replicas_fault(struct run *run)
{
	struct world *world = run->world;
	const struct data_check *data = &world->check.data;
	const bool is_down = world->now - data->acknowledged_at > 12 * run->lease;
	if (run->commands_copies && rng_chance(&run->rng, 200))
		command_a_copy(run);
	if (run->has_hung_disks && data->id_number != 0 && hang_or_thaw(run))
		return true;
	if (run->has_user_data && replicas_user_data_fault(run))
		return true;
	if (run->is_hunted && !is_down && data->id_number != 0 && hunt(run))
		return true;
	mend(run, replicas_some_node(run));
	if (data->id_number == 0) {
		replicas_type(run, REQUEST_SEED, replicas_some_node(run));
		return run->is_hunted || rng_chance(&run->rng, 800);
	}
	if (is_down && rng_chance(&run->rng, 100))
		replicas_type(run, REQUEST_RESEED, replicas_some_node(run));
	if (is_down && rng_chance(&run->rng, run->is_hunted ? 950 : 300)) {
		revive(run, replicas_some_node(run));
		return true;
	}
	const uint64_t what = rng_below(&run->rng, 100);
	if (what < 12)
		harm(run, replicas_some_node(run));
	else if (what < 30)
		replicas_type(run, REQUEST_MOVE, replicas_some_node(run));
	else if (what < 40 && world->plan.has_unfenced_pauses)
		chaos_halt(run);
	else
		return false;
	return true;
}

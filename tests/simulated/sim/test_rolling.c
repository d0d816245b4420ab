/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Rolling edits: the file of a running cluster is edited and its members read it one after the
 * other, in a random order, with pauses, in half of the runs while hosts and links fail. Nothing is
 * up twice, whatever it is called, and in the end all is as the new file says. `test_rolling SEED`
 * tells the run of one seed; `test_rolling FIRST COUNT` runs many.
 */
#include <check.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/explain/reload_order.h"
#include "tests/simulated/sim/edit.h"
#include "tests/simulated/sim/run.h"
#include "tests/simulated/world/show.h"
#include "tests/suite.h"

enum {
	MS = 1000000,
	RUNS = 40,
	ROLES = 7,
	FIRST_ROLES = 3,
	IDS_MAX = 64,
	QUICK_WRITE = 5 * MS,
	/* Of a busy host. */
	CHANGE_MS = 600,
	READ_MS = 10000,
};

static const struct profile storm = {
    .name = "rolling",
    .faults = {[FAULT_KILL] = 6,
               [FAULT_POWER] = 3,
               [FAULT_FREEZE] = 4,
               [FAULT_DIES_IN_STEP] = 4,
               [FAULT_HIT_OWNER] = 6,
               [FAULT_PARTITION] = 3,
               [FAULT_CUTS] = 3,
               [FAULT_ONE_WAY] = 2,
               [FAULT_HEAL] = 10,
               [FAULT_MOVE] = 6},
};

struct roll {
	struct run run;
	struct world *world;
	struct setup before, after;
	uint64_t seed;
	bool is_calm;
	bool is_forced; /* somebody read the file although `reload` refuses */
	char edits[3 * EDIT_TEXT_BYTES];
	unsigned edit_count;
	uint64_t starts[ROLES];
	struct {
		uint32_t id;
		int64_t up_at, worst; /* was up last; was down for so long at most */
	} outages[IDS_MAX];
	unsigned outage_count;
};

static void draw_plan(struct roll *roll, struct plan *plan)
{
	struct rng *rng = &roll->run.rng;
	static const int64_t leases[] = {200, 500, 2000};
	int64_t lease = leases[rng_below(rng, 3)] * MS;
	struct timing timing = {{lease / 10}, {lease}, {lease / 4}};
	*plan = (struct plan){
	    .seed = rng_next(rng),
	    .member_count = (uint8_t)rng_between(rng, 3, 5),
	    .role_count = ROLES,
	    .path_count = 1,
	    .formed = true,
	    .wire = true,
	    .guard = true,
	    .restarts = true,
	    .restart_max = lease / 20,
	    .keeps = true,
	    .gate = true,
	    .edits = true,
	    .change_max = CHANGE_MS * INT64_C(1000000),
	    .start_max = lease / 20,
	    .stop_max = lease / 10,
	    .write_max = rng_chance(rng, 300) ? 2 * lease : QUICK_WRITE,
	    .timer_late_max = MS,
	    .network = {.delay = rng_between(rng, MS / 10, MS)},
	};
	for (uint8_t h = 0; h < plan->member_count; h++)
		plan->members[h] = (struct plan_member){
		    .is_node = true, .votes = true, .role_count = ROLES, .timing = timing};
	roll->run.lease = lease;
	roll->run.gap = 2 * lease;
}

static void give(struct roll *roll, uint8_t h, const struct setup *file)
{
	struct setup own = *file;
	own.self = h;
	file_replace(roll->world, h, &own);
}

static void draw_files(struct roll *roll)
{
	struct world *world = roll->world;
	struct rng *rng = &roll->run.rng;
	roll->before = world->hosts[0].setup;
	for (uint8_t r = 0; r < FIRST_ROLES; r++)
		edit_add(&roll->before, r, world->plan.member_count, rng);
	edit_seal(&roll->before);
	roll->after = roll->before;
	for (int64_t n = rng_between(rng, 1, 3), made = 0; made < n;) {
		const char *word;
		if (!edit_draw(&roll->after, rng, &word))
			continue;
		size_t length = strlen(roll->edits);
		snprintf(roll->edits + length, sizeof roll->edits - length, "%s%s",
		         length > 0 ? ", " : "", word);
		made++;
		roll->edit_count++;
	}
	edit_seal(&roll->after);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		give(roll, h, &roll->before);
}

/* --- what is watched */

static bool has_in(const struct setup *file, uint32_t id)
{
	for (uint8_t r = 0; r < file->role_count; r++)
		if (identities_have(&file->roles[r].identities, id))
			return true;
	return false;
}

static bool is_up(struct world *world, uint32_t id)
{
	const uint8_t program = catalog_program(world, id);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (world->hosts[h].programs[program].state == RUN_UP)
			return true;
	return false;
}

static void watch_begin(struct roll *roll)
{
	for (uint8_t r = 0; r < ROLES; r++)
		for (uint8_t i = 0; i < roll->before.roles[r].identities.count; i++) {
			uint32_t id = roll->before.roles[r].identities.ids[i];
			if (!has_in(&roll->after, id))
				continue;
			roll->outages[roll->outage_count].id = id;
			roll->outages[roll->outage_count++].up_at = roll->world->now;
		}
}

static void watch(struct roll *roll)
{
	int64_t now = roll->world->now;
	for (unsigned i = 0; i < roll->outage_count; i++) {
		if (is_up(roll->world, roll->outages[i].id))
			roll->outages[i].up_at = now;
		if (now - roll->outages[i].up_at > roll->outages[i].worst)
			roll->outages[i].worst = now - roll->outages[i].up_at;
	}
}

/* False: a promise is broken. */
static bool pass(struct roll *roll, int64_t span)
{
	for (int64_t until = roll->world->now + span; roll->world->now < until;) {
		if (!world_run(roll->world, roll->world->now + MS))
			return false;
		watch(roll);
	}
	return true;
}

/* --- the roll */

static void look(const struct host *host, const struct world *world, struct order_role *roles)
{
	struct instant now = clock_show(&host->clock, world->now);
	for (uint8_t r = 0; r < ROLES; r++) {
		struct role_view view;
		member_view_role(host->member, r, now, &view);
		roles[r] = (struct order_role){.owner = view.owner};
		for (uint8_t c = 0; c < view.candidate_count; c++)
			if (view.candidates[c].member == view.owner)
				roles[r].has_read_another = view.candidates[c].mismatch;
	}
}

static uint32_t with_another_file(const struct host *host, const struct world *world)
{
	uint32_t members = 0;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		struct peer_view view;
		member_view_peer(host->member, h, clock_show(&host->clock, world->now), &view);
		members |= (uint32_t)view.config_differs << h;
	}
	return members;
}

static uint8_t role_called(const struct setup *setup, uint64_t id)
{
	uint8_t role = 0;
	while (setup->roles[role].id != id)
		role++;
	return role;
}

/* What `reload` says; *to: the role that is to be moved here instead, or ROLES. */
static bool is_refused(const struct roll *roll, uint8_t h, uint8_t *to)
{
	const struct host *host = &roll->world->hosts[h];
	struct order_role roles[ROLES_MAX];
	if (!host_is_up(host))
		return false;
	struct order_wait wait;
	struct setup after = roll->after;
	after.self = h;
	look(host, roll->world, roles);
	const struct order_view then = {&host->setup, roles, 0};
	const struct order_view now = {&after, roles, with_another_file(host, roll->world)};
	for (uint8_t r = 0; r < ROLES; r++)
		for (uint8_t i = 0; i < host->setup.roles[r].identities.count; i++)
			if (roles[r].owner == h &&
			    order_waits_for(then, now, host->setup.roles[r].id,
			                    host->setup.roles[r].identities.ids[i], &wait)) {
				*to = wait.moves == NULL
				          ? ROLES
				          : role_called(&host->setup, wait.moves->id);
				return true;
			}
	return false;
}

/* `reload` returns when the next process answers: it has joined by then. */
static bool await_reader(struct roll *roll, uint8_t h)
{
	const struct host *host = &roll->world->hosts[h];
	int64_t limit = roll->world->now + READ_MS * INT64_C(1000000);
	while ((host->setup.config_digest != roll->after.config_digest ||
	        host->state != HOST_RUNNING || host->member->persisted == 0) &&
	       roll->world->now < limit)
		if (!pass(roll, MS))
			return false;
	return true;
}

enum { TRIES = 12 };

/* One member after the other. If `reload` refuses, the member comes later or gets the role that it
 * names. */
static bool roll_over(struct roll *roll)
{
	struct rng *rng = &roll->run.rng;
	uint8_t n = roll->world->plan.member_count, left = n, order[MEMBERS_MAX];
	for (uint8_t i = 0; i < n; i++)
		order[i] = i;
	for (unsigned tries = 0; left > 0; tries++) {
		uint8_t pick = (uint8_t)rng_below(rng, left), h = order[pick], to = 0;
		bool refused = is_refused(roll, h, &to);
		if (refused && to < ROLES && tries >= TRIES / 2)
			world_request(roll->world, h, REQUEST_MOVE, to, h);
		if (!refused || tries > TRIES * (unsigned)n) {
			roll->is_forced |= refused;
			give(roll, h, &roll->after);
			order[pick] = order[--left];
			if (!await_reader(roll, h))
				return false;
		}
		bool soon = rng_chance(rng, 300);
		if (!pass(roll, rng_between(rng, 0, soon ? MS : 3 * roll->run.lease)))
			return false;
	}
	return true;
}

static void calm_down(struct roll *roll)
{
	struct world *world = roll->world;
	roll->run.is_over = true;
	net_heal(&world->net);
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		world->hosts[h].doom = DOOM_NONE;
		guard_thaw(world, h);
		guard_boot(world, h);
		host_thaw(world, h);
		if (world->hosts[h].state == HOST_OFF)
			world_plan(world, 0, &(struct happening){.kind = HAPPEN_BOOT, .host = h});
	}
}

/* --- the end */

static bool is_as_file(struct roll *roll, uint8_t r, char *why, size_t size)
{
	struct world *world = roll->world;
	const struct setup_role *file = &roll->after.roles[r];
	unsigned owners = 0;
	uint64_t programs = 0;
	for (uint8_t i = 0; i < file->identities.count; i++)
		programs |= bit_of(catalog_program(world, file->identities.ids[i]));
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct role_presence *presence = &world->hosts[h].presence[r];
		if (presence->state == RUN_DOWN)
			continue;
		owners++;
		if (!world->hosts[h].setup.roles[r].retired && presence->state == RUN_UP &&
		    presence->programs == programs)
			continue;
		snprintf(why, size, "%s is not on %s what the file says", story_role(world, r),
		         story_host(world, h));
		return false;
	}
	if (owners == (file->node_count > 0 ? 1 : 0))
		return true;
	snprintf(why, size, "%s has %u owners", story_role(world, r), owners);
	return false;
}

static bool has_settled(struct roll *roll, char *why, size_t size)
{
	for (uint8_t h = 0; h < roll->world->plan.member_count; h++)
		if (roll->world->hosts[h].state != HOST_RUNNING ||
		    roll->world->hosts[h].setup.config_digest != roll->after.config_digest) {
			snprintf(why, size, "%s does not run with the new file",
			         story_host(roll->world, h));
			return false;
		}
	for (uint8_t r = 0; r < ROLES; r++)
		if (!is_as_file(roll, r, why, size))
			return false;
	/* A command that was typed during the faults may still be under way. */
	for (uint8_t h = 0; h < roll->world->plan.member_count; h++)
		if (roll->world->hosts[h].member->request_count > 0) {
			snprintf(why, size, "a command typed at %s is under way",
			         story_host(roll->world, h));
			return false;
		}
	return true;
}

/* A move: the stop, what says so, votes of a few heartbeats, and the start. A role that gets a
 * resource may be refused while its other owner drops it, for two heartbeats, and asks again three
 * later; and the other owner has to read the file first. Of several edits at once one may have to
 * wait for two other members. A process writes to its disk before it joins: where that takes longer
 * than the lease, its roles are taken over. */
static int64_t outage_bound(const struct roll *roll)
{
	int64_t heartbeat = roll->before.timing.heartbeat.ns > roll->after.timing.heartbeat.ns
	                        ? roll->before.timing.heartbeat.ns
	                        : roll->after.timing.heartbeat.ns;
	int64_t write = roll->world->plan.write_max;
	bool waits = roll->edit_count > 1 || write > QUICK_WRITE;
	int64_t more = waits ? world_longest_promise(roll->world).ns + write : 0;
	return roll->world->plan.stop_max + roll->world->plan.start_max + 12 * heartbeat +
	       roll->world->plan.restart_max + roll->world->plan.change_max + 30 * MS + more;
}

static bool is_short(struct roll *roll, char *why, size_t size)
{
	for (unsigned i = 0; i < roll->outage_count && roll->is_calm && !roll->is_forced; i++)
		if (roll->outages[i].worst > outage_bound(roll)) {
			snprintf(why, size,
			         "resource %08" PRIx32 " was down for %" PRId64 " ms, not %" PRId64,
			         roll->outages[i].id, roll->outages[i].worst / MS,
			         outage_bound(roll) / MS);
			return false;
		}
	return true;
}

static bool is_quiet(struct roll *roll, char *why, size_t size)
{
	uint64_t starts = roll->world->check.starts;
	if (!pass(roll, 2 * world_longest_promise(roll->world).ns))
		return false;
	if (roll->world->check.starts != starts)
		snprintf(why, size, "%" PRIu64 " starts in a quiet world",
		         roll->world->check.starts - starts);
	return roll->world->check.starts == starts;
}

static bool await_settled(struct roll *roll, char *why, size_t size)
{
	int64_t limit = roll->world->now + 8 * world_longest_promise(roll->world).ns;
	while (!has_settled(roll, why, size))
		if (roll->world->now >= limit || !pass(roll, roll->run.lease / 4))
			return false;
	return true;
}

/* A lease may end for what was cut until a moment ago, or because all members were started again
 * within a heartbeat. */
static bool settle(struct roll *roll, char *why, size_t size)
{
	return await_settled(roll, why, size) &&
	       pass(roll, world_longest_promise(roll->world).ns) &&
	       await_settled(roll, why, size) && is_short(roll, why, size) &&
	       is_quiet(roll, why, size);
}

static bool run_roll(struct roll *roll, struct world *world, uint64_t seed, char *why, size_t size)
{
	struct plan plan;
	*roll = (struct roll){.world = world, .seed = seed};
	roll->run = (struct run){.world = world, .profile = &storm, .rng = {seed}};
	draw_plan(roll, &plan);
	roll->is_calm = rng_chance(&roll->run.rng, 500);
	world_reset(world, &plan);
	draw_files(roll);
	story_tell(world, NO_MEMBER, "(edit: %s)", roll->edits);
	bool kept = pass(roll, 6 * roll->run.lease);
	watch_begin(roll);
	world->fault = run_fault;
	world->fault_context = &roll->run;
	if (!roll->is_calm)
		world_plan(world, 0, &(struct happening){.kind = HAPPEN_FAULT});
	kept = kept && roll_over(roll);
	calm_down(roll);
	kept = kept && settle(roll, why, size);
	if (world->check.violated)
		snprintf(why, size, "%s", world->check.violation);
	return kept && !world->check.violated;
}

static void print_line(void *context, const char *line)
{
	(void)context;
	puts(line);
}

enum { WHY_BYTES = 500 };

static bool many(uint64_t first, uint64_t count, bool told)
{
	struct world *world = world_open();
	struct roll *roll = malloc(sizeof *roll);
	char why[WHY_BYTES] = "";
	unsigned failed = 0, forced = 0;
	uint64_t starts = 0;
	world->story.threshold = LEVEL_DEBUG;
	world->story.sink = told ? print_line : NULL;
	for (uint64_t seed = first; seed < first + count; seed++) {
		bool ok = run_roll(roll, world, seed, why, sizeof why);
		forced += roll->is_forced;
		starts += world->check.starts;
		failed += !ok;
		for (uint8_t h = 0; !ok && told && h < world->plan.member_count; h++)
			show_host(world, h, print_line, NULL);
		if (!ok)
			printf("seed %" PRIu64 " (%s; %s): %s\n", seed, roll->edits,
			       roll->is_calm ? "calm" : "under faults", why);
	}
	printf("rolling: %" PRIu64 " edits, %" PRIu64 " starts, %u in an order that is refused, %u "
	       "failed\n",
	       count, starts, forced, failed);
	free(roll);
	world_close(world);
	return failed == 0;
}

/* Fault 55: the settings of the members differ, as in every rolling change. */
START_TEST(rolling_edits_end_in_the_new_file_and_nothing_is_up_twice)
{
	ck_assert(many(1, RUNS, false));
	/* 838: two roles changed places, and each waited for the other. 6816: a vote for what a
	 * claim covered before counted for what the file added. 1941 and 2433: a role was released
	 * before a majority had heard the new process, so that its promises had to run out. 3629: a
	 * process ended for the next one in the middle of a start; 1166: while it sought. 558: a
	 * resource was dropped for a role that nobody could get yet. */
	static const uint64_t once_red[] = {838, 6816, 1941, 2433, 3629, 1166, 558};
	for (size_t i = 0; i < sizeof once_red / sizeof once_red[0]; i++)
		ck_assert(many(once_red[i], 1, false));
}
END_TEST

int main(int argc, char **argv)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    rolling_edits_end_in_the_new_file_and_nothing_is_up_twice,
	};
	if (argc > 1) {
		uint64_t count = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;
		return many(strtoull(argv[1], NULL, 10), count, argc == 2) ? EXIT_SUCCESS
		                                                           : EXIT_FAILURE;
	}
	return suite_run(&(struct suite){.name = "rolling", .seconds = 240}, tests);
}

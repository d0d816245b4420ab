/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Forecasts against the future. A random world with constraints, limits, fencing and a witness is
 * damaged step by step. Whenever it has been steady for two leases, it is copied (by fork) once for
 * each future: the failure of each member, a move and a drain. What every member said beforehand is
 * compared with where the roles are afterwards.
 *
 * FORECAST_FUTURES sets how many futures are compared, FORECAST_FIRST the first seed. FORECAST_SEED
 * replays one world and tells its story.
 */
#include <check.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "proto/explain/forecast.h"
#include "tests/simulated/sim/constraints.h"
#include "tests/simulated/world/world.h"
#include "tests/suite.h"

enum { MS = 1000000, FUTURES = 4000, MOMENTS = 6, STEADY_TRIES = 600, RANKED_WORLDS = 3 };

static const struct timing TIMING = {{25 * MS}, {150 * MS}, {50 * MS}};

/* In these worlds a fenced role needs the vote of a member whose disk is full. */
static const uint64_t RARE_SEEDS[] = {195, 229};

/* Shared with the copies. */
struct totals {
	unsigned futures, comparisons; /* a comparison: one member's forecast of one future */
	unsigned roles, uncertain;     /* in all comparisons */
	unsigned healthy, outages;  /* members that saw no risk; roles that a failure took down */
	unsigned moments, restless; /* at a restless one the world changes by itself */
	unsigned wrong;
	uint64_t last_wrong; /* one line is enough for a seed */
};

enum future_kind { FUTURE_FAILURE, FUTURE_MOVE, FUTURE_DRAIN };

struct future {
	enum future_kind kind;
	uint8_t member; /* that fails or is drained */
	uint8_t role, target;
};

struct trial {
	struct world *world;
	struct run run;
	struct totals *totals;
	uint64_t seed;
	unsigned moment;
	bool is_told;
	bool has_cuts;
};

/* --- a world */

static void draw_role(struct rng *rng, struct plan *plan, struct plan_role *role, uint8_t nodes)
{
	const uint8_t first = (uint8_t)rng_below(rng, nodes);
	role->node_count = (uint8_t)rng_between(rng, 2, nodes);
	for (uint8_t i = 0; i < role->node_count; i++)
		role->nodes[i] = (uint8_t)((first + i) % nodes);
	role->fences = plan->fence_max > 0 && rng_chance(rng, 600);
	if (rng_chance(rng, 200)) {
		role->failovers = 1;
		role->failover_window = span_ms(3600 * 1000);
	}
}

static void draw(struct run *run, struct plan *plan, uint64_t seed)
{
	struct rng *rng = &run->rng;
	const uint8_t nodes = (uint8_t)rng_between(rng, 2, 5);
	const bool has_witness = nodes == 2 ? rng_chance(rng, 950) : rng_chance(rng, 300);
	*plan = (struct plan){.seed = seed,
	                      .member_count = (uint8_t)(nodes + has_witness),
	                      .role_count = (uint8_t)rng_between(rng, 1, 6),
	                      .path_count = 1,
	                      .formed = true,
	                      .guard = true,
	                      .keeps = true,
	                      .write_max = MS,
	                      .start_max = 20 * MS,
	                      .stop_max = 20 * MS,
	                      .store_delay = MS,
	                      .fence_max = rng_chance(rng, 150) ? 100 * MS : 0,
	                      .network = {.delay = MS / 5, .delay_tail = MS / 10}};
	for (uint8_t r = 0; r < plan->role_count; r++)
		draw_role(rng, plan, &plan->roles[r], nodes);
	for (uint8_t h = 0; h < plan->member_count; h++)
		plan->members[h] =
		    (struct plan_member){.is_node = h < nodes,
		                         .votes = true,
		                         .is_passive = h >= nodes && rng_chance(rng, 500),
		                         .role_count = plan->role_count,
		                         .timing = TIMING};
	if (rng_chance(rng, 750))
		constraints_draw(run, plan);
	/* A forecast says where a role goes, not where a hand-over takes it later. */
	for (uint8_t r = 0; seed % RANKED_WORLDS == 0 && r < plan->role_count; r++)
		plan->roles[r].penalty_wait = span_ms(3600 * 1000);
}

static void print_line(void *context, const char *line)
{
	(void)context;
	printf("%s\n", line);
}

static void print_plan(const struct plan *plan)
{
	for (uint8_t r = 0; r < plan->role_count; r++) {
		const struct plan_role *role = &plan->roles[r];
		printf("r%d on", r + 1);
		for (uint8_t i = 0; i < role->node_count; i++)
			printf(" n%d", role->nodes[i] + 1);
		printf(": never_with %" PRIx64 " avoid %" PRIx64 " with %" PRIx64 " after %" PRIx64
		       " load %u priority %u fences %d failovers %u\n",
		       role->never_with, role->avoid, role->with, role->after, role->load,
		       role->priority, role->fences, role->failovers);
	}
	for (uint8_t h = 0; h < plan->member_count; h++)
		printf("member %d: capacity %u passive %d\n", h + 1, plan->members[h].capacity,
		       plan->members[h].is_passive);
}

static bool has_daemon(const struct world *world, uint8_t h)
{
	return world->hosts[h].state == HOST_RUNNING;
}

static struct instant clock_of(const struct world *world, uint8_t h)
{
	return clock_show(&world->hosts[h].clock, world->now);
}

static uint64_t mix(uint64_t hash, uint64_t value)
{
	return (hash ^ value) * UINT64_C(0x100000001b3);
}

/* Of what runs where, and what each member knows of its own fitness and its links. */
static uint64_t digest(const struct world *world)
{
	uint64_t hash = 1;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct member *m = world->hosts[h].member;
		hash = mix(hash, world->hosts[h].state);
		if (!has_daemon(world, h))
			continue;
		hash = mix(hash, m->abstaining + 2u * m->relearning + 4u * m->peers[h].votes);
		for (uint8_t p = 0; p < world->plan.member_count; p++)
			hash = mix(hash, m->peers[p].link);
		for (uint8_t r = 0; r < world->plan.role_count; r++) {
			const struct role *role = &m->roles[r];
			hash = mix(hash,
			           role->claim.epoch << 8 | role->claim.state << 4 | role->phase);
			hash = mix(hash, instant_before(clock_of(world, h), role->retry_at));
			hash = mix(hash, instant_before(clock_of(world, h), role->fence_retry_at));
			hash = mix(hash, instant_before(clock_of(world, h), role->lease_retry_at));
		}
	}
	return hash;
}

static void advance(struct trial *t, int64_t span)
{
	if (!world_run(t->world, t->world->now + span)) {
		printf("seed %" PRIu64 ": %s\n", t->seed, t->world->check.violation);
		(void)fflush(stdout);
		abort();
	}
}

/* Runs until nothing has changed for `quiet`. False: that did not happen. */
static bool settle(struct trial *t, int64_t quiet)
{
	uint64_t last = digest(t->world);
	int64_t since = t->world->now;
	for (unsigned i = 0; i < STEADY_TRIES && t->world->now - since < quiet; i++) {
		advance(t, TIMING.heartbeat.ns);
		if (digest(t->world) != last)
			since = t->world->now;
		last = digest(t->world);
	}
	return t->world->now - since >= quiet;
}

/* Longer than anything waits for its turn. */
static int64_t longest_wait(const struct world *world)
{
	return 4 * TIMING.lease.ns + 2 * world->plan.fence_max + constraints_wait(world);
}

static uint8_t any_daemon(struct trial *t)
{
	const uint8_t count = t->world->plan.member_count,
		      from = (uint8_t)rng_below(&t->run.rng, count);
	for (uint8_t i = 0; i < count; i++)
		if (has_daemon(t->world, (uint8_t)((from + i) % count)))
			return (uint8_t)((from + i) % count);
	return NO_MEMBER;
}

/* --- damage */

static void heal(struct trial *t)
{
	struct world *world = t->world;
	net_heal(&world->net);
	t->has_cuts = false;
	world->store.refuses = 0;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if (world->plan.members[h].is_passive)
			continue;
		disk_fill(world, h, false);
		if (world->hosts[h].state == HOST_OFF)
			host_boot(world, h);
	}
}

static void damage(struct trial *t)
{
	struct world *world = t->world;
	struct rng *rng = &t->run.rng;
	const uint8_t h = any_daemon(t), r = (uint8_t)rng_below(rng, world->plan.role_count);
	const uint8_t other = (uint8_t)rng_below(rng, world->plan.member_count);
	const unsigned kind = h == NO_MEMBER ? 0 : (unsigned)rng_below(rng, 13);
	const bool is_node = h != NO_MEMBER && world->plan.members[h].is_node;
	if (t->is_told)
		printf("--- damage %u: member %d, other %d, r%d\n", kind, h + 1, other + 1, r + 1);
	for (uint8_t o = 0; is_node && t->seed % RANKED_WORLDS == 0 && o < world->plan.role_count;
	     o++)
		host_set_penalty(world, h, o,
		                 rng_chance(rng, 100) ? PENALTY_UNKNOWN
		                                      : (uint16_t)rng_below(rng, 3));
	if (kind <= 2) {
		heal(t);
	} else if (kind <= 4 && other != h) {
		net_cut(&world->net, h, other, true);
		if (kind == 4 || rng_chance(rng, 300))
			net_cut(&world->net, other, h, true);
		t->has_cuts = true;
	} else if (kind == 5) {
		disk_fill(world, h, true);
	} else if (kind == 6) {
		world->store.refuses |= rng_chance(rng, 500) ? UINT16_MAX : member_bit(h);
		t->has_cuts = true;
	} else if (kind <= 8) {
		host_crash(world, h, true, false);
	} else if (kind == 9 && is_node) {
		world_plan(world, 0,
		           &(struct happening){.kind = HAPPEN_FITNESS,
		                               .host = h,
		                               .role = r,
		                               .as.fit = world->hosts[h].unfit[r]});
	} else if (kind == 10 && is_node) {
		(void)world_request(world, h,
		                    world->hosts[h].member->paused ? REQUEST_RESUME : REQUEST_PAUSE,
		                    0, h);
	} else if (kind == 11) {
		(void)world_request(world, h, rng_chance(rng, 500) ? REQUEST_STOP : REQUEST_START,
		                    r, NO_MEMBER);
	} else {
		(void)world_request(world, h, REQUEST_MOVE, r, NO_MEMBER);
	}
}

/* --- a future */

static uint8_t up_on(const struct world *world, uint8_t r)
{
	const uint8_t h = world_owner(world, r);
	return h != NO_MEMBER && world->hosts[h].presence[r].state == RUN_UP ? h : NO_MEMBER;
}

static void fail_member(struct world *world, uint8_t member)
{
	if (!world->plan.members[member].is_passive) {
		host_crash(world, member, true, false);
		return;
	}
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		net_cut(&world->net, h, member, true);
		net_cut(&world->net, member, h, true);
	}
}

/* Commands are typed on the owner, so that no cut is in their way. */
static void move(struct trial *t, uint8_t r, uint8_t target)
{
	const uint8_t owner = up_on(t->world, r);
	if (owner == NO_MEMBER)
		return;
	(void)world_request(t->world, owner, REQUEST_MOVE, r, target);
	(void)settle(t, longest_wait(t->world));
}

static void vacate(struct trial *t, uint8_t node, uint8_t r)
{
	world_vacate(t->world, node, r);
	(void)settle(t, longest_wait(t->world));
}

/* Follows its plan, as the command does. */
static void drain(struct trial *t, uint8_t node, uint8_t target)
{
	const uint8_t *order = t->world->hosts[node].member->order;
	static struct forecast plan;
	forecast_begin(t->world->hosts[node].member, clock_of(t->world, node), &plan);
	(void)forecast_drain(&plan, node, target);
	(void)world_request(t->world, node, REQUEST_PAUSE, 0, node);
	advance(t, TIMING.lease.ns);
	for (uint8_t i = 0; i < t->world->plan.role_count; i++) {
		const uint8_t r = order[i];
		if (up_on(t->world, r) != node || t->world->plan.roles[r].with != 0)
			continue;
		if (forecast_gives_way(&plan, r))
			vacate(t, node, r);
		else
			move(t, r, target);
	}
}

static void happen(struct trial *t, const struct future *future)
{
	if (future->kind == FUTURE_MOVE) {
		move(t, future->role, future->target);
	} else if (future->kind == FUTURE_DRAIN) {
		drain(t, future->member, future->target);
	} else {
		fail_member(t->world, future->member);
		(void)settle(t, longest_wait(t->world));
	}
}

/* What one member says beforehand. */
struct prediction {
	bool is_made;
	struct forecast forecast;
	struct exposure exposures[ROLES_MAX];
};

static void ask(const struct world *world, uint8_t h, const struct future *future,
                struct prediction *out)
{
	out->is_made = has_daemon(world, h);
	if (!out->is_made)
		return;
	forecast_exposure(world->hosts[h].member, clock_of(world, h), out->exposures);
	forecast_begin(world->hosts[h].member, clock_of(world, h), &out->forecast);
	if (future->kind == FUTURE_MOVE)
		(void)forecast_move(&out->forecast, future->role, future->target);
	else if (future->kind == FUTURE_DRAIN)
		(void)forecast_drain(&out->forecast, future->member, future->target);
	else
		forecast_failure(&out->forecast, member_bit(future->member));
}

static void report(struct trial *t, const struct future *future, uint8_t h, uint8_t r,
                   const char *what, uint8_t said)
{
	static const char *const kinds[] = {"failure", "move", "drain"};
	t->totals->wrong++;
	if (t->totals->last_wrong != t->seed || t->is_told)
		printf("FORECAST_SEED=%" PRIu64
		       ": moment %u, %s (member %d, r%d, target %d): member "
		       "%d, r%d: %s %d, and it is on %d\n",
		       t->seed, t->moment, kinds[future->kind], (int8_t)future->member + 1,
		       (int8_t)future->role + 1, (int8_t)future->target + 1, h + 1, r + 1, what,
		       (int8_t)said + 1, (int8_t)up_on(t->world, r) + 1);
	t->totals->last_wrong = t->seed;
}

/* The role has no other node. Or its leader is down, which is judged by itself. */
static bool is_configured_outage(const struct world *world, uint8_t r, uint8_t failed)
{
	const struct plan_role *role = &world->plan.roles[r];
	return (role->node_count == 1 && role->nodes[0] == failed) ||
	       (role->with != 0 && up_on(world, (uint8_t)__builtin_ctzll(role->with)) == NO_MEMBER);
}

static void compare_status(struct trial *t, const struct future *future, uint8_t h,
                           const struct prediction *said)
{
	bool is_healthy = true;
	for (uint8_t r = 0; r < t->world->plan.role_count; r++) {
		const struct forecast_role *role = &said->forecast.roles[r];
		is_healthy &=
		    said->exposures[r].fatal == 0 && (!role->is_wanted || role->owner != NO_MEMBER);
	}
	t->totals->healthy += is_healthy;
	for (uint8_t r = 0; r < t->world->plan.role_count; r++) {
		const struct forecast_role *role = &said->forecast.roles[r];
		const uint8_t next = said->exposures[r].next, node = up_on(t->world, r);
		if (role->owner == future->member && next != NO_MEMBER && next != node)
			report(t, future, h, r, "status named", next);
		if (node != NO_MEMBER || role->owner == NO_MEMBER || !role->is_wanted)
			continue;
		t->totals->outages++;
		if ((said->exposures[r].fatal & member_bit(future->member)) == 0 &&
		    !is_configured_outage(t->world, r, future->member))
			report(t, future, h, r, "status saw no risk on", role->owner);
	}
}

/* A node that is off cannot be told from one that shares only a passive witness with the others. */
static bool has_reason_to_doubt(const struct trial *t, const struct forecast_role *role)
{
	const struct plan *plan = &t->world->plan;
	return t->has_cuts || role->deaf == NO_MEMBER ||
	       (plan->members[plan->member_count - 1].is_passive &&
	        !has_daemon(t->world, role->unheard));
}

static void compare(struct trial *t, const struct future *future, uint8_t h,
                    const struct prediction *said)
{
	t->totals->comparisons++;
	for (uint8_t r = 0; r < t->world->plan.role_count; r++) {
		const struct forecast_role *role = &said->forecast.roles[r];
		const uint8_t node = up_on(t->world, r);
		t->totals->roles++;
		t->totals->uncertain += role->is_uncertain;
		if (role->is_uncertain && !has_reason_to_doubt(t, role))
			report(t, future, h, r, "every link works, but it doubts", role->deaf);
		if (!role->is_uncertain && role->next != node)
			report(t, future, h, r, "the forecast named", role->next);
	}
	if (future->kind == FUTURE_FAILURE)
		compare_status(t, future, h, said);
}

static void live_future(struct trial *t, const struct future *future)
{
	static struct prediction statements[MEMBERS_MAX];
	if (t->is_told)
		printf("--- moment %u, future %d: member %d, r%d, target %d\n", t->moment,
		       future->kind, (int8_t)future->member + 1, (int8_t)future->role + 1,
		       (int8_t)future->target + 1);
	for (uint8_t h = 0; h < t->world->plan.member_count; h++)
		ask(t->world, h, future, &statements[h]);
	happen(t, future);
	t->totals->futures++;
	for (uint8_t h = 0; h < t->world->plan.member_count; h++)
		if (statements[h].is_made)
			compare(t, future, h, &statements[h]);
}

/* A command that waits for its answer or its majority may take effect at any time. */
static bool has_open_command(const struct world *world)
{
	bool is_open = false;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		for (uint8_t r = 0; has_daemon(world, h) && r < world->plan.role_count; r++)
			is_open |= world->hosts[h].member->request_count > 0 ||
			           world->hosts[h].member->roles[r].operation.active;
	return is_open;
}

/* These waits end by themselves, but only after many leases: that of a node that has booted for the
 * first results of its probes, and the back-off of a family that has to move again. */
static bool has_long_wait(const struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		for (uint8_t r = 0; has_daemon(world, h) && r < world->plan.role_count; r++) {
			const struct role *role = &world->hosts[h].member->roles[r];
			if ((role->obstacle == OBSTACLE_BOOT &&
			     role->ranking.awaited_since.ns != INSTANT_NEVER.ns) ||
			    (role->phase == PHASE_UP &&
			     role->influence.since.ns != INSTANT_NEVER.ns))
				return true;
		}
	return false;
}

/* Without any event, as a back-off ends for example. No forecast is about that. */
static bool changes_by_itself(struct trial *t)
{
	const uint64_t before = digest(t->world);
	t->world->story.sink = NULL;
	(void)settle(t, longest_wait(t->world));
	return digest(t->world) != before || has_long_wait(t->world);
}

/* In a copy of the world. `future` NULL: returns whether the world is steady. */
static bool in_copy(struct trial *t, const struct future *future)
{
	int status = 0;
	(void)fflush(stdout);
	const pid_t child = fork();
	ck_assert_int_ge(child, 0);
	if (child == 0) {
		const bool changes = future == NULL && changes_by_itself(t);
		if (future != NULL)
			live_future(t, future);
		(void)fflush(stdout);
		_exit(changes ? 2 : 0);
	}
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_msg(WIFEXITED(status) && (WEXITSTATUS(status) == 0 || WEXITSTATUS(status) == 2),
	              "FORECAST_SEED=%" PRIu64 ": the copy ended with status %d", t->seed, status);
	return WEXITSTATUS(status) == 0;
}

static void try_futures(struct trial *t)
{
	const struct world *world = t->world;
	struct rng *rng = &t->run.rng;
	const uint8_t r = (uint8_t)rng_below(rng, world->plan.role_count), owner = up_on(world, r);
	const struct plan_role *role = &world->plan.roles[r];
	const uint8_t node = role->nodes[rng_below(rng, role->node_count)];
	const uint8_t target = node != owner && rng_chance(rng, 600) ? node : NO_MEMBER;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (has_daemon(world, h) || world->plan.members[h].is_passive)
			(void)in_copy(t, &(struct future){FUTURE_FAILURE, h, NO_MEMBER, NO_MEMBER});
	if (owner == NO_MEMBER)
		return;
	(void)in_copy(t, &(struct future){FUTURE_MOVE, NO_MEMBER, r, target});
	if (!world->hosts[owner].member->disk_fails) /* it would refuse the pause */
		(void)in_copy(t, &(struct future){FUTURE_DRAIN, owner, NO_MEMBER, target});
}

static void try_world(struct trial *t)
{
	struct plan plan;
	t->run = (struct run){.rng = {t->seed}, .lease = TIMING.lease.ns};
	t->has_cuts = false;
	draw(&t->run, &plan, t->seed);
	if (t->is_told)
		print_plan(&plan);
	world_reset(t->world, &plan);
	for (t->moment = 0; t->moment < MOMENTS; t->moment++) {
		const int64_t extra = rng_between(&t->run.rng, 0, TIMING.lease.ns);
		t->totals->moments++;
		/* A passive witness in reserve is read once a second, at any lease. */
		if (plan.members[plan.member_count - 1].is_passive)
			advance(t, 1000 * MS);
		for (unsigned i = 0; i < STEADY_TRIES / 4 && has_open_command(t->world); i++)
			advance(t, TIMING.heartbeat.ns);
		if (settle(t, 2 * TIMING.lease.ns + extra) && !has_open_command(t->world) &&
		    in_copy(t, NULL))
			try_futures(t);
		else
			t->totals->restless++;
		damage(t);
	}
}

static uint64_t from_environment(const char *name, uint64_t otherwise)
{
	const char *text = getenv(name);
	return text == NULL ? otherwise : strtoull(text, NULL, 10);
}

START_TEST(forecasts_come_true)
{
	const uint64_t futures = from_environment("FORECAST_FUTURES", FUTURES);
	const uint64_t only = from_environment("FORECAST_SEED", 0);
	struct totals *totals =
	    mmap(NULL, sizeof *totals, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	ck_assert_ptr_ne(totals, MAP_FAILED);
	struct trial t = {.world = world_open(), .totals = totals, .is_told = only != 0};
	for (size_t i = 0; !t.is_told && i < sizeof RARE_SEEDS / sizeof RARE_SEEDS[0]; i++) {
		t.seed = RARE_SEEDS[i];
		try_world(&t);
	}
	t.seed = t.is_told ? only : from_environment("FORECAST_FIRST", 1);
	t.world->story.sink = t.is_told ? print_line : NULL;
	t.world->story.threshold = LEVEL_INFO;
	do {
		try_world(&t);
		t.seed++;
	} while (!t.is_told && totals->futures < futures);
	world_close(t.world);
	printf("%u futures, %u comparisons (%u healthy), %u roles (%u uncertain, %u "
	       "outages), "
	       "%u of %u moments restless, %u wrong\n",
	       totals->futures, totals->comparisons, totals->healthy, totals->roles,
	       totals->uncertain, totals->outages, totals->restless, totals->moments,
	       totals->wrong);
	(void)fflush(stdout);
	ck_assert_uint_eq(totals->wrong, 0);
	if (t.is_told)
		return;
	/* A forecast that never commits itself would pass, too. */
	ck_assert_uint_lt(totals->uncertain, totals->roles / 4);
	ck_assert_uint_gt(totals->healthy, totals->comparisons / 10);
	ck_assert_uint_lt(totals->restless, totals->moments / 4);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {forecasts_come_true};
	return suite_run(&(struct suite){.name = "forecast", .seconds = 3600}, tests);
}

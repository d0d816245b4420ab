/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Programs and their commands. Times are drawn on the host's own clock, because their limits are
 * kept on that clock.
 */
#include "tests/simulated/world/programs.h"

#include "tests/simulated/world/world.h"

/* The last act of a start, which needs the lease, is tried this often. */
enum { ASK_AGAIN_NS = 5000000 };

static bool is_scripted(const struct world *world, uint8_t h, uint8_t role)
{
	if (role == WORLD_ROLES_MAX)
		return world->plan.script_max > 0;
	return world->hosts[h].behaviour[role].script_time >= 0 ||
	       (world->plan.script_max > 0 &&
	        (!world->plan.resets || world->plan.roles[role].release.ns > 0));
}

static bool is_script(const struct world *world, uint8_t h, const struct program *program)
{
	return program->is.kind >= KIND_SCRIPT || is_scripted(world, h, program->role);
}

bool programs_have_script(const struct world *world, uint8_t h, uint8_t role)
{
	const struct host *host = &world->hosts[h];
	for (uint64_t left = host->presence[role].programs; left != 0; left &= left - 1)
		if (is_script(world, h, &host->programs[__builtin_ctzll(left)]))
			return true;
	return false;
}

void programs_sum_up(struct world *world, uint8_t h, uint8_t role)
{
	if (role == WORLD_ROLES_MAX)
		return;
	struct role_presence *presence = &world->hosts[h].presence[role];
	presence->state = RUN_DOWN;
	presence->programs = 0;
	for (uint8_t p = 0; p < PROGRAMS_MAX; p++) {
		const struct program *program = &world->hosts[h].programs[p];
		if (program->state == RUN_DOWN || program->record.state == RUN_DOWN ||
		    program->role != role || program->is_by_hand)
			continue;
		presence->programs |= bit_of(p);
		presence->epoch = program->record.epoch;
		if (program->state == RUN_STOPPING)
			presence->ends_at = program->ends_at;
		if (presence->state == RUN_DOWN || presence->state == RUN_UP ||
		    program->state == RUN_STOPPING)
			presence->state = program->state;
	}
	world->up[role] &= (uint16_t)~bit_of(h);
	world->up[role] |= (uint16_t)((presence->state != RUN_DOWN) << h);
}

static int64_t drawn(struct world *world, uint8_t h, int64_t fixed, int64_t most)
{
	int64_t local = fixed;
	if (fixed < 0)
		local = world->plan.edgy ? rng_edgy(&world->rng, most)
		                         : rng_between(&world->rng, 0, most);
	return clock_true_span(&world->hosts[h].clock, (struct span){local});
}

static int64_t draw_time(struct world *world, uint8_t h, const struct program *program,
                         enum operation_kind kind, struct span limit)
{
	const struct behaviour *behaviour = &world->hosts[h].behaviour[program->role];
	if (kind == OPERATION_START)
		return drawn(world, h, behaviour->start_time, world->plan.start_max);
	if (program->state == RUN_DOWN)
		return 0;
	if (is_script(world, h, program))
		return drawn(world, h, behaviour->script_time, world->plan.script_max);
	if (kind == OPERATION_STOP)
		return drawn(world, h, behaviour->stop_time, world->plan.stop_max);
	/* Without a guard half of the limit is for noticing: timers, pauses and restarts. */
	const bool is_guarded = world->hosts[h].layers.guard == GUARD_RUNNING;
	return drawn(world, h, behaviour->forced_time, is_guarded ? limit.ns : limit.ns / 2);
}

static struct outcome outcome_of(struct world *world, uint8_t h, uint8_t p,
                                 enum operation_kind kind, struct span limit)
{
	if (world->observer != NULL)
		return world->observer->outcome(world, h, p, kind);
	return (struct outcome){draw_time(world, h, &world->hosts[h].programs[p], kind, limit),
	                        false};
}

static void begin(struct world *world, uint8_t h, uint8_t p, enum operation_kind kind,
                  struct outcome outcome)
{
	struct program *program = &world->hosts[h].programs[p];
	program->operation = kind;
	program->ends_at = world->now + outcome.time;
	program->fails = outcome.fails;
	world_plan(world, outcome.time,
	           &(struct happening){.kind = kind == OPERATION_START ? HAPPEN_UP : HAPPEN_DOWN,
	                               .host = h,
	                               .role = p,
	                               .life = world->hosts[h].life,
	                               .serial = ++program->serial});
	programs_sum_up(world, h, program->role);
}

void program_start(struct world *world, uint8_t h, uint8_t p)
{
	struct program *program = &world->hosts[h].programs[p];
	program->state = RUN_STARTING;
	program->is_by_hand = program->is_broken = program->by_guard = false;
	begin(world, h, p, OPERATION_START,
	      outcome_of(world, h, p, OPERATION_START, (struct span){0}));
}

bool program_start_ends(struct world *world, uint8_t h, const struct happening *item)
{
	struct host *host = &world->hosts[h];
	struct program *program = &host->programs[item->role];
	const bool is_plain = world->observer == NULL;
	if (program->serial != item->serial)
		return false;
	program->is_broken = is_plain ? host->behaviour[program->role].broken : program->fails;
	if (is_plain && !program->is_broken &&
	    (driver_holds_start(world, h, program->role) ||
	     !host_may_act(world, h, program->role))) {
		world_plan(world, ASK_AGAIN_NS, item);
		return false;
	}
	program->operation = OPERATION_NONE;
	if (!program->is_broken)
		program->state = RUN_UP;
	programs_sum_up(world, h, program->role);
	if (is_plain && (program->is_broken || host->presence[program->role].state == RUN_UP))
		story_tell(world, h, program->is_broken ? "(%s does not start)" : "(%s is up)",
		           story_role(world, program->role));
	return true;
}

void program_stop(struct world *world, uint8_t h, uint8_t p, enum operation_kind kind,
                  struct span limit)
{
	struct program *program = &world->hosts[h].programs[p];
	const struct outcome outcome = outcome_of(world, h, p, kind, limit);
	const bool is_under_way = program->operation >= OPERATION_STOP && !program->fails;
	program->is_killed |= kind == OPERATION_KILL && !is_script(world, h, program);
	if (is_under_way && (program->ends_at <= world->now + outcome.time ||
	                     (outcome.fails && program->is_killed)))
		return;
	if (program->state != RUN_DOWN)
		program->state = RUN_STOPPING;
	begin(world, h, p, kind, outcome);
}

bool program_stop_ends(struct world *world, uint8_t h, const struct happening *item)
{
	struct host *host = &world->hosts[h];
	struct program *program = &host->programs[item->role];
	if (program->serial != item->serial)
		return false;
	program->operation = OPERATION_NONE;
	program->is_killed = false;
	if (program->fails || program->state == RUN_DOWN)
		return true;
	program->state = RUN_DOWN;
	programs_sum_up(world, h, program->role);
	if (world->observer == NULL && host->presence[program->role].state == RUN_DOWN) {
		host->presence[program->role].is_ended = program->by_guard;
		host->has_ended |= program->by_guard;
		story_tell(world, h, "(%s is down)", story_role(world, program->role));
	}
	return true;
}

void programs_strike(struct world *world, uint8_t h, uint8_t role)
{
	struct host *host = &world->hosts[h];
	bool is_told = false;
	for (uint8_t p = 0; p < PROGRAMS_MAX; p++) {
		const struct program *program = &host->programs[p];
		if (!bits_have(host->presence[role].programs, p) || program->by_guard ||
		    is_script(world, h, program))
			continue;
		host->presence[role].is_struck_early =
		    host->is_unkept && host->state == HOST_FROZEN;
		if (!is_told)
			story_tell(world, h, "(the guard kills %s)", story_role(world, role));
		is_told = true;
		engine_take(world, h,
		            &(struct stimulus){.kind = STIMULUS_GUARD,
		                               .program = p,
		                               .input.limit = host->layers.roles[role].limit});
	}
}

static void stall(struct world *world, uint8_t h, struct program *program)
{
	program->serial++;
	program->ends_at = INT64_MAX;
	programs_sum_up(world, h, program->role);
}

void programs_lose_guard(struct world *world, uint8_t h, uint8_t role)
{
	struct host *host = &world->hosts[h];
	for (uint64_t left = host->presence[role].programs; left != 0; left &= left - 1) {
		struct program *program = &host->programs[__builtin_ctzll(left)];
		program->by_guard = false;
		if (program->state == RUN_STOPPING && !program->is_killed &&
		    host->state != HOST_CLEANING && host->state != HOST_RUNNING)
			stall(world, h, program);
	}
}

void programs_go_on(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	for (uint8_t p = 0; p < PROGRAMS_MAX; p++) {
		const struct program *program = &host->programs[p];
		if (program->operation < OPERATION_STOP || program->ends_at != INT64_MAX)
			continue;
		const struct layer_role *layer = &host->layers.roles[program->role];
		const bool is_over =
		    instant_reached(clock_show(&host->clock, world->now), layer->lease_end);
		program_stop(world, h, p, is_over ? OPERATION_KILL : OPERATION_STOP, layer->limit);
	}
}

void programs_lose_worker(struct world *world, uint8_t h, bool power)
{
	for (uint8_t p = 0; p < PROGRAMS_MAX; p++) {
		struct program *program = &world->hosts[h].programs[p];
		const bool ran = program->state != RUN_DOWN;
		if (power) {
			*program =
			    (struct program){.role = program->role, .serial = program->serial + 1};
			if (ran)
				programs_sum_up(world, h, program->role);
		} else if (program->operation != OPERATION_NONE && !program->is_killed) {
			program->operation = OPERATION_NONE;
			stall(world, h, program);
		}
	}
}

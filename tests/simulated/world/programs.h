/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The operating system of one host: which programs really run, the commands that start and stop
 * them, and their run records. It outlives the worker, and knows neither order nor votes.
 */
#pragma once

#include "tests/simulated/world/agenda.h"
#include "tests/simulated/world/catalog.h"

enum run_state { RUN_DOWN, RUN_STARTING, RUN_UP, RUN_STOPPING };

enum operation_kind {
	OPERATION_NONE,
	OPERATION_START,
	OPERATION_STOP,
	OPERATION_KILL,
	OPERATION_MONITOR,
	OPERATION_BEFORE_START,
	OPERATION_AFTER_STOP,
};

struct outcome {
	int64_t time; /* true nanoseconds */
	bool fails;
};

struct run_record {
	enum run_state state; /* RUN_DOWN: there is no record. */
	uint64_t epoch;
	bool is_shared, is_optional;
	uint64_t needs, restarts_with; /* names */
};

struct program {
	enum run_state state;
	bool is_broken;  /* It has crashed or failed to start, and parts of it may still run. */
	bool is_by_hand; /* Somebody else has started it, so it counts for no role. */
	/* The last operation had these two, and so has the record. What runs everywhere has the
	 * role WORLD_ROLES_MAX. */
	struct resource_keys is;
	uint8_t role;
	struct run_record record;

	enum operation_kind operation; /* under way */
	uint32_t serial;               /* of the operation; earlier ones were called off */
	int64_t ends_at;               /* INT64_MAX: whoever ran the stop is gone. */
	bool fails;
	bool is_killed; /* It dies, whatever becomes of the process that killed it. */
	bool by_guard;  /* The guard kills it, or has killed it. */
};

/* The programs that are recorded for one role, taken together. */
struct role_presence {
	enum run_state state; /* RUN_UP: all that run are up. */
	uint64_t programs;    /* those that are not down */
	uint64_t epoch;
	int64_t ends_at; /* of the last stop, as in struct program */
	unsigned starts; /* so far */
	bool is_ended;   /* by the guard, and the daemon has not said that it knows */
	/* The guard struck while the worker stood still in a step that had prolonged the lease. */
	bool is_struck_early;
};

/* How the programs of one role behave, unless the world has an observer. A time of -1 is drawn. */
struct behaviour {
	bool broken; /* Starts fail. */
	int64_t start_time, stop_time, forced_time;
	/* Only the stop command ends the programs, and takes this long. -1: a kill ends them. */
	int64_t script_time;
};

/* Whether the role has something on the host that no kill ends. */
bool programs_have_script(const struct world *world, uint8_t host, uint8_t role);
/* Recomputes the presence of the role after a run record has changed. */
void programs_sum_up(struct world *world, uint8_t host, uint8_t role);

/* These begin an operation, which HAPPEN_UP or HAPPEN_DOWN ends. A stop or kill replaces one that
 * is under way only if it does better. `limit` is the time that a kill has. */
void program_start(struct world *world, uint8_t host, uint8_t program);
void program_stop(struct world *world, uint8_t host, uint8_t program, enum operation_kind kind,
                  struct span limit);
/* These take the two happenings, and return whether the operation has ended. */
bool program_start_ends(struct world *world, uint8_t host, const struct happening *item);
bool program_stop_ends(struct world *world, uint8_t host, const struct happening *item);

/* The guard kills what is recorded for the role, whatever the worker does. */
void programs_strike(struct world *world, uint8_t host, uint8_t role);
/* The guard does not run any more. Unless the worker does, the stops of the role stall. */
void programs_lose_guard(struct world *world, uint8_t host, uint8_t role);
/* The worker has stood still, and now goes on with the stops that have stalled. */
void programs_go_on(struct world *world, uint8_t host);
/* The worker is gone with its commands. Without power nothing runs or is recorded any more. */
void programs_lose_worker(struct world *world, uint8_t host, bool power);

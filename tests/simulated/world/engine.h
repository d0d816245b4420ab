/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The shell around the real reconciler of a simulated worker. It turns the actions of
 * reconcile_step into operations on programs.h, and their results into inputs. It decides nothing.
 */
#pragma once

#include "proto/resource/reconcile.h"
#include "tests/simulated/world/programs.h"

enum { ENGINE_INSTANCES_MAX = 3 * PROGRAMS_MAX, ENGINE_NEWS_MAX = 6 * WORLD_ROLES_MAX };

/* What a new worker begins with. The arrays are borrowed, and have an item for each role. */
struct opening {
	uint8_t role_count;
	const struct role_list *lists;
	const uint64_t *epochs; /* of the roles that it adopts; 0 for the others */
	uint64_t enabled;
	bool is_drained;
};

enum stimulus_kind {
	STIMULUS_OPEN,  /* opening. Nothing starts or stops before the next STIMULUS_INPUT. */
	STIMULUS_CLOSE, /* The worker is gone. */
	STIMULUS_POWER_OFF,
	STIMULUS_FORGET,        /* The hand-over record is lost. */
	STIMULUS_INPUT,         /* input, epoch of a release, name of a restart or a maintenance */
	STIMULUS_GUARD,         /* program, input.limit: the guard kills it. */
	STIMULUS_BREAK,         /* program: it crashes, or is stopped by hand. */
	STIMULUS_START_BY_HAND, /* program */
};

/* Everything that reaches the resources of a host from outside. */
struct stimulus {
	enum stimulus_kind kind;
	uint8_t program;
	uint8_t name; /* NO_NAME: the whole role */
	uint64_t epoch;
	struct reconcile_input input; /* without its instances */
	struct opening opening;
};

/* A test that chooses how commands end, and watches the resources. No function may be NULL. */
struct observer {
	/* `subject` is a program, or the role of a hook. */
	struct outcome (*outcome)(struct world *world, uint8_t host, uint8_t subject,
	                          enum operation_kind kind);
	bool (*may_act)(struct world *world, uint8_t host, uint8_t role);
	/* These three are called before the thing takes effect. `section` may be NULL. */
	void (*stimulus)(struct world *world, uint8_t host, const struct stimulus *stimulus);
	void (*action)(struct world *world, uint8_t host, const struct reconcile_action *action,
	               const struct resource_keys *section);
	void (*report)(struct world *world, uint8_t host, uint8_t subject, enum input_kind kind);
	bool has_no_member; /* The test itself gives the orders. */
};

/* The as.number of a HAPPEN_ENGINE. */
enum engine_wake { WAKE_TIMER, WAKE_NEWS, WAKE_STATUS, WAKE_MONITOR, WAKE_HOOK };

struct engine_news {
	enum event_kind kind;
	uint8_t role;
	uint64_t epoch;
};

struct engine_role {
	uint64_t epoch; /* of the member's last order */
	struct listing listings[ENTRIES_MAX];
	uint32_t hook_serial;
	enum input_kind hook_result; /* INPUT_TIME: no hook runs. */
};

struct engine_instance {
	struct resource_keys is;
	bool is_monitored; /* A monitor is about to answer. */
};

/* After the end of a worker, what it leaves here serves as its hand-over record. */
struct engine {
	struct instances table;
	bool is_open, has_history, has_monitors, has_everywhere;
	int64_t wake_at;                    /* INT64_MAX: no timer is set. */
	uint16_t instance_of[PROGRAMS_MAX]; /* gets the program's reports; or NO_INSTANCE */
	uint64_t stopping;                  /* the programs whose stop is awaited */
	uint64_t failed; /* the programs whose failure has been reported, by any worker */
	uint16_t news_count;

	/* Only the beginning of each array is in use. */
	struct engine_news news[ENGINE_NEWS_MAX]; /* waits for the member */
	struct role_list lists[WORLD_ROLES_MAX];
	struct engine_role of_role[WORLD_ROLES_MAX];
	struct engine_instance of_instance[ENGINE_INSTANCES_MAX];
	struct local_role roles[WORLD_ROLES_MAX + 1];
	struct instance instances[ENGINE_INSTANCES_MAX];
	struct reconcile_actions actions;
	struct reconcile_action items[8 * (ENGINE_INSTANCES_MAX + WORLD_ROLES_MAX + 1)];
};

void engine_reset(struct engine *engine);
/* Never steps the member, so it may be called for an effect. News waits for engine_tell. */
void engine_take(struct world *world, uint8_t host, const struct stimulus *stimulus);
/* The worker handles HAPPEN_UP, HAPPEN_DOWN or HAPPEN_ENGINE, and tells its member the news. */
void engine_handle(struct world *world, uint8_t host, const struct happening *item);
/* The worker notices now which programs of the role have died. */
void engine_look(struct world *world, uint8_t host, uint8_t role);
/* Steps the member with the news that waits, for as long as the worker runs. */
void engine_tell(struct world *world, uint8_t host);

/* --- between engine.c and engine_open.c */

void engine_open(struct world *world, uint8_t host, const struct opening *opening);
/* Gives the reconciler an input with `more_follows`. */
void engine_feed(struct world *world, uint8_t host, struct reconcile_input input);
/* Writes the run record of the instance's program as the worker's file describes it. */
void engine_record(struct world *world, uint8_t host, uint16_t instance, enum run_state state);
/* Has the program's kind find out whether the program works: at once, or by its status command. */
void engine_ask_status(struct world *world, uint8_t host, uint8_t program, bool at_once);

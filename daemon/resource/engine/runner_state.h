/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The runner's state, private to this folder. runner.c turns requests into inputs of the
 * reconciler, actions.c executes the reconciler's actions, news.c reports to the worker, journal.c
 * writes the log and the journal, and describe.c answers queries.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/resource/engine/history.h"
#include "daemon/resource/engine/hook.h"
#include "daemon/resource/engine/oversight.h"
#include "daemon/resource/engine/runner.h"

enum { WHY_BYTES = DETAIL_BYTES + NAME_BYTES + 16 };

/* The callbacks that can be pending for a role, in the order in which they run. */
enum news {
	NEWS_MAINTENANCE,
	NEWS_ANSWERED,
	NEWS_PROVEN,
	NEWS_FITNESS,
	NEWS_PENALTY,
	NEWS_DROPPED,
	NEWS_STARTED,
	NEWS_RESTARTED,
	NEWS_FAILED,
	NEWS_STOP_FAILED,
	NEWS_RELEASED,
};

/* Whether a role serves its clients, as last recorded in the journal. */
enum service { SERVICE_STARTING, SERVICE_ADOPTED, SERVICE_UP, SERVICE_INTERRUPTED };

/* The runner's state for one role, in addition to the reconciler's struct local_role. */
struct runner_role {
	struct runner *runner;
	struct hook *hook;             /* owned; NULL if the role has no hook */
	struct resource_reason reason; /* the reason for the last start or release */
	uint64_t release_epoch;
	bool was_forced; /* a release was forced since the role last started */
	/* the time until which runner_expect has prepared the role */
	struct instant expected_until;

	unsigned news;           /* one bit for each pending callback (enum news) */
	enum verdict verdict;    /* the verdict that NEWS_ANSWERED will report */
	char failure[WHY_BYTES]; /* the reason that NEWS_FAILED will report */
	/* the error that NEWS_RESTARTED will report; "" for success */
	char restart_problem[WHY_BYTES];
	/* Why a resource that runs everywhere makes this node unfit for the role; "" if none
	 * does. */
	char everywhere_problem[DETAIL_BYTES];
	struct instant proven_at; /* the time of proof that was last reported to the worker */
	slot_set stopped;         /* the stopped slots that were last reported to the worker */

	enum service service;
	/* when the outage began; valid in SERVICE_INTERRUPTED and SERVICE_ADOPTED */
	struct instant interrupted_at;
};

struct runner {
	struct table table;
	struct histories histories;
	/* The resource of each instance; owned. NULL if the instance can neither run here nor be a
	 * stray. */
	struct resource *resources[INSTANCES_MAX];
	struct resource_context context;
	struct runner_callbacks hooks;
	struct stray_monitors monitors;
	struct role_demand demand;
	struct user self;
	struct teardowns teardowns;
	struct pending_hooks
	    *pending_hooks;          /* the pending hooks; owned; NULL if no role has a hook */
	struct oversight *oversight; /* owned; NULL if no resource has a footprint */
	struct network_listener *listener; /* owned */
	struct stale_flows *flows;         /* owned */
	struct timer *alarm;               /* owned */
	uv_idle_t idle;
	/* An input was recorded, and the reconciler has not been stepped since. */
	bool is_step_due;
	bool is_busy;  /* Actions are being executed further up the stack. */
	bool has_more; /* The callbacks of later roles are about to run. */
	void (*closed)(void *context);
	void *closed_context;
	/* indexed like the table's roles, with the node's pseudo-role last */
	struct runner_role roles[];
};

static inline const struct instance *instance_at(const struct runner *runner, uint16_t index)
{
	return &runner->table.instances.all[index];
}

static inline const struct local_role *role_at(const struct runner *runner, uint8_t role)
{
	return &runner->table.instances.roles[role];
}

static inline bool role_is_active(const struct runner *runner, uint8_t role)
{
	return roles_have(runner->table.instances.active, role);
}

static inline bool role_is_releasing(const struct runner *runner, uint8_t role)
{
	return role_at(runner, role)->phase >= LOCAL_STOPPING;
}

/* Returns the configured roles that are starting or up on this node, one bit for each. */
static inline uint64_t runner_roles_served(const struct runner *runner)
{
	uint64_t roles = 0;
	for (uint8_t r = 0; r < runner->context.config->setup.role_count; r++)
		if (role_at(runner, r)->phase == LOCAL_STARTING ||
		    role_at(runner, r)->phase == LOCAL_UP)
			roles |= UINT64_C(1) << r;
	return roles & runner->table.listed;
}

/* --- actions.c */

extern const struct resource_listener runner_listener;
/* Steps the reconciler and executes its actions. The resource kinds may report results before this
 * function returns. */
void runner_step(struct runner *runner, struct reconcile_input input);
/* Records the input now, and leaves the step to the next iteration of the event loop. */
void runner_step_soon(struct runner *runner, struct reconcile_input input);
/* Gives the resource the name and the epoch of the role that it runs for. */
void runner_assign(const struct runner *runner, struct resource *resource, uint8_t role);
enum code runner_open_hook(struct runner *runner, uint8_t role, struct error *error);

/* --- news.c */

/* Schedules the callback `news` for each role in `roles`; it is called from the event loop. */
void news_add(struct runner *runner, uint64_t roles, enum news news);
/* Schedules the role's callbacks that the table's state calls for. Must be called after each change
 * of the table. */
void news_update(struct runner *runner, uint8_t role);

/* --- journal.c */

/* Logs a reconciler action. Must be called before the action is executed. */
void journal_action(struct runner *runner, const struct reconcile_action *action);
/* Records in the journal when an outage of the role begins, and when an outage ends without a
 * change of owner. */
void journal_track_outage(struct runner *runner, uint8_t role);
void journal_probe_failed(struct resource *resource, unsigned fall);
void journal_stop_failed(const struct runner *runner, const struct resource *resource);
/* Logs that an optional resource has become unable to run on this host, or able again. */
void journal_fitness(const struct runner *runner, const struct resource *resource);

/* --- describe.c */

/* Returns the role's name (borrowed), or "everywhere" for the node's pseudo-role. */
const char *role_name(const struct runner *runner, uint8_t role);
/* Returns whether the resource is not running, although it counts as up until its grace period or
 * its maintenance ends. */
bool instance_is_left_alone(const struct runner *runner, uint16_t index);
/* Returns whether the instance is up, is meant to stay up, and is not left alone after a
 * failure. */
bool instance_serves(const struct runner *runner, uint16_t index);

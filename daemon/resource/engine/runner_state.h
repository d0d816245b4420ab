/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The memory of the runner, which only the files of this folder see. runner.c turns requests into
 * inputs of the reconciler, actions.c executes its actions, news.c tells the worker, journal.c
 * tells people, and describe.c answers questions.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/resource/engine/history.h"
#include "daemon/resource/engine/hook.h"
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

/* Whether a role serves its clients, as the journal last had it. */
enum service { SERVICE_STARTING, SERVICE_ADOPTED, SERVICE_UP, SERVICE_INTERRUPTED };

/* What the runner keeps beside the reconciler's struct local_role. */
struct runner_role {
	struct runner *runner;
	struct hook *hook;        /* owned; NULL: the role has none */
	struct occasion occasion; /* of the last start or release */
	uint64_t release_epoch;
	struct instant expected_until; /* set by runner_expect */

	unsigned news;                   /* has a bit for each pending enum news */
	enum verdict verdict;            /* for NEWS_ANSWERED */
	char failure[WHY_BYTES];         /* for NEWS_FAILED */
	char restart_problem[WHY_BYTES]; /* for NEWS_RESTARTED; "": there is none */
	/* A resource that runs everywhere makes the node unfit for this reason; "": none does. */
	char everywhere_problem[DETAIL_BYTES];
	struct instant proven_at; /* as the worker was last told */
	slot_set stopped;         /* as the worker was last told */

	enum service service;
	struct instant interrupted_at; /* while SERVICE_INTERRUPTED or SERVICE_ADOPTED */
};

struct runner {
	struct table table;
	struct histories histories;
	/* By instance, and owned. NULL: the instance can neither run here nor be a stray. */
	struct resource *resources[INSTANCES_MAX];
	struct resource_site site;
	struct runner_callbacks hooks;
	struct stray_monitors monitors;
	struct role_demand demand;
	struct user self;
	struct teardowns teardowns;
	struct hook_debts *debts;          /* owned; NULL: no role has a hook */
	struct network_listener *listener; /* owned */
	struct stale_flows *flows;         /* owned */
	struct timer *alarm;               /* owned */
	uv_idle_t idle;
	bool is_step_due; /* An input was recorded, and the rules have not been applied since. */
	bool is_busy;     /* Actions are being executed further up the stack. */
	bool has_more;    /* The callbacks of later roles are about to run. */
	void (*closed)(void *context);
	void *closed_context;
	struct runner_role roles[]; /* as in the table, with the node last */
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

/* The roles of the file that are starting or up on this node, one bit for each. */
static inline uint64_t runner_roles_served(const struct runner *runner)
{
	uint64_t roles = 0;
	for (uint8_t r = 0; r < runner->site.config->setup.role_count; r++)
		if (role_at(runner, r)->phase == LOCAL_STARTING ||
		    role_at(runner, r)->phase == LOCAL_UP)
			roles |= UINT64_C(1) << r;
	return roles & runner->table.listed;
}

/* --- actions.c */

extern const struct resource_listener runner_listener;
/* Steps the reconciler and executes its actions. The kinds may answer from inside. */
void runner_step(struct runner *runner, struct reconcile_input input);
/* Records the input now, and leaves the step to the next turn of the loop. */
void runner_step_soon(struct runner *runner, struct reconcile_input input);
/* Gives the resource the name and the epoch of the role that it runs for. */
void runner_assign(const struct runner *runner, struct resource *resource, uint8_t role);
enum code runner_open_hook(struct runner *runner, uint8_t role, struct error *error);

/* --- news.c */

/* Has the callback called from the loop for each of these roles. */
void news_add(struct runner *runner, uint64_t roles, enum news news);
/* Finds the news that follow from the table. It is called after each change of the table. */
void news_update(struct runner *runner, uint8_t role);

/* --- journal.c */

/* Logs what the action means. It is called before the action is executed. */
void journal_action(struct runner *runner, const struct reconcile_action *action);
/* Records where an outage of the role begins, and where one ends without a new owner. */
void journal_track_outage(struct runner *runner, uint8_t role);
void journal_probe_failed(struct resource *resource, unsigned fall);
void journal_stop_failed(const struct runner *runner, const struct resource *resource);
/* Logs that a resource which some role can do without has become unfit, or fit again. */
void journal_fitness(const struct runner *runner, const struct resource *resource);

/* --- describe.c */

/* Gives "everywhere" for the node. The name is borrowed. */
const char *role_name(const struct runner *runner, uint8_t role);
/* Whether the resource does not run, although it counts as up until its grace period or its
 * maintenance ends. */
bool instance_is_left_alone(const struct runner *runner, uint16_t index);
/* Whether the instance is up, is to stay so, and is not left alone. */
bool instance_serves(const struct runner *runner, uint16_t index);

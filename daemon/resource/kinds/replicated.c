/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `replicated`: the resource is up while the local copy is the primary. Its verbs are queued
 * with the copy's other verbs in daemon/replica/. From before `promote` until a status shows that
 * the copy is not a primary, or the copy is silenced, the resource has the run record and the
 * ledger entry of a script. So a later worker, the guard and the cleanup treat it as a script whose
 * stop command is `demote`.
 */
#include <stdio.h>
#include <stdlib.h>

#include "daemon/replica/copies.h"
#include "daemon/replica/environment.h"
#include "daemon/replica/status.h"
#include "daemon/resource/kinds/script.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/tracking.h"

/* A server that crashes again this soon after a recovery counts as failed. */
enum { CRASH_LOOP_MS = 10000 };

enum primary_phase {
	PRIMARY_NOT,
	PRIMARY_AWAITED, /* `promote` has not begun */
	PRIMARY_PROMOTING,
	PRIMARY_UP,
	PRIMARY_RECOVERING, /* the server has restarted itself, and must be promoted again */
	PRIMARY_DEMOTING,
};

struct primary {
	struct copy *copy; /* borrowed; NULL if the role is retired and the copy does not run */
	struct copy_client client;
	enum primary_phase phase;
	bool has_failed;         /* a failure has already been reported */
	struct instant began_at; /* when the last start or recovery began */
	/* a crash before this time is a failure, without waiting for recovery */
	struct instant stable_at;
};

static void enter(struct primary *primary, enum primary_phase phase, enum copy_goal goal)
{
	primary->phase = phase;
	primary->has_failed = false;
	primary->client.resource->says[0] = '\0';
	if (primary->copy != NULL)
		(void)copy_aim(primary->copy, &primary->client, goal);
}

static void extend_start(struct resource *resource, struct span by)
{
	if (resource->start_extension.ns == by.ns)
		return;
	resource->start_extension = by;
	resource->listener->retimed(resource);
}

static void on_progressed(struct resource *resource, const char *text)
{
	const struct primary *primary = resource->kind;
	(void)snprintf(resource->says, DETAIL_BYTES, "%s%s",
	               primary->phase == PRIMARY_RECOVERING ? "the server has crashed: " : "",
	               text);
	extend_start(resource, instant_since(platform_now(), primary->began_at));
}

static void go_down(struct resource *resource)
{
	struct primary *primary = resource->kind;
	if (primary->phase > PRIMARY_AWAITED)
		tracking_remove(resource, "script");
	enter(primary, PRIMARY_NOT, GOAL_NONE);
	extend_start(resource, (struct span){0});
	resource->may_run = false;
	resource_report(resource, REPORT_DOWN);
}

static bool on_promoting(struct resource *resource)
{
	struct primary *primary = resource->kind;
	struct error error;
	if (primary->phase == PRIMARY_RECOVERING && resource_may_act(resource))
		return true;
	if (primary->phase == PRIMARY_RECOVERING) {
		enter(primary, PRIMARY_UP, GOAL_PRIMARY);
		return false;
	}
	const enum code code = script_task_record(resource, SCRIPT_BEGINS, &error);
	if (code == CODE_OK && resource_may_act(resource)) {
		enter(primary, PRIMARY_PROMOTING, GOAL_PROMOTE);
		return true;
	}
	tracking_remove(resource, "script");
	enter(primary, PRIMARY_NOT, GOAL_NONE);
	if (code == CODE_OK)
		resource_report(resource, REPORT_REFUSED);
	else
		resource_report_problem(resource, REPORT_FAILED, "%s", error.text);
	return false;
}

static void come_up(struct resource *resource)
{
	(void)script_task_record(resource, SCRIPT_IS_UP, NULL);
	enter(resource->kind, PRIMARY_UP, GOAL_PRIMARY);
	resource_report(resource, REPORT_UP);
}

static void hear_of_demotion(struct resource *resource, enum copy_verb verb, enum copy_state state,
                             const char *why)
{
	if (state != COPY_PRIMARY && state != COPY_UNRESPONSIVE) {
		go_down(resource);
		return;
	}
	if (verb != VERB_DEMOTE)
		return;
	(void)snprintf(resource->detail, DETAIL_BYTES, "%s", why);
	if (!resource->may_run)
		log_write(resource->context->log, LEVEL_ERROR,
		          "resource %s: may still run here: %s; trying again to demote the primary",
		          resource->config->name, why);
	resource->may_run = true;
	resource->listener->stop_failed(resource);
}

/* Returns whether the primary is recovering from a crash and is still waited for. PostgreSQL
 * restarts all its processes when one is killed; the resource stays up meanwhile, for at most
 * start_timeout. The member allows the new promotion by the same rules as any other. */
static bool awaits_recovery(struct resource *resource, enum copy_verb verb)
{
	struct primary *primary = resource->kind;
	const struct instant now = platform_now();
	const bool recovers = copy_is_recovering(primary->copy) && verb != VERB_PROMOTE;
	if (primary->phase == PRIMARY_UP && recovers && !primary->has_failed &&
	    instant_reached(now, primary->stable_at)) {
		log_write(
		    resource->context->log, LEVEL_WARNING,
		    "resource %s: the database server is recovering from a crash: waiting for it",
		    resource->config->name);
		primary->began_at = now;
		enter(primary, PRIMARY_RECOVERING, GOAL_PROMOTE);
		(void)snprintf(resource->says, DETAIL_BYTES,
		               "the database server is recovering from a crash");
	}
	if (primary->phase != PRIMARY_RECOVERING)
		return false;
	primary->stable_at = instant_plus(now, span_ms(CRASH_LOOP_MS));
	if (recovers &&
	    instant_since(now, primary->began_at).ns < times_of(resource->config, NULL).start.ns)
		return true;
	enter(primary, PRIMARY_UP, GOAL_PRIMARY);
	return false;
}

/* Handles a status of the copy. During maintenance a failure has no consequences, so the copy may
 * recover afterwards. */
static void on_heard(struct resource *resource, enum copy_verb verb, enum copy_state state,
                     const char *why)
{
	struct primary *primary = resource->kind;
	if (primary->phase == PRIMARY_AWAITED || awaits_recovery(resource, verb))
		return;
	if (primary->phase == PRIMARY_DEMOTING) {
		hear_of_demotion(resource, verb, state, why);
	} else if (state == COPY_PRIMARY && primary->phase == PRIMARY_PROMOTING) {
		come_up(resource);
	} else if (state == COPY_PRIMARY) {
		primary->has_failed = false;
		tracking_observe(resource, true);
	} else if (!primary->has_failed) {
		primary->has_failed = true;
		resource_report_problem(resource, REPORT_FAILED, "%s", why);
	}
}

static void replicated_start(struct resource *resource)
{
	struct primary *primary = resource->kind;
	if (primary->copy == NULL || !copy_aim(primary->copy, &primary->client, GOAL_PROMOTE)) {
		resource_report(resource, REPORT_REFUSED);
		return;
	}
	primary->began_at = platform_now();
	enter(primary, PRIMARY_AWAITED, GOAL_PROMOTE);
	(void)snprintf(resource->says, DETAIL_BYTES,
	               "this node's copy of the data is not ready to be promoted to primary");
}

/* Returns whether the copy may be a primary that must be demoted, even if it was promoted by hand.
 * Data that failoverd never seeded is left alone. */
static bool may_be_primary(struct primary *primary)
{
	if (primary->phase > PRIMARY_AWAITED || primary->copy == NULL)
		return primary->copy != NULL;
	const struct copy_status *status = copy_last_status(primary->copy);
	return status->state == COPY_PRIMARY && status->data != 0 &&
	       copy_aim(primary->copy, &primary->client, GOAL_DEMOTE);
}

static void replicated_stop(struct resource *resource)
{
	struct primary *primary = resource->kind;
	if (!may_be_primary(primary)) {
		go_down(resource);
		return;
	}
	if (primary->phase != PRIMARY_DEMOTING)
		(void)script_task_record(resource, SCRIPT_ENDS, NULL);
	enter(primary, PRIMARY_DEMOTING, GOAL_DEMOTE);
}

/* Hurries the demotion. Called for a forced release, and when an orderly stop has timed out. */
static void replicated_kill(struct resource *resource, struct span limit)
{
	const struct primary *primary = resource->kind;
	replicated_stop(resource);
	if (primary->phase == PRIMARY_DEMOTING)
		copy_hurry(primary->copy, limit);
}

static void replicated_clear(struct resource *resource)
{
	const struct primary *primary = resource->kind;
	if (!resource->may_run || copy_last_status(primary->copy)->state == COPY_PRIMARY)
		return;
	log_write(resource->context->log, LEVEL_WARNING,
	          "resource %s: now counts as down, because an operator ran `failoverd clear`",
	          resource->config->name);
	go_down(resource);
}

/* Forgets the failure, so that the next status reports it again if it persists. */
static void replicated_recheck(struct resource *resource)
{
	struct primary *primary = resource->kind;
	primary->has_failed = false;
}

static enum code replicated_adopt(struct resource *resource, enum found *found, struct error *error)
{
	struct primary *primary = resource->kind;
	struct run_record record;
	*found = FOUND_NOTHING;
	const enum code code = tracking_find(resource, "script", &record, error);
	if (code != CODE_OK)
		return code == CODE_NOT_FOUND ? CODE_OK : code;
	assert(primary->copy != NULL); /* copies_open has created a copy for this run record */
	*found = record.is_up ? FOUND_UP : FOUND_REMAINS;
	enter(primary, PRIMARY_UP, GOAL_PRIMARY);
	if (resource->recorded != NULL || !record.is_up)
		return CODE_OK;
	log_write(resource->context->log, LEVEL_INFO,
	          "resource %s: adopted from the previous daemon; last seen up",
	          resource->config->name);
	tracking_restore_failure(resource, &record);
	return script_task_record(resource, SCRIPT_IS_UP, error);
}

static enum code replicated_open(struct resource *resource, struct error *error)
{
	struct primary *primary = resource->kind = calloc(1, sizeof *primary);
	struct account account;
	if (primary == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	primary->copy = copies_lookup(resource->context->copies, resource->config->name);
	primary->client =
	    (struct copy_client){resource, on_promoting, on_heard, on_progressed, go_down};
	task_account(resource, &account);
	return CODE_OK;
}

static void replicated_close(struct resource *resource)
{
	enter(resource->kind, PRIMARY_NOT, GOAL_NONE);
	free(resource->kind);
}

/* --- Used without an event loop: by permits, and by the cleanup, which never has a lease. */

static void add_variables(struct task_environment *environment, const struct script_task *task)
{
	driver_add_variables(environment, task->resource->config, NULL, NULL);
}

/* Filters the driver's output lines, so that the last line kept of `status` is the state= line. */
static bool take(struct resource *resource, enum script_action which, const char *line)
{
	(void)resource;
	return which == COMMAND_STATUS ? status_state_of(line) == COPY_UNKNOWN
	                               : status_has_line(line);
}

static enum script_verdict verdict(bool exited, int number, const char *last_line)
{
	const enum copy_state state = status_state_of(last_line);
	(void)number;
	if (!exited || state == COPY_UNKNOWN)
		return STATUS_INCONCLUSIVE;
	return state == COPY_PRIMARY ? STATUS_RUNNING : STATUS_NOT_RUNNING;
}

static const struct dialect dialect = {
    .add_variables = add_variables, .take = take, .verdict = verdict, .is_stop_confirmed = true};

const struct resource_ops replicated_ops = {
    .open = replicated_open,
    .close = replicated_close,
    .adopt = replicated_adopt,
    .continues = script_continues,
    .start = replicated_start,
    .stop = replicated_stop,
    .kill = replicated_kill,
    .clear = replicated_clear,
    .recheck = replicated_recheck,
    .may_provide = true,
    .dialect = &dialect,
    .parts = script_parts,
};

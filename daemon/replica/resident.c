/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Talks to a resident driver. A process that breaks the protocol or is late is killed and never
 * read again, so an answer always belongs to the last request.
 */
#include "daemon/replica/resident.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/timer.h"
#include "proto/base/backoff.h"

enum {
	/* The time for a resident driver to acknowledge a request. A process that hangs between two
	 * verbs delays the next verb by at most this long. */
	ACKNOWLEDGE_MS = 500,
	/* The time for a resident driver to finish an abandoned request before it is killed.
	 * Waiting longer would cost more than a new process does. */
	ABANDON_MS = 20,
	START_MS = 30000,
	RESTART_FIRST_MS = 1000,
	RESTART_LIMIT_MS = 60000,
	REQUEST_BYTES = 2048,
};

struct resident {
	const struct resource *resource; /* borrowed */
	struct resident_events events;
	enum resident_state state;
	struct task *task;   /* owned; NULL with RESIDENT_ABSENT */
	struct timer *timer; /* owned; limits the time spent in the current state */
	struct span limit;   /* the timeout of the current request */
	struct instant restart_at;
	struct span pause; /* the delay from the last failure until `restart_at` */
};

static void enter(struct resident *resident, enum resident_state state, struct span limit)
{
	resident->state = state;
	if (limit.ns == 0)
		timer_stop(resident->timer);
	else
		timer_set(resident->timer, limit);
}

void resident_kill(struct resident *resident)
{
	if (resident->task == NULL)
		return;
	enter(resident, RESIDENT_KILLED, (struct span){0});
	task_kill(resident->task);
}

static void replace(struct resident *resident, const char *why)
{
	const struct instant now = platform_now();
	const struct span most = span_ms(RESTART_LIMIT_MS);
	const bool is_repeated = resident->pause.ns != 0 &&
	                         instant_before(now, instant_plus(resident->restart_at, most));
	log_write(resident->resource->context->log, is_repeated ? LEVEL_DEBUG : LEVEL_WARNING,
	          "resource %s: the resident replication driver %s: starting a new one",
	          resident->resource->config->name, why);
	resident->pause =
	    is_repeated ? backoff(resident->pause, most, 1) : span_ms(RESTART_FIRST_MS);
	resident->restart_at = instant_plus(now, resident->pause);
	resident_kill(resident);
}

static void on_timer(void *context)
{
	struct resident *resident = context;
	if (resident->state == RESIDENT_ABANDONED)
		resident_kill(resident);
	else
		replace(resident, "does not answer");
	resident->events.released(resident->events.context);
}

static void on_ended(void *context, const char *problem)
{
	struct resident *resident = context;
	if (resident->state == RESIDENT_KILLED)
		return;
	replace(resident, problem != NULL ? problem : "has ended");
	resident->events.released(resident->events.context);
}

static void on_gone(void *context)
{
	struct resident *resident = context;
	task_close(resident->task);
	resident->task = NULL;
	enter(resident, RESIDENT_ABSENT, (struct span){0});
	resident->events.released(resident->events.context);
}

static void on_exit_line(struct resident *resident, bool has_failed)
{
	const enum resident_state state = resident->state;
	if (state != RESIDENT_STARTING && state != RESIDENT_BUSY && state != RESIDENT_ABANDONED)
		return;
	enter(resident, RESIDENT_IDLE, (struct span){0});
	if (state == RESIDENT_BUSY)
		resident->events.answered(resident->events.context, has_failed);
	else if (state == RESIDENT_ABANDONED)
		resident->events.released(resident->events.context);
}

/* Handles one output line of the resident driver. Lines outside an answer are dropped, because
 * nothing has removed the secret from them. */
static bool on_line(void *context, const char *line)
{
	struct resident *resident = context;
	if (strncmp(line, "exit=", strlen("exit=")) == 0)
		on_exit_line(resident, strcmp(line, "exit=0") != 0);
	else if (resident->state == RESIDENT_ASKED && strncmp(line, "verb=", strlen("verb=")) == 0)
		enter(resident, RESIDENT_BUSY, resident->limit);
	else if (resident->state == RESIDENT_BUSY)
		resident->events.line(resident->events.context, line);
	return true;
}

void resident_start(struct resident *resident, const struct task_options *options)
{
	const struct task_events events = {
	    .context = resident, .ended = on_ended, .gone = on_gone, .take = on_line};
	struct error error;
	if (resident->state != RESIDENT_ABSENT ||
	    instant_before(platform_now(), resident->restart_at))
		return;
	if (task_start(&resident->task, options, &events, &error) == CODE_OK)
		enter(resident, RESIDENT_STARTING, span_ms(START_MS));
	else
		replace(resident, "cannot be started");
}

bool resident_request(struct resident *resident, const char *verb,
                      const struct task_environment *variables, struct span limit)
{
	const struct span most = span_ms(ACKNOWLEDGE_MS);
	char request[REQUEST_BYTES] = "";
	assert(resident->state == RESIDENT_IDLE);
	for (unsigned i = 0; i < variables->count; i++)
		text_append(request, sizeof request, "%s\n", variables->words[i]);
	text_append(request, sizeof request, "%s\n", verb);
	assert(strlen(request) + 1 < sizeof request);
	if (!task_write(resident->task, request)) {
		replace(resident, "does not read its requests");
		return false;
	}
	resident->limit = limit;
	enter(resident, RESIDENT_ASKED, limit.ns != 0 && limit.ns < most.ns ? limit : most);
	return true;
}

void resident_abandon(struct resident *resident)
{
	assert(resident->state == RESIDENT_ASKED || resident->state == RESIDENT_BUSY);
	enter(resident, RESIDENT_ABANDONED, span_ms(ABANDON_MS));
}

enum resident_state resident_state(const struct resident *resident)
{
	return resident->state;
}

struct resident *resident_open(const struct resource *resource,
                               const struct resident_events *events)
{
	struct resident *resident = calloc(1, sizeof *resident);
	if (resident == NULL)
		return NULL;
	resident->resource = resource;
	resident->events = *events;
	resident->restart_at = INSTANT_PAST;
	resident->timer = timer_open(resource->context->loop, on_timer, resident);
	if (resident->timer != NULL)
		return resident;
	free(resident);
	return NULL;
}

void resident_close(struct resident *resident)
{
	if (resident == NULL)
		return;
	resident_kill(resident);
	task_close(resident->task);
	timer_close(resident->timer);
	free(resident);
}

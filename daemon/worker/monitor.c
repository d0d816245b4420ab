/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only a clear "it runs" counts as running.
 */
#include "daemon/worker/monitor.h"

#include <stdlib.h>

#include "config/act.h"
#include "daemon/resource/script/task.h"
#include "daemon/resource/service/standby.h"
#include "daemon/run/output_lines.h"
#include "daemon/run/program.h"

enum {
	/* A short status_interval is meant for the owner. */
	STATUS_EVERY_MIN_MS = 1000,
	/* The process that follows a unit prints a line every few seconds. */
	UNIT_SILENT_MS = 60 * 1000,
	UNIT_AGAIN_MS = 10 * 1000,
};

struct monitor {
	struct monitor_settings settings;
	struct program *program; /* owned; NULL: none runs */
	struct output_lines lines;
	bool is_discarded;          /* the answer of `program` */
	struct instant due;         /* of the next process */
	struct instant limit;       /* of `program` */
	struct instant answered_at; /* INSTANT_PAST: not since the last reset */
};

static bool has_unit(const struct monitor *monitor)
{
	return monitor->settings.resource->ops->basis == BASIS_UNIT;
}

static void answer(struct monitor *monitor, enum finding finding)
{
	monitor->answered_at = platform_now();
	monitor->settings.found(monitor->settings.context, finding);
}

static void on_line(void *context, const char *line, uint64_t left_out)
{
	static const enum finding findings[] = {
	    [SIGHT_UNKNOWN] = FINDING_UNKNOWN,   [SIGHT_DOWN] = FINDING_DOWN,
	    [SIGHT_DOUBTFUL] = FINDING_DOUBTFUL, [SIGHT_STOPPING] = FINDING_UNKNOWN,
	    [SIGHT_STARTING] = FINDING_STARTING, [SIGHT_UP] = FINDING_UP,
	};
	struct monitor *monitor = context;

	(void)left_out;
	if (!has_unit(monitor) || monitor->is_discarded)
		return;
	monitor->limit = instant_plus(platform_now(), span_ms(UNIT_SILENT_MS));
	answer(monitor, findings[service_sight_read(line)]);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct monitor *monitor = context;

	output_lines_feed(&monitor->lines, bytes, length, platform_now());
}

/* No more of its output is passed on. */
static void on_cut(void *context)
{
	struct monitor *monitor = context;

	if (!has_unit(monitor))
		return;
	monitor->is_discarded = true;
	monitor->due = INSTANT_PAST;
}

static void conclude(struct monitor *monitor, enum finding finding)
{
	struct span pause = resource_times(monitor->settings.resource).interval;

	if (has_unit(monitor))
		pause = span_ms(UNIT_AGAIN_MS);
	else if (pause.ns < span_ms(STATUS_EVERY_MIN_MS).ns)
		pause = span_ms(STATUS_EVERY_MIN_MS);
	monitor->due = instant_plus(platform_now(), pause);
	answer(monitor, finding);
}

static void on_ended(void *context, const struct program_end *end)
{
	static const enum finding findings[] = {[STATUS_PROVES_NOTHING] = FINDING_UNKNOWN,
	                                        [STATUS_SAYS_UP] = FINDING_UP,
	                                        [STATUS_SAYS_NOT_UP] = FINDING_DOWN};
	struct monitor *monitor = context;
	const bool exited = end->problem[0] == '\0' && end->child.exited && !has_unit(monitor);
	const int status = end->child.status;

	output_lines_end(&monitor->lines, platform_now());
	program_close(monitor->program);
	monitor->program = NULL;
	if (!monitor->is_discarded)
		conclude(monitor, findings[monitor->settings.resource->ops->dialect->verdict(
				      exited, status, monitor->lines.last)]);
}

static void start(struct monitor *monitor, struct instant now)
{
	struct resource *resource = monitor->settings.resource;
	const struct user *user = monitor->settings.user;
	const struct program_events events = {
	    .context = monitor, .output = on_output, .cut = on_cut, .ended = on_ended};
	struct command command = resource->config->status;
	struct task_environment environment;
	struct error error;

	if (has_unit(monitor)) {
		act_begin(&command, "unit", "standby");
		act_add(&command, resource->config->unit);
	}
	script_task_probe_environment(&environment, resource, user);
	const struct child_options options = {.command = &command,
	                                      .environment = environment.words,
	                                      .directory = resource->config->directory,
	                                      .user = user,
	                                      .name = "standby"};

	output_lines_init(&monitor->lines, on_line, monitor);
	monitor->is_discarded = false;
	monitor->limit = instant_plus(now, has_unit(monitor) ? span_ms(UNIT_SILENT_MS)
	                                                     : resource_times(resource).status);
	if (program_start(&monitor->program, resource->site->loop, &options, &events, &error) !=
	    CODE_OK)
		conclude(monitor, FINDING_UNKNOWN);
}

bool monitor_turn(struct monitor *monitor, struct instant now, bool may_start)
{
	if (monitor->program != NULL) {
		if (monitor->limit.ns == INSTANT_NEVER.ns ||
		    (!monitor->is_discarded && instant_before(now, monitor->limit)))
			return false;
		(void)program_kill(monitor->program);
		monitor->limit = INSTANT_NEVER;
		return false;
	}
	if (!may_start || instant_before(now, monitor->due))
		return false;
	start(monitor, now);
	return true;
}

void monitor_reset(struct monitor *monitor, struct instant due)
{
	monitor->is_discarded = true;
	monitor->due = due;
	monitor->answered_at = INSTANT_PAST;
}

void monitor_hasten(struct monitor *monitor)
{
	if (monitor->due.ns != INSTANT_NEVER.ns)
		monitor->due = INSTANT_PAST;
}

bool monitor_is_busy(const struct monitor *monitor)
{
	return monitor->program != NULL && !has_unit(monitor);
}

bool monitor_has_answered(const struct monitor *monitor, struct instant since)
{
	if (has_unit(monitor))
		return monitor->answered_at.ns != INSTANT_PAST.ns;
	return instant_reached(monitor->answered_at, since);
}

struct monitor *monitor_open(const struct monitor_settings *settings)
{
	struct monitor *monitor = calloc(1, sizeof *monitor);

	if (monitor == NULL)
		return NULL;
	monitor->settings = *settings;
	monitor_reset(monitor, INSTANT_PAST);
	return monitor;
}

void monitor_close(struct monitor *monitor)
{
	if (monitor == NULL)
		return;
	program_close(monitor->program);
	free(monitor);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * As in a planned release, the processes of a service are killed when its stop has had its time.
 */
#include "daemon/worker/stray_stop.h"

#include <inttypes.h>
#include <string.h>
#include <stdio.h>

#include "config/digest.h"
#include "config/print.h"
#include "daemon/io/file.h"
#include "daemon/resource/run_file.h"
#include "daemon/resource/run_records.h"
#include "daemon/resource/script/down.h"
#include "daemon/resource/service/report.h"

/* What survives this many hangs in the kernel. */
enum { STRAY_STRIKES_MAX = 250 };

static void note_problem(struct stray_stop *stop, const char *problem)
{
	if (problem != NULL && stop->problem[0] == '\0')
		(void)snprintf(stop->problem, sizeof stop->problem, "%.*s", DETAIL_BYTES - 1,
		               problem);
}

static void on_ended(void *context, enum which which, const char *problem)
{
	struct stray_stop *stop = context;

	(void)which;
	timer_stop(stop->limit);
	note_problem(stop, problem);
	(void)script_task_kill(&stop->command); /* and what it left */
}

/* The act on a unit passes on the unit's own time-out, and which processes a kill must spare. */
static bool on_line(void *context, const char *line)
{
	struct stray_stop *stop = context;
	struct resource *resource = stop->command.resource;
	struct service_report report;

	if (resource->ops->basis != BASIS_UNIT || !service_report_read(line, &report))
		return false;
	if (report.is_up)
		resource->mark = report.mark;
	if (stop->strikes == 0) {
		stop->allowed =
		    times_of(resource->config, &(struct action_times){.stop = report.stop}).stop;
		timer_set(stop->limit,
		          instant_since(instant_plus(stop->began, stop->allowed), platform_now()));
	}
	return true;
}

static void on_gone(void *context)
{
	struct stray_stop *stop = context;

	stray_stop_close(stop);
	stop->done(stop->context);
}

static void on_late(void *context)
{
	struct stray_stop *stop = context;
	const struct resource *resource = stop->command.resource;
	char limit[SPAN_TEXT_BYTES];

	if (stop->strikes++ < STRAY_STRIKES_MAX && script_task_strike(resource)) {
		timer_set(stop->limit, STRIKE_AGAIN);
		return;
	}
	span_text(stop->allowed, limit);
	(void)snprintf(stop->problem, sizeof stop->problem, "took longer than %s", limit);
	(void)script_task_kill(&stop->command);
}

bool stray_stop_begin(struct stray_stop *stop, struct resource *resource, const struct user *user,
                      const struct command *instead)
{
	struct error error;

	stop->command = (struct script_task){.resource = resource,
	                                     .which = COMMAND_STOP,
	                                     .user = user,
	                                     .ended = on_ended,
	                                     .gone = on_gone,
	                                     .take = on_line,
	                                     .instead = instead,
	                                     .context = stop};
	stop->strikes = 0;
	stop->began = platform_now();
	stop->allowed = resource_times(resource).stop;
	resource->mark = (struct service_mark){0};
	stop->problem[0] = '\0';
	stop->limit = timer_open(resource->site->loop, on_late, stop);
	if (stop->limit != NULL && script_task_run(&stop->command, &error) == CODE_OK) {
		timer_set(stop->limit, stop->allowed);
		return true;
	}
	note_problem(stop, stop->limit != NULL ? error.text : "out of memory");
	stray_stop_close(stop);
	return false;
}

bool stray_stop_runs(const struct stray_stop *stop)
{
	return stop->limit != NULL;
}

void stray_stop_close(struct stray_stop *stop)
{
	script_task_close(&stop->command);
	timer_close(stop->limit);
	stop->limit = NULL;
}

/* After its stop command, so that the resource may be renamed. */
static void name_failure(const struct resource *unit, char name[LEFTOVER_NAME_BYTES])
{
	(void)snprintf(name, LEFTOVER_NAME_BYTES, "stray.%016" PRIx64, digest_stop(unit->config));
}

void stray_stop_record_failure(const struct resource *unit, bool has_failed)
{
	const char *text = unit->config->unit;
	char name[LEFTOVER_NAME_BYTES];

	name_failure(unit, name);
	if (has_failed)
		(void)run_file_replace(unit->site->run_dir, name, text, strlen(text), NULL);
	else
		leftover_forget_file(unit->site->run_dir, name);
}

bool stray_stop_has_failed(const struct resource *unit)
{
	char name[LEFTOVER_NAME_BYTES], path[FILE_PATH_BYTES];
	uint8_t text[CONFIG_UNIT_BYTES];
	size_t length;

	name_failure(unit, name);
	return file_path(path, unit->site->run_dir, name, NULL) == CODE_OK &&
	       file_read_own(path, text, sizeof text, &length, NULL) == CODE_OK;
}

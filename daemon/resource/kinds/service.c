/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `service`: a unit of the host's service manager. It is a script whose commands are actions
 * of this program (service_action.h). The unit's processes can be found without the manager, so
 * those that do not exit in time are killed. The unit's stop commands are not killed, because what
 * they stop may be outside the unit.
 */
#include <inttypes.h>
#include <string.h>

#include "config/command.h"
#include "config/overlap.h"
#include "config/service.h"
#include "daemon/resource/kinds/script.h"
#include "daemon/resource/kinds/service_action.h"
#include "daemon/resource/kinds/service_dependencies.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/tracking.h"

static enum script_verdict verdict(bool exited, int number, const char *last_line)
{
	(void)last_line;
	if (exited && number == SERVICE_IS_DOWN)
		return STATUS_NOT_RUNNING;
	return exited && (number == SERVICE_IS_FINE || number == SERVICE_IS_NOT)
	           ? STATUS_RUNNING
	           : STATUS_INCONCLUSIVE;
}

static void expect(struct resource *resource, struct span limit)
{
	struct script *script = resource->kind;
	struct command command;
	if (script->phase != SCRIPT_STOPPED || resource->config->unit[0] == '\0')
		return;
	unit_start_command(&command, resource->config, "await");
	script_task_prepare(&script->commands[COMMAND_START], &command, limit);
}

static_assert(MANAGED_WORD_BYTES + sizeof SERVICE_GRACE_VARIABLE "=9223372036854775807" +
                      sizeof SERVICE_KILL_VARIABLE "=0" + sizeof SERVICE_DUE_VARIABLE "=1" +
                      sizeof SERVICE_RESERVE_VARIABLE "=1" + sizeof SERVICE_SINGLE_VARIABLE "=1" +
                      sizeof SERVICE_COVERED_VARIABLE "=9223372036854" <=
                  TASK_KIND_BYTES,
              "the variables fit");

/* Returns the resource's kill_suffices setting. A run record does not have that key, so it is
 * derived from the recorded mark. */
static enum config_kill kill_suffices(const struct resource *resource)
{
	if (resource->config->start.word_count > 0 || resource->mark.up_at.ns == 0)
		return resource->config->kill_suffices;
	return resource->mark.stop_limit.ns > 0 ? KILL_DOES_NOT_SUFFICE : KILL_SUFFICES;
}

static void add_variables(struct task_environment *environment, const struct script_task *task)
{
	const struct manual_stop *stop = &task->resource->manual_stop;
	struct managed managed;
	char word[MANAGED_WORD_BYTES];
	task_environment_add(environment, SERVICE_KILL_VARIABLE "=%d",
	                     (int)kill_suffices(task->resource));
	if (task->resource->mark.stop_limit.ns > 0)
		task_environment_add(environment, SERVICE_DUE_VARIABLE "=%d",
		                     task->resource->mark.is_stopping ? DUE_SEEN : DUE_UNSEEN);
	if (task->resource->context->config == NULL)
		return;
	if (!task->resource->config->everywhere && task->resource->config->stray == STRAY_STOP)
		task_environment_add(environment, SERVICE_RESERVE_VARIABLE "=1");
	if (task->which == COMMAND_START &&
	    overlap_matters_anywhere(task->resource->context->config, task->resource->config))
		task_environment_add(environment, SERVICE_COVERED_VARIABLE "=%" PRId64,
		                     task->resource->unit_stop.ns / 1000000);
	if (task->which == COMMAND_START &&
	    !overlap_is_accepted(task->resource->context->config, task->resource->config))
		task_environment_add(environment, SERVICE_SINGLE_VARIABLE "=1");
	managed_list(&managed, task->resource->context->config, task->resource->config);
	managed_format(&managed, word);
	task_environment_add(environment, "%s", word);
	if (stop->since.ns != 0)
		task_environment_add(environment, SERVICE_GRACE_VARIABLE "=%" PRId64,
		                     instant_since(stop->until, platform_now()).ns / 1000000);
}

/* Returns the unit's name, which is the last word of the stop command. A resource that is known
 * only by its run record has no `unit` unless it had processes to kill. */
static const char *unit_of(const struct config_resource *config)
{
	const char *word = config->stop.words;
	for (uint8_t i = 1; i < config->stop.word_count; i++)
		word += strlen(word) + 1;
	return strlen(word) < sizeof config->unit ? word : "";
}

static void final_stop(const struct config_resource *config, bool is_cleared,
                       struct command *command)
{
	command_begin_self(command, "unit", is_cleared ? "clear" : "confirm");
	command_add(command, unit_of(config));
}

static void observer(const struct resource *resource, struct command *command)
{
	command_begin_self(command, "unit", "observe");
	command_add(command, resource->config->unit);
}

static void take_times(struct script *script, enum script_action which,
                       const struct service_report *report)
{
	struct resource *resource = script->resource;
	struct action_times *times = &script->reported;
	/* Only a start may shorten the start timeout, because probes may still be waiting within an
	 * extended timeout. */
	if (which == COMMAND_START || report->start.ns > times->start.ns)
		times->start = report->start;
	times->stop = report->stop;
	resource->advised = times;
	resource->listener->retimed(resource);
	script_stop_retime(script);
}

/* Records whether a manual stop has failed, so that the fact survives a reset of the unit. A new
 * start clears it. */
static void take_doubt(struct resource *resource, bool is_up, bool may_run)
{
	const struct script *script = resource->kind;
	if (script->phase != SCRIPT_RUNNING || (!is_up && !may_run) ||
	    resource->is_stop_final == may_run)
		return;
	resource->is_stop_final = may_run;
	(void)script_task_record(resource, SCRIPT_IS_UP, NULL);
}

static void take_absence(struct resource *resource, const struct service_absence *absence)
{
	struct manual_stop *stop = &resource->manual_stop;
	const struct instant now = platform_now();
	stop->since = absence->grace.ns > 0 ? now : (struct instant){0};
	stop->until = instant_plus(now, absence->grace);
	memcpy(stop->by, absence->by, sizeof stop->by);
	stop->is_paused = absence->is_paused;
}

static bool take(struct resource *resource, enum script_action which, const char *line)
{
	struct script *script = resource->kind;
	struct service_report report;
	struct service_absence absence;
	if (script->is_observed && which == COMMAND_STATUS &&
	    !script->commands[COMMAND_STATUS].is_probe) {
		const enum service_sight sight = service_sight_read(line);
		take_doubt(resource, sight == SIGHT_UP, sight == SIGHT_DOUBTFUL);
		if (sight != SIGHT_UNKNOWN)
			tracking_observe(resource, sight == SIGHT_UP);
		return true;
	}
	if (which == COMMAND_STATUS && service_absence_read(line, &absence)) {
		take_absence(resource, &absence);
		/* Save the absence in the run record, for a reload and for the next worker. */
		if (script->phase == SCRIPT_RUNNING)
			(void)script_task_record(resource, SCRIPT_IS_UP, NULL);
		if (absence.grace.ns > 0)
			resource->listener->observed(resource);
		return true;
	}
	if (!service_report_read(line, &report))
		return false;
	if (which == COMMAND_STOP)
		script->is_stop_ordered = report.mark.is_stopping;
	const bool begins_stop =
	    report.mark.is_stopping && service_mark_awaits_stop(resource->mark);
	resource->mark.is_stopping |= begins_stop;
	if (which == COMMAND_START)
		resource->unit_stop = report.mark.stop_limit;
	take_times(script, which, &report);
	if (which == COMMAND_STATUS)
		take_doubt(resource, report.is_up, report.may_run);
	/* Forget a manual stop, which an earlier watch may have seen. */
	if (report.is_up)
		resource->manual_stop.since = (struct instant){0};
	if (report.is_up && which == COMMAND_STATUS)
		tracking_observe(resource, true);
	if (report.is_up && report.mark.up_at.ns != resource->mark.up_at.ns) {
		resource->mark = report.mark;
		resource->spared_until = (struct instant){0};
	} else if (!begins_stop) {
		return true;
	}
	/* Save the new mark for the guard. During a start this is skipped, because the end of the
	 * start writes the record anyway. */
	if (script->phase == SCRIPT_RUNNING || script->phase == SCRIPT_STOPPING)
		(void)script_task_record(
		    resource, script->phase == SCRIPT_RUNNING ? SCRIPT_IS_UP : SCRIPT_ENDS, NULL);
	return true;
}

static const struct dialect dialect = {
    .add_variables = add_variables,
    .is_plain = true,
    .watch_goes_on = true,
    .not_implemented = SERVICE_CANNOT_RELOAD,
    .put_off = SERVICE_IS_PUT_OFF,
    .verdict = verdict,
    .stop_is_final = SERVICE_MAY_RUN,
    .final_stop = final_stop,
    .final_wait = {SERVICE_CONFIRM_S * 1000000000LL},
    .observer = observer,
    .take = take,
};

const struct resource_ops service_ops = {
    SCRIPT_OPS,
    .expect = expect,
    .basis = BASIS_UNIT,
    .dialect = &dialect,
};

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Monitors and prerequisites of standby resources. Only a clear answer counts as "running"
 * or as "missing", and a `standby` command must clearly succeed.
 */
#include "daemon/resource/standby/monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "daemon/child/account.h"
#include "daemon/child/program.h"
#include "daemon/readiness/host_role.h"
#include "daemon/resource/kinds/script_command.h"
#include "daemon/resource/kinds/service_action.h"
#include "daemon/resource/kinds/service_dependencies.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/task.h"

enum {
	/* The least interval between checks on a standby; a shorter status_interval applies only to
	 * the owner. */
	STATUS_EVERY_MIN_MS = 1000,
	/* The time after which a silent monitor of a unit counts as hung; it normally prints a line
	 * every few seconds. */
	UNIT_SILENT_MS = 60 * 1000,
	UNIT_AGAIN_MS = 10 * 1000,
};

struct monitor {
	struct monitor_settings settings;
	struct program *program; /* owned; NULL if no program is running */
	bool is_discarded;       /* the answer of `program` will be ignored */
	struct instant due;      /* when the next process is due */
	struct instant limit;    /* when `program` times out */
	bool has_answered;       /* the monitor has answered since the last reset */
};

static bool has_unit(const struct monitor *monitor)
{
	return monitor->settings.resource->ops->basis == BASIS_UNIT;
}

static void answer(struct monitor *monitor, enum monitor_finding finding)
{
	monitor->has_answered = true;
	monitor->settings.found(monitor->settings.context, finding);
}

static void on_line(void *context, const char *line)
{
	static const enum monitor_finding findings[] = {
	    [SIGHT_UNKNOWN] = FINDING_UNKNOWN,   [SIGHT_DOWN] = FINDING_DOWN,
	    [SIGHT_DOUBTFUL] = FINDING_DOUBTFUL, [SIGHT_STOPPING] = FINDING_UNKNOWN,
	    [SIGHT_STARTING] = FINDING_STARTING, [SIGHT_UP] = FINDING_UP,
	};
	struct monitor *monitor = context;

	if (!has_unit(monitor) || monitor->is_discarded)
		return;
	monitor->limit = instant_plus(platform_now(), span_ms(UNIT_SILENT_MS));
	answer(monitor, findings[service_sight_read(line)]);
}

/* The program has reached its output limit, so a unit's monitor must be replaced. */
static void on_cut(void *context)
{
	struct monitor *monitor = context;

	if (!has_unit(monitor))
		return;
	monitor->is_discarded = true;
	monitor->due = INSTANT_PAST;
}

static void conclude(struct monitor *monitor, enum monitor_finding finding)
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
	static const enum monitor_finding findings[] = {[STATUS_INCONCLUSIVE] = FINDING_UNKNOWN,
	                                                [STATUS_RUNNING] = FINDING_UP,
	                                                [STATUS_NOT_RUNNING] = FINDING_DOWN};
	struct monitor *monitor = context;
	const bool exited = end->problem[0] == '\0' && end->child.exited && !has_unit(monitor);
	const int status = end->child.status;

	program_close(monitor->program);
	monitor->program = NULL;
	if (!monitor->is_discarded)
		conclude(monitor, findings[monitor->settings.resource->ops->dialect->verdict(
				      exited, status, end->reason)]);
}

static void start(struct monitor *monitor, struct instant now)
{
	struct resource *resource = monitor->settings.resource;
	const struct program_events events = {
	    .context = monitor, .line = on_line, .cut = on_cut, .ended = on_ended};
	struct command command = resource->config->status;
	struct task_call call;
	struct error error;

	if (has_unit(monitor)) {
		command_begin_self(&command, "unit", "standby");
		command_add(&command, resource->config->unit);
	}
	script_probe_call(&call, resource, &command, account_user(monitor->settings.account));
	call.options.name = "standby";
	monitor->is_discarded = false;
	monitor->limit = instant_plus(now, has_unit(monitor) ? span_ms(UNIT_SILENT_MS)
	                                                     : resource_times(resource).status);
	if (program_start(&monitor->program, resource->context->loop, &call.options,
	                  PROGRAM_NO_LIMIT, &events, &error) != CODE_OK)
		conclude(monitor, FINDING_UNKNOWN);
}

bool monitor_turn(struct monitor *monitor, struct instant now, bool may_start)
{
	if (monitor->program != NULL) {
		if (monitor->limit.ns == INSTANT_NEVER.ns ||
		    (!monitor->is_discarded && instant_before(now, monitor->limit)))
			return false;
		program_kill(monitor->program);
		monitor->limit = INSTANT_NEVER;
		return false;
	}
	if (!may_start || instant_before(now, monitor->due))
		return false;
	if (monitor->settings.is_blind)
		conclude(monitor, FINDING_DOWN);
	else
		start(monitor, now);
	return !monitor->settings.is_blind;
}

void monitor_reset(struct monitor *monitor, struct instant due)
{
	monitor->is_discarded = true;
	monitor->due = due;
	monitor->has_answered = false;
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

bool monitor_is_current(const struct monitor *monitor)
{
	return has_unit(monitor) && monitor->has_answered;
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

enum {
	PRESENT_EVERY_MS = 10 * 1000,
	/* The interval between checks of a missing prerequisite. It is short, because an operator
	 * may be waiting for a fix to show. */
	MISSING_EVERY_MS = 2 * 1000,
	TIME_LIMIT_MS = 10 * 1000,
	/* The least interval between `standby` commands; a shorter status_interval applies only to
	 * the owner. */
	COMMAND_EVERY_MIN_MS = 1000,
};

struct basis {
	const struct resource *resource;
	struct instant due;
	char lack[HOST_ROLE_WHY_BYTES];
	bool is_sought, has_result;
	void (*concluded)(void *context);
	void *context;
	struct program *program; /* owned; NULL if no program is running */
	uv_fs_t request;
	bool is_closed;         /* the struct is freed when the pending request ends */
	struct account account; /* the account that a `standby` command runs as */
};

bool basis_is_command(const struct basis *basis)
{
	return basis->resource->config->standby.word_count > 0;
}

bool basis_is_unanswered(const struct basis *basis)
{
	return basis_is_command(basis) && !basis->has_result;
}

static void conclude_basis(struct basis *basis, const char *lack)
{
	const struct span least = span_ms(COMMAND_EVERY_MIN_MS), most = span_ms(MISSING_EVERY_MS);
	struct span pause = basis_is_command(basis) ? resource_times(basis->resource).interval
	                                            : span_ms(PRESENT_EVERY_MS);

	if (pause.ns < least.ns)
		pause = least;
	if (lack[0] != '\0' && pause.ns > most.ns)
		pause = most;
	(void)snprintf(basis->lack, sizeof basis->lack, "%.*s", HOST_ROLE_WHY_BYTES - 1, lack);
	basis->due = instant_plus(platform_now(), pause);
	basis->is_sought = false;
	basis->has_result = true;
	basis->concluded(basis->context);
}

static void on_agent(uv_fs_t *request)
{
	struct basis *basis = request->data;
	const bool is_missing = request->result == UV_ENOENT;
	char lack[HOST_ROLE_WHY_BYTES];

	uv_fs_req_cleanup(request);
	if (basis->is_closed) {
		free(basis);
		return;
	}
	(void)snprintf(lack, sizeof lack, "agent %.128s is not installed",
	               basis->resource->config->agent);
	conclude_basis(basis, is_missing ? lack : "");
}

static bool seek_agent(struct basis *basis)
{
	basis->request.data = basis;
	return uv_fs_stat(basis->resource->context->loop, &basis->request,
	                  basis->resource->config->start.words, on_agent) == 0;
}

static void on_unit(void *context, const struct program_end *end)
{
	struct basis *basis = context;
	const bool is_missing = end->child.exited && end->child.status == SERVICE_IS_DOWN;

	program_close(basis->program);
	basis->program = NULL;
	conclude_basis(basis, is_missing ? end->reason : "");
}

static bool seek_unit(struct basis *basis)
{
	const struct resource *resource = basis->resource;
	struct managed managed;
	char units[MANAGED_WORD_BYTES];
	struct command command;
	struct error error;
	const struct child_options options = {.command = &command,
	                                      .environment = (const char *const[]){units, NULL},
	                                      .directory = "",
	                                      .name = "standby"};
	const struct program_events events = {.context = basis, .ended = on_unit};

	command_begin_self(&command, "unit", "find");
	command_add(&command, resource->config->unit);
	managed_list(&managed, resource->context->config, resource->config);
	managed_format(&managed, units);
	return program_start(&basis->program, resource->context->loop, &options, PROGRAM_NO_LIMIT,
	                     &events, &error) == CODE_OK;
}

static void refuse(struct basis *basis, const char *why)
{
	char lack[NAME_BYTES + HOST_ROLE_WHY_BYTES + 2];

	(void)snprintf(lack, sizeof lack, "%.*s: %.*s", NAME_BYTES - 1,
	               basis->resource->config->name, HOST_ROLE_WHY_BYTES - 1, why);
	conclude_basis(basis, lack);
}

static void on_command(void *context, const struct program_end *end)
{
	struct basis *basis = context;
	char line[OUTPUT_LINE_BYTES];

	memcpy(line, end->last_line, sizeof line);
	redact_output(&(struct given){.resource = basis->resource->config}, line);
	if (end->problem[0] != '\0')
		refuse(basis, end->problem);
	else if (end->child.exited && end->child.status == 0)
		conclude_basis(basis, "");
	else if (end->is_late)
		refuse(basis, "the `standby` command took longer than status_timeout");
	else
		refuse(basis, line[0] != '\0' ? line : "the resource's `standby` command failed");
	program_close(basis->program);
	basis->program = NULL;
}

static void run_command(struct basis *basis)
{
	const struct resource *resource = basis->resource;
	const struct program_events events = {.context = basis, .ended = on_command};
	struct error error = basis->account.error;
	struct task_call call;

	task_call_fill(&call, resource, "standby", &resource->config->standby,
	               account_user(&basis->account));
	call.options.name = "standby";
	if (error.code != CODE_OK ||
	    program_start(&basis->program, resource->context->loop, &call.options, PROGRAM_NO_LIMIT,
	                  &events, &error) != CODE_OK)
		refuse(basis, error.text);
}

void basis_seek(struct basis *basis, struct instant now)
{
	basis->due =
	    instant_plus(now, basis_is_command(basis) ? resource_times(basis->resource).status
	                                              : span_ms(TIME_LIMIT_MS));
	if (basis->program != NULL)
		program_kill(basis->program);
	if (basis->is_sought)
		return;
	basis->is_sought = true;
	if (basis_is_command(basis))
		run_command(basis);
	else if (basis->resource->ops->basis == BASIS_AGENT ? !seek_agent(basis)
	                                                    : !seek_unit(basis))
		conclude_basis(basis, "");
}

bool basis_turn(struct basis *basis, struct instant now, bool may_start)
{
	const bool was_sought = basis->is_sought;

	if (instant_before(now, basis->due) || !(was_sought || may_start))
		return false;
	basis_seek(basis, now);
	return !was_sought;
}

struct instant basis_due(const struct basis *basis)
{
	return basis->due;
}

bool basis_is_sought(const struct basis *basis)
{
	return basis->is_sought;
}

void basis_reset(struct basis *basis, struct instant due)
{
	basis->lack[0] = '\0';
	basis->has_result = false;
	if (!basis->is_sought)
		basis->due = due;
}

const char *basis_lack(const struct basis *basis)
{
	return basis->lack;
}

uint64_t basis_roles(const struct config *config, uint8_t resource)
{
	const bool has_command = config->resources[resource].standby.word_count > 0;
	uint64_t roles = 0;

	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		if (!setup_role_lists(&config->setup.roles[r], config->setup.self))
			continue;
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			const uint8_t index = config->roles[r].resources[i];
			const struct resource_ops *kind =
			    resource_kind(config->resources[index].type);

			if (index == resource && (has_command || kind->basis != BASIS_NONE) &&
			    config_is_critical(config, r, i))
				roles |= (uint64_t)1 << r;
			if (kind->may_provide && !has_command)
				break;
		}
	}
	return roles;
}

struct basis *basis_open(const struct resource *resource, void (*concluded)(void *context),
                         void *context)
{
	struct basis *basis = calloc(1, sizeof *basis);

	if (basis == NULL)
		return NULL;
	basis->resource = resource;
	basis->concluded = concluded;
	basis->context = context;
	basis->due = INSTANT_PAST;
	if (basis_is_command(basis))
		account_choose(&basis->account, resource->config->user, resource->context->self);
	return basis;
}

void basis_close(struct basis *basis)
{
	if (basis == NULL)
		return;
	program_close(basis->program);
	basis->is_closed = true;
	if (!basis->is_sought || basis->program != NULL)
		free(basis);
}

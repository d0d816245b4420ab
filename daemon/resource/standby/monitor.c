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
#include "daemon/child/poller.h"
#include "daemon/readiness/host_role.h"
#include "daemon/resource/kinds/script_command.h"
#include "daemon/resource/kinds/service_action.h"
#include "daemon/resource/kinds/service_dependencies.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/task.h"

enum {
	/* The least interval between checks on a standby; a shorter status_interval applies only to
	 * the owner. */
	COMMAND_EVERY_MIN_MS = 1000,
	/* The time after which a silent monitor of a unit counts as hung; it normally prints a line
	 * every few seconds. */
	UNIT_SILENT_MS = 60 * 1000,
	UNIT_AGAIN_MS = 10 * 1000,
};

static struct polling_rules command_rules(const struct resource *resource)
{
	const struct action_times times = resource_times(resource);

	return (struct polling_rules){
	    .interval = span_longer(times.interval, span_ms(COMMAND_EVERY_MIN_MS)),
	    .timeout = times.status};
}

struct monitor {
	struct monitor_settings settings;
	struct poller *poller; /* owned */
	bool has_answered;     /* the monitor has answered since the last reset */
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

	if (!has_unit(monitor))
		return;
	poller_heard(monitor->poller);
	answer(monitor, findings[service_sight_read(line)]);
}

/* The program has reached its output limit, so a unit's monitor must be replaced. */
static void on_cut(void *context)
{
	struct monitor *monitor = context;

	if (has_unit(monitor))
		poller_discard(monitor->poller, INSTANT_PAST);
}

static struct polling_rules monitor_rules(const void *context)
{
	const struct monitor *monitor = context;

	if (has_unit(monitor))
		return (struct polling_rules){.interval = span_ms(UNIT_AGAIN_MS),
		                              .timeout = span_ms(UNIT_SILENT_MS)};
	return command_rules(monitor->settings.resource);
}

static void on_ended(void *context, const struct program_end *end)
{
	static const enum monitor_finding findings[] = {[STATUS_INCONCLUSIVE] = FINDING_UNKNOWN,
	                                                [STATUS_RUNNING] = FINDING_UP,
	                                                [STATUS_NOT_RUNNING] = FINDING_DOWN};
	struct monitor *monitor = context;
	const bool exited = end->problem[0] == '\0' && end->child.exited && !has_unit(monitor);
	const int status = end->child.status;

	answer(monitor, findings[monitor->settings.resource->ops->dialect->verdict(exited, status,
	                                                                           end->reason)]);
}

static void start(void *context)
{
	struct monitor *monitor = context;
	struct resource *resource = monitor->settings.resource;
	struct command command = resource->config->status;
	struct task_call call;
	struct error error;

	if (monitor->settings.is_blind) {
		poller_finish(monitor->poller, RUN_SUCCEEDED);
		answer(monitor, FINDING_DOWN);
		return;
	}
	if (has_unit(monitor)) {
		command_begin_self(&command, "unit", "standby");
		command_add(&command, resource->config->unit);
	}
	script_probe_call(&call, resource, &command, account_user(monitor->settings.account));
	call.options.name = "standby";
	if (poller_run(monitor->poller, &call.options, &error) != CODE_OK)
		answer(monitor, FINDING_UNKNOWN);
}

bool monitor_turn(struct monitor *monitor, bool may_start)
{
	return poller_turn(monitor->poller, may_start) && !monitor->settings.is_blind;
}

void monitor_reset(struct monitor *monitor, struct instant due)
{
	poller_discard(monitor->poller, due);
	monitor->has_answered = false;
}

void monitor_hasten(struct monitor *monitor)
{
	poller_hasten(monitor->poller);
}

bool monitor_is_busy(const struct monitor *monitor)
{
	return poller_is_busy(monitor->poller) && !has_unit(monitor);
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
	monitor->poller = poller_open(settings->resource->context->loop,
	                              &(struct poller_settings){.context = monitor,
	                                                        .rules = monitor_rules,
	                                                        .start = start,
	                                                        .takes_turns = true,
	                                                        .line = on_line,
	                                                        .cut = on_cut,
	                                                        .ended = on_ended});
	if (monitor->poller == nullptr) {
		free(monitor);
		return nullptr;
	}
	poller_request(monitor->poller, INSTANT_PAST);
	return monitor;
}

void monitor_close(struct monitor *monitor)
{
	if (monitor == NULL)
		return;
	poller_close(monitor->poller);
	free(monitor);
}

enum {
	PRESENT_EVERY_MS = 10 * 1000,
	/* The interval between checks of a missing prerequisite. It is short, because an operator
	 * may be waiting for a fix to show. */
	MISSING_EVERY_MS = 2 * 1000,
	TIME_LIMIT_MS = 10 * 1000,
};

struct basis {
	const struct resource *resource;
	/* owned; nullptr if the check was closed, and is freed when `request` ends */
	struct poller *poller;
	char lack[HOST_ROLE_WHY_BYTES];
	bool has_result;
	void (*concluded)(void *context);
	void *context;
	uv_fs_t request;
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

static bool is_agent(const struct basis *basis)
{
	return !basis_is_command(basis) && basis->resource->ops->basis == BASIS_AGENT;
}

static struct polling_rules basis_rules(const void *context)
{
	const struct basis *basis = context;
	/* The search for an agent's file runs in a thread, which cannot be killed. */
	struct polling_rules rules = {.interval = span_ms(PRESENT_EVERY_MS),
	                              .timeout = span_ms(is_agent(basis) ? 0 : TIME_LIMIT_MS)};

	if (basis_is_command(basis))
		rules = command_rules(basis->resource);
	if (basis->lack[0] != '\0')
		rules.interval = span_shorter(rules.interval, span_ms(MISSING_EVERY_MS));
	return rules;
}

static void conclude_basis(struct basis *basis, const char *lack)
{
	(void)snprintf(basis->lack, sizeof basis->lack, "%.*s", HOST_ROLE_WHY_BYTES - 1, lack);
	basis->has_result = true;
	basis->concluded(basis->context);
}

static void on_agent(uv_fs_t *request)
{
	struct basis *basis = request->data;
	const bool is_missing = request->result == UV_ENOENT;
	char lack[HOST_ROLE_WHY_BYTES];

	uv_fs_req_cleanup(request);
	if (basis->poller == nullptr) {
		free(basis);
		return;
	}
	(void)snprintf(lack, sizeof lack, "agent %.128s is not installed",
	               basis->resource->config->agent);
	poller_finish(basis->poller, is_missing ? RUN_FAILED : RUN_SUCCEEDED);
	conclude_basis(basis, is_missing ? lack : "");
}

static void seek_agent(struct basis *basis)
{
	basis->request.data = basis;
	if (uv_fs_stat(basis->resource->context->loop, &basis->request,
	               basis->resource->config->start.words, on_agent) == 0)
		return;
	poller_finish(basis->poller, RUN_MISSED);
	conclude_basis(basis, "");
}

static void seek_unit(struct basis *basis)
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

	command_begin_self(&command, "unit", "find");
	command_add(&command, resource->config->unit);
	managed_list(&managed, resource->context->config, resource->config);
	managed_format(&managed, units);
	if (poller_run(basis->poller, &options, &error) != CODE_OK)
		conclude_basis(basis, "");
}

static void refuse(struct basis *basis, const char *why)
{
	char lack[NAME_BYTES + HOST_ROLE_WHY_BYTES + 2];

	(void)snprintf(lack, sizeof lack, "%.*s: %.*s", NAME_BYTES - 1,
	               basis->resource->config->name, HOST_ROLE_WHY_BYTES - 1, why);
	conclude_basis(basis, lack);
}

static void judge_command(struct basis *basis, const struct program_end *end)
{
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
}

static void on_basis_ended(void *context, const struct program_end *end)
{
	struct basis *basis = context;
	const bool is_missing = end->child.exited && end->child.status == SERVICE_IS_DOWN;

	if (basis_is_command(basis))
		judge_command(basis, end);
	else
		conclude_basis(basis, is_missing ? end->reason : "");
}

static void run_command(struct basis *basis)
{
	const struct resource *resource = basis->resource;
	struct error error = basis->account.error;
	struct task_call call;

	task_call_fill(&call, resource, "standby", &resource->config->standby,
	               account_user(&basis->account));
	call.options.name = "standby";
	if (error.code != CODE_OK)
		poller_finish(basis->poller, RUN_MISSED);
	else if (poller_run(basis->poller, &call.options, &error) == CODE_OK)
		return;
	refuse(basis, error.text);
}

static void seek(void *context)
{
	struct basis *basis = context;

	if (basis_is_command(basis))
		run_command(basis);
	else if (is_agent(basis))
		seek_agent(basis);
	else
		seek_unit(basis);
}

struct poller *basis_poller(const struct basis *basis)
{
	return basis->poller;
}

void basis_reset(struct basis *basis, struct instant due)
{
	basis->lack[0] = '\0';
	basis->has_result = false;
	if (!poller_is_busy(basis->poller))
		poller_discard(basis->poller, due);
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
	basis->poller = poller_open(resource->context->loop,
	                            &(struct poller_settings){.context = basis,
	                                                      .rules = basis_rules,
	                                                      .start = seek,
	                                                      .takes_turns = true,
	                                                      .ended = on_basis_ended});
	if (basis->poller == nullptr) {
		free(basis);
		return nullptr;
	}
	poller_request(basis->poller, INSTANT_PAST);
	if (basis_is_command(basis))
		account_choose(&basis->account, resource->config->user, resource->context->self);
	return basis;
}

void basis_close(struct basis *basis)
{
	if (basis == NULL)
		return;
	const bool has_request = is_agent(basis) && poller_is_busy(basis->poller);

	poller_close(basis->poller);
	basis->poller = nullptr;
	if (!has_request)
		free(basis);
}

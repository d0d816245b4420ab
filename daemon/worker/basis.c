/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only a clear "it is not there" counts as missing. A command must clearly succeed.
 */
#include "daemon/worker/basis.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/act.h"
#include "daemon/host_role.h"
#include "daemon/resource/service/acts.h"
#include "daemon/resource/service/managed.h"
#include "daemon/resource/task.h"
#include "daemon/run/account.h"
#include "daemon/run/output_lines.h"
#include "daemon/run/program.h"

enum {
	PRESENT_EVERY_MS = 10 * 1000,
	/* An administrator may be waiting for the repair to show. */
	MISSING_EVERY_MS = 2 * 1000,
	TIME_LIMIT_MS = 10 * 1000,
	/* A short status_interval is meant for the owner. */
	COMMAND_EVERY_MIN_MS = 1000,
};

struct basis {
	const struct resource *resource;
	struct instant due;
	char lack[HOST_ROLE_WHY_BYTES];
	bool is_sought;
	struct program *program; /* owned; NULL: none runs */
	struct output_lines lines;
	uv_fs_t request;
	bool is_closed; /* freed when the request ends */

	/* Of a command: */
	struct user user;
	bool has_user;      /* false: as the daemon */
	struct error error; /* CODE_OK, or why it has no user */
	bool is_late;
	char last_line[HOST_ROLE_WHY_BYTES];
};

bool basis_is_command(const struct basis *basis)
{
	return basis->resource->config->standby.word_count > 0;
}

static void conclude(struct basis *basis, const char *lack)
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
	(void)snprintf(lack, sizeof lack, "%.128s is not installed",
	               basis->resource->config->agent);
	conclude(basis, is_missing ? lack : "");
}

static bool seek_agent(struct basis *basis)
{
	basis->request.data = basis;
	return uv_fs_stat(basis->resource->site->loop, &basis->request,
	                  basis->resource->config->start.words, on_agent) == 0;
}

static void ignore_line(void *context, const char *line, uint64_t left_out)
{
	(void)context, (void)line, (void)left_out;
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct basis *basis = context;

	output_lines_feed(&basis->lines, bytes, length, platform_now());
}

static void on_unit(void *context, const struct program_end *end)
{
	struct basis *basis = context;
	const bool is_missing = end->child.exited && end->child.status == SERVICE_IS_DOWN;

	output_lines_end(&basis->lines, platform_now());
	program_close(basis->program);
	basis->program = NULL;
	conclude(basis, is_missing ? basis->lines.last : "");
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
	const struct program_events events = {
	    .context = basis, .output = on_output, .ended = on_unit};

	act_begin(&command, "unit", "find");
	act_add(&command, resource->config->unit);
	managed_list(&managed, resource->site->config, resource->config);
	managed_format(&managed, units);
	output_lines_init(&basis->lines, ignore_line, NULL);
	return program_start(&basis->program, resource->site->loop, &options, &events, &error) ==
	       CODE_OK;
}

static void keep_line(void *context, const char *line, uint64_t left_out)
{
	struct basis *basis = context;

	(void)left_out;
	if (line[strspn(line, " \t")] != '\0')
		(void)snprintf(basis->last_line, sizeof basis->last_line, "%.*s",
		               HOST_ROLE_WHY_BYTES - 1, line);
}

static void refuse(struct basis *basis, const char *why)
{
	char lack[NAME_BYTES + HOST_ROLE_WHY_BYTES + 2];

	(void)snprintf(lack, sizeof lack, "%.*s: %.*s", NAME_BYTES - 1,
	               basis->resource->config->name, HOST_ROLE_WHY_BYTES - 1, why);
	conclude(basis, lack);
}

static void on_command(void *context, const struct program_end *end)
{
	struct basis *basis = context;

	output_lines_end(&basis->lines, platform_now());
	if (end->problem[0] != '\0')
		refuse(basis, end->problem);
	else if (end->child.exited && end->child.status == 0)
		conclude(basis, "");
	else if (basis->is_late)
		refuse(basis, "its standby command took longer than status_timeout");
	else
		refuse(basis, basis->last_line[0] != '\0' ? basis->last_line
		                                          : "its standby command failed");
	program_close(basis->program);
	basis->program = NULL;
}

static void run_command(struct basis *basis)
{
	const struct resource *resource = basis->resource;
	struct task_environment environment;
	struct error error = basis->error;
	const struct child_options options = {.command = &resource->config->standby,
	                                      .environment = environment.words,
	                                      .directory = resource->config->directory,
	                                      .user = basis->has_user ? &basis->user : NULL,
	                                      .name = "standby"};
	const struct program_events events = {
	    .context = basis, .output = on_output, .ended = on_command};

	task_environment_fill(&environment, resource, "standby",
	                      basis->has_user ? &basis->user : resource->site->self);
	basis->last_line[0] = '\0';
	output_lines_init(&basis->lines, keep_line, basis);
	if (error.code != CODE_OK || program_start(&basis->program, resource->site->loop, &options,
	                                           &events, &error) != CODE_OK)
		refuse(basis, error.text);
}

void basis_seek(struct basis *basis, struct instant now)
{
	basis->due =
	    instant_plus(now, basis_is_command(basis) ? resource_times(basis->resource).status
	                                              : span_ms(TIME_LIMIT_MS));
	basis->is_late = basis->is_sought;
	if (basis->program != NULL)
		(void)program_kill(basis->program);
	if (basis->is_sought)
		return;
	basis->is_sought = true;
	if (basis_is_command(basis))
		run_command(basis);
	else if (basis->resource->ops->basis == BASIS_AGENT ? !seek_agent(basis)
	                                                    : !seek_unit(basis))
		conclude(basis, "");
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

struct basis *basis_open(const struct resource *resource)
{
	struct basis *basis = calloc(1, sizeof *basis);

	if (basis == NULL)
		return NULL;
	basis->resource = resource;
	basis->due = INSTANT_PAST;
	if (basis_is_command(basis))
		basis->error.code = account_become(resource->config->user, resource->site->self,
		                                   &basis->user, &basis->has_user, &basis->error);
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

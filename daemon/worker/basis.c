/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only a clear "it is not there" counts as missing.
 */
#include "daemon/worker/basis.h"

#include <stdio.h>
#include <stdlib.h>

#include "config/act.h"
#include "daemon/host_role.h"
#include "daemon/program.h"
#include "daemon/resource/output_lines.h"
#include "daemon/resource/service/acts.h"
#include "daemon/resource/service/managed.h"

enum {
	PRESENT_EVERY_MS = 10 * 1000,
	/* An administrator may be waiting for the repair to show. */
	MISSING_EVERY_MS = 2 * 1000,
	TIME_LIMIT_MS = 10 * 1000,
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
};

static void conclude(struct basis *basis, const char *lack)
{
	(void)snprintf(basis->lack, sizeof basis->lack, "%.*s", HOST_ROLE_WHY_BYTES - 1, lack);
	basis->due = instant_plus(platform_now(),
	                          span_ms(lack[0] != '\0' ? MISSING_EVERY_MS : PRESENT_EVERY_MS));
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

void basis_seek(struct basis *basis, struct instant now)
{
	basis->due = instant_plus(now, span_ms(TIME_LIMIT_MS));
	if (basis->program != NULL)
		(void)program_kill(basis->program);
	if (basis->is_sought)
		return;
	basis->is_sought = true;
	if (basis->resource->ops->basis == BASIS_AGENT ? !seek_agent(basis) : !seek_unit(basis))
		conclude(basis, "");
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

struct basis *basis_open(const struct resource *resource)
{
	struct basis *basis = calloc(1, sizeof *basis);

	if (basis == NULL)
		return NULL;
	basis->resource = resource;
	basis->due = INSTANT_PAST;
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

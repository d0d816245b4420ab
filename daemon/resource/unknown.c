/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The new record is written before the old one is renamed, so a crash in between loses nothing.
 */
#include "daemon/resource/unknown.h"

#include <stdio.h>
#include <string.h>

#include "config/value.h"
#include "daemon/io/file.h"
#include "daemon/platform/files.h"
#include "daemon/resource/run_records.h"

static bool matches(const struct resource_site *site, const struct config_resource *config,
                    const struct leftover *record)
{
	(void)site, (void)config, (void)record;
	return false;
}

static enum code define(const struct resource_site *site, const struct leftover *record,
                        struct config_resource *config, struct error *error)
{
	(void)site, (void)record, (void)error;
	config->type = RESOURCE_SCRIPT;
	return CODE_OK;
}

const struct resource_part unknown_parts[] = {
    {"unknown", .is_adopted = true, .matches = matches, .define = define},
    {.what = NULL},
};

static enum code unknown_open(struct resource *resource, struct error *error)
{
	(void)error;
	resource->may_run = resource->is_stop_final = true;
	(void)snprintf(resource->detail, DETAIL_BYTES, "stop it by hand, then clear its role");
	return CODE_OK;
}

static void unknown_close(struct resource *resource)
{
	(void)resource;
}

static enum code unknown_adopt(struct resource *resource, enum group_found *found,
                               struct error *error)
{
	(void)resource, (void)error;
	*found = FOUND_REMAINS;
	return CODE_OK;
}

static void unknown_stop(struct resource *resource)
{
	if (resource->may_run)
		resource->listener->stop_failed(resource);
	else
		resource_report(resource, REPORT_DOWN);
}

static void unknown_kill(struct resource *resource, struct span limit)
{
	(void)limit;
	unknown_stop(resource);
}

static void unknown_clear(struct resource *resource)
{
	const struct resource_site *site = resource->site;
	const char *name = resource->config->name;
	log_write(site->log, LEVEL_WARNING, "resource %s: counts as down: cleared by an operator",
	          name);
	for (enum ledger_kind kind = 0; site->memory != NULL && kind <= LEDGER_SCRIPT; kind++)
		ledger_drop(site->memory, kind, name);
	leftover_forget(site->run_dir, unknown_parts->what, name);
	resource->may_run = resource->is_stop_final = false;
	resource_report(resource, REPORT_DOWN);
}

const struct resource_ops unknown_ops = {
    .open = unknown_open,
    .close = unknown_close,
    .adopt = unknown_adopt,
    .stop = unknown_stop,
    .kill = unknown_kill,
    .clear = unknown_clear,
    .parts = unknown_parts,
};

/* Preferably one that this node may own. */
static const char *role_of(const struct config *config, const char *resource)
{
	const char *found = resource;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			const uint8_t index = config->roles[r].resources[i];
			if (strcmp(config->resources[index].name, resource) != 0)
				continue;
			found = config->setup.roles[r].name;
			if (setup_role_lists(&config->setup.roles[r], config->setup.self))
				return found;
		}
	return found;
}

static enum code set_aside(const char *run_dir, const char *name, struct error *error)
{
	char from[FILE_PATH_BYTES], to[FILE_PATH_BYTES], aside[LEFTOVER_NAME_BYTES + 16];
	(void)snprintf(aside, sizeof aside, "unusable.%s", name);
	enum code code = file_path(from, run_dir, name, error);
	if (code == CODE_OK)
		code = file_path(to, run_dir, aside, error);
	if (code == CODE_OK && platform_file_rename(from, to) < 0)
		return error_set(error, CODE_SYSTEM, "cannot rename %s", from);
	return code;
}

enum code unknown_record(const struct runner_cleaning *asked, const struct resource_site *site,
                         const char *name, const char *resource, const char *role, const char *why,
                         struct error *error)
{
	const char *run_dir = site->run_dir;
	struct leftover record = {.kind = LEFTOVER_UNKNOWN, .boot = site->boot};
	char line[ERROR_TEXT_BYTES + 4 * NAME_BYTES + 96];
	if (value_name(resource, record.resource, NULL) != CODE_OK)
		(void)snprintf(record.resource, sizeof record.resource, "%s", unknown_parts->what);
	(void)snprintf(record.role, sizeof record.role, "%s",
	               role != NULL ? role : role_of(site->config, record.resource));
	(void)snprintf(line, sizeof line,
	               "%s; stop resource %s by hand, then run `failoverd clear %s %s`", why,
	               record.resource, record.role, site->node);
	asked->report(asked->context, line);
	const enum code code = leftover_write(run_dir, unknown_parts->what, &record, error);
	if (code != CODE_OK || name == NULL ||
	    leftover_is(name, unknown_parts->what, record.resource))
		return code;
	return set_aside(run_dir, name, error);
}

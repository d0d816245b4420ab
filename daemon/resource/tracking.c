/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps run records and the ledger in step: nothing is in the ledger without a record.
 */
#include "daemon/resource/tracking.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "config/digest.h"
#include "config/everywhere.h"
#include "config/text.h"
#include "daemon/resource/leftover.h"
#include "daemon/resource/run_record.h"

static const char OUTPUT[] = "output";

static const struct resource_part *part_among(const struct resource_part *part, const char *what)
{
	while (part->what != NULL && strcmp(part->what, what) != 0)
		part++;
	return part->what == NULL ? NULL : part;
}

static const struct resource_part *part_of(const struct resource *resource, const char *what)
{
	const struct resource_part *part = part_among(resource->ops->parts, what);
	if (part == NULL)
		part = part_among(probe_parts, what);
	assert(part != NULL);
	return part;
}

/* Fills in the fields of a run record that may change while the resource runs. */
static void describe(const struct resource *resource, struct leftover *leftover)
{
	leftover->stop_timeout = resource_times(resource).stop;
	memcpy(leftover->stop_signal, resource->config->stop_signal, sizeof leftover->stop_signal);
	leftover->is_timeout_advised = resource->config->stop_timeout.ns == 0;
	leftover->awaits_probe = resource->awaits_probe;
	leftover->failed_at = resource->failed_at;
	leftover->unproven_at = resource->unproven_at;
	snprintf(leftover->failure, sizeof leftover->failure, "%s",
	         resource_failed_at(resource).ns != 0 ? resource->detail : "");
	if (resource->recorded != NULL)
		leftover->place = resource->recorded->place;
	else if (resource->site->config != NULL && !resource->ops->parts->needs_no_lease)
		place_find(resource->site->config, resource->config, &leftover->place);
}

void tracking_init_record(const struct resource *resource, enum leftover_kind kind,
                          struct leftover *leftover)
{
	memset(leftover, 0, sizeof *leftover);
	leftover->kind = kind;
	snprintf(leftover->resource, sizeof leftover->resource, "%s", resource->config->name);
	snprintf(leftover->role, sizeof leftover->role, "%s", resource->role);
	leftover->epoch = resource->epoch;
	leftover->boot = resource->site->boot;
	leftover->digest = resource->recorded != NULL ? resource->recorded->digest
	                                              : digest_program(resource->config);
	/* Skip these fields in the record of a script's command: only the resource's own record
	 * needs them. */
	if (kind != LEFTOVER_CHILD || resource->ops->parts->kind == LEDGER_CHILD)
		describe(resource, leftover);
}

void tracking_add_commands(const struct resource *resource, struct leftover *leftover)
{
	const struct config_resource *config = resource->config;
	(void)snprintf(leftover->node, sizeof leftover->node, "%s", resource->site->node);
	leftover->stop = config->stop;
	(void)snprintf(leftover->type, sizeof leftover->type, "%s", type_word(config->type));
	leftover->status = config->status;
	leftover->status_timeout = resource_times(resource).status;
	memcpy(leftover->user, config->user, sizeof leftover->user);
	leftover->environment = config->environment;
	leftover->secret_files = config->secret_files;
	leftover->parameters = config->parameters;
	memcpy(leftover->directory, config->directory, sizeof leftover->directory);
	leftover->peers = config->peers;
}

static enum code enter(const struct resource *resource, const char *what,
                       const struct leftover *leftover, struct error *error)
{
	struct ledger_entry entry;
	struct shared_memory *memory = resource->site->memory;
	const struct resource_part *part = part_of(resource, what);
	if (memory == NULL || !part->is_in_ledger || everywhere_is_role(resource->role))
		return CODE_OK;
	memset(&entry, 0, sizeof entry);
	entry.kind = part->kind;
	entry.role = resource->role_id;
	memcpy(entry.resource, leftover->resource, sizeof entry.resource);
	entry.address = leftover->address;
	entry.child = leftover->child;
	if (ledger_add(memory, &entry))
		return CODE_OK;
	return error_set(error, CODE_TOO_LARGE,
	                 "resource %s: the guard has no room for more than %d addresses and "
	                 "processes; take resources out of the configuration",
	                 resource->config->name, LEDGER_ENTRIES);
}

/* Adds the ledger entry after the run record has been written, and removes the record if that
 * fails. */
static enum code enter_or_forget(const struct resource *resource, const char *what,
                                 const struct leftover *leftover, struct error *error)
{
	const enum code code = enter(resource, what, leftover, error);
	if (code != CODE_OK)
		run_record_remove(resource->site->run_dir, what, resource->config->name);
	return code;
}

enum code tracking_add(const struct resource *resource, const char *what,
                       const struct leftover *leftover, struct error *error)
{
	const enum code code = run_record_write(resource->site->run_dir, what, leftover, error);
	return code == CODE_OK ? enter_or_forget(resource, what, leftover, error) : code;
}

enum code tracking_commit(const struct resource *resource, const char *what,
                          const struct leftover *leftover, struct error *error)
{
	return run_record_commit(resource->site->run_dir, what, resource->config->name)
	           ? enter_or_forget(resource, what, leftover, error)
	           : tracking_add(resource, what, leftover, error);
}

void tracking_update(const struct resource *resource, enum run_mark mark)
{
	struct leftover before, leftover;
	const char *what = resource->ops->parts->what;
	if (what == NULL || tracking_find(resource, what, &before, NULL) != CODE_OK)
		return;
	memcpy(&leftover, &before, sizeof leftover);
	leftover.is_up |= mark == MARK_UP;
	leftover.is_stopping |= mark == MARK_STOPPING;
	describe(resource, &leftover);
	if (memcmp(&leftover, &before, sizeof leftover) != 0)
		(void)run_record_write(resource->site->run_dir, what, &leftover, NULL);
}

static enum code output_path(const char *run_dir, const char *what, const char *resource,
                             char path[FILE_PATH_BYTES], struct error *error)
{
	char name[LEFTOVER_NAME_BYTES];
	snprintf(name, sizeof name, "%s/%s.%s", OUTPUT, what, resource);
	return file_path(path, run_dir, name, error);
}

enum code tracking_output_path(const struct resource *resource, const char *what,
                               char path[FILE_PATH_BYTES], struct error *error)
{
	const char *run_dir = resource->site->run_dir;
	enum code code = file_path(path, run_dir, OUTPUT, error);
	if (code == CODE_OK)
		code = file_make_directory(path, 0700, error);
	if (code == CODE_OK)
		code = output_path(run_dir, what, resource->config->name, path, error);
	return code == CODE_OK ? CODE_OK : error_wrap(error, "cannot record what runs");
}

/* The ledger entry goes first and the record last: nothing is in the ledger without a record. */
void tracking_remove_part(const struct resource_site *site, const struct resource_part *part,
                          const char *resource)
{
	char path[FILE_PATH_BYTES];
	if (site->memory != NULL && part->is_in_ledger)
		ledger_drop(site->memory, part->kind, resource);
	if (part->has_output &&
	    output_path(site->run_dir, part->what, resource, path, NULL) == CODE_OK)
		file_remove(path);
	run_record_remove(site->run_dir, part->what, resource);
}

void tracking_remove(const struct resource *resource, const char *what)
{
	tracking_remove_part(resource->site, part_of(resource, what), resource->config->name);
}

enum code tracking_find(const struct resource *resource, const char *what,
                        struct leftover *leftover, struct error *error)
{
	const struct resource_site *site = resource->site;
	enum code code =
	    run_record_find(site->run_dir, what, resource->config->name, leftover, error);
	if (code != CODE_OK)
		return code;
	bool is_same = leftover->epoch == resource->epoch &&
	               strcmp(leftover->role, resource->role) == 0 &&
	               memcmp(&leftover->boot, &site->boot, sizeof site->boot) == 0;
	return is_same
	           ? CODE_OK
	           : error_set(error, CODE_NOT_FOUND, "resource %s: nothing is left of epoch %llu",
	                       resource->config->name, (unsigned long long)resource->epoch);
}

void tracking_observe(struct resource *resource, bool runs)
{
	const bool is_news = runs != (resource->failed_at.ns == 0);
	resource_observe(resource, runs);
	if (is_news)
		tracking_update(resource, MARK_UNCHANGED);
}

void tracking_restore_failure(struct resource *resource, const struct leftover *record)
{
	if (record->failed_at.ns == 0 && resource->unproven_at.ns == 0)
		return;
	resource->failed_at = record->failed_at;
	snprintf(resource->detail, sizeof resource->detail, "%s", record->failure);
	plain_make(resource->detail);
}

static bool find_part(const struct resource *resource, const struct resource_part *part,
                      struct leftover *leftover)
{
	struct error error;
	return run_record_find(resource->site->run_dir, part->what, resource->config->name,
	                       leftover, &error) == CODE_OK;
}

bool tracking_find_any(const struct resource *resource, struct leftover *leftover)
{
	const struct resource_part *part = resource->ops->parts;
	while (part->what != NULL && !find_part(resource, part, leftover))
		part++;
	return part->what != NULL;
}

/* The ledger is updated first, because the guard kills whatever runs for a role without a lease. */
void tracking_hand_over(const struct resource *resource)
{
	struct error error;
	struct leftover leftover;
	for (const struct resource_part *part = resource->ops->parts; part->what != NULL; part++) {
		if (!find_part(resource, part, &leftover))
			continue;
		snprintf(leftover.role, sizeof leftover.role, "%s", resource->role);
		leftover.epoch = resource->epoch;
		if (enter(resource, part->what, &leftover, &error) != CODE_OK ||
		    run_record_write(resource->site->run_dir, part->what, &leftover, &error) !=
		        CODE_OK)
			log_write(resource->site->log, LEVEL_WARNING, "%s", error.text);
	}
}

bool tracking_guard_killed(const struct resource *resource)
{
	const struct shared_memory *memory = resource->site->memory;
	return memory != NULL && ledger_was_released(memory, resource->role_id);
}

bool tracking_same_program(const struct resource_site *site, const struct config_resource *config,
                           const struct leftover *record)
{
	(void)site;
	return record->digest == digest_program(config);
}

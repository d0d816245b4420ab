/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Validation of recorded processes against the running system, and of recorded systemd units
 * against the configuration.
 */
#include "daemon/enforce/validate.h"

#include <string.h>

#include "daemon/io/log.h"
#include "daemon/platform/platform.h"

bool validation_is_needed(const char *run_dir)
{
	struct user writer;
	struct error error;
	return platform_lesser_writer(run_dir, &writer, &error) != CODE_NOT_FOUND;
}

static bool has_unit(const struct config *config, const char *unit)
{
	for (uint8_t i = 0; config != NULL && i < config->resource_count; i++)
		if (strcmp(config->resources[i].unit, unit) == 0)
			return true;
	return false;
}

static const char *user_of(const struct config *config, const char *resource)
{
	for (uint8_t i = 0; config != NULL && i < config->resource_count; i++)
		if (strcmp(config->resources[i].name, resource) == 0)
			return config->resources[i].user;
	return "";
}

bool validate_by_permits(const struct permits *permits, enum ledger_kind kind,
                         const struct child_id *child)
{
	if (kind == LEDGER_SCRIPT)
		return child->group[0] == '\0' || permits_have_unit(permits, child->group);
	return kind == LEDGER_ADDRESS || kind == LEDGER_ROUTE || permits_have_child(permits, child);
}

static bool is_permitted(const char *run_dir, enum ledger_kind kind, const struct child_id *child)
{
	struct permits *permits = permits_find(run_dir);
	const bool is_so = permits != NULL && validate_by_permits(permits, kind, child);
	permits_close(permits);
	return is_so;
}

enum code validate_target(const struct validation *validation, enum ledger_kind kind,
                          const char *resource, const struct child_id *child, struct error *error)
{
	char mark[LEDGER_MARK_BYTES];
	if (permits_are_protected() && !is_permitted(validation->run_dir, kind, child))
		return error_set(error, CODE_DENIED,
		                 "resource %s: not killing the processes recorded for the "
		                 "resource, because the daemon did not start them",
		                 resource);
	if (kind == LEDGER_ADDRESS || kind == LEDGER_ROUTE ||
	    !validation_is_needed(validation->run_dir))
		return CODE_OK;
	if (kind == LEDGER_SCRIPT) {
		if (child->group[0] == '\0' || has_unit(validation->config, child->group))
			return CODE_OK;
		return error_set(error, CODE_DENIED,
		                 "resource %s: not killing the systemd unit recorded for the "
		                 "resource, because that unit is not in the configuration",
		                 resource);
	}
	ledger_mark(mark, resource);
	if (platform_child_is_genuine(child, mark, user_of(validation->config, resource),
	                              validation->run_dir))
		return CODE_OK;
	return error_set(error, CODE_DENIED,
	                 "resource %s: not killing process %lld or its control group: it cannot be "
	                 "verified as the resource's process, so the run record may be forged",
	                 resource, (long long)child->pid);
}

struct worker_id validate_worker(const char *run_dir, struct shared_memory *memory, struct log *log)
{
	const struct child_id id = {.pid = atomic_load(&memory->worker_pid),
	                            .started = atomic_load(&memory->worker_started)};
	if (id.pid == 0 || !validation_is_needed(run_dir) ||
	    platform_child_is_genuine(&id, NULL, "", run_dir))
		return (struct worker_id){id.pid, id.started};
	log_event(log, EVENT_ID_GUARD, LEVEL_WARNING,
	          "not killing process %lld: it is recorded as a worker of failoverd, but is some "
	          "other process",
	          (long long)id.pid);
	atomic_store(&memory->worker_pid, 0);
	return (struct worker_id){0, 0};
}

void validate_memory(const struct validation *validation)
{
	struct shared_memory *memory = NULL;
	struct ledger_entry entry;
	struct error error;
	struct log *log = NULL;
	bool is_fresh;
	if (!validation_is_needed(validation->run_dir) ||
	    shared_memory_open(&memory, validation->run_dir, &is_fresh, &error) != CODE_OK)
		return;
	(void)log_open_for_guard(&log, NULL);
	(void)validate_worker(validation->run_dir, memory, log);
	for (size_t i = 0; i < LEDGER_ENTRIES; i++) {
		if ((!ledger_read(memory, i, &entry) && !ledger_read_released(memory, i, &entry)) ||
		    validate_target(validation, (enum ledger_kind)entry.kind, entry.resource,
		                    &entry.child, &error) == CODE_OK)
			continue;
		log_event(log, EVENT_ID_GUARD, LEVEL_WARNING, "%s", error.text);
		atomic_store(&memory->entries[i].state, LEDGER_FREE);
	}
	shared_memory_close(memory);
	log_close(log);
}

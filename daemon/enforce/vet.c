/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The system vouches for processes, the configuration for units.
 */
#include "daemon/enforce/vet.h"

#include <string.h>

#include "daemon/enforce/lease_expiry.h"
#include "daemon/platform/platform.h"
#include "daemon/resource/task.h"

bool vet_is_needed(const char *run_dir)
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

enum code vet_target(const struct vet *vet, enum ledger_kind kind, const char *resource,
                     const struct child_id *child, struct error *error)
{
	char mark[TASK_MARK_BYTES];
	if (kind == LEDGER_ADDRESS || !vet_is_needed(vet->run_dir))
		return CODE_OK;
	if (kind == LEDGER_SCRIPT) {
		if (child->group[0] == '\0' || has_unit(vet->config, child->group))
			return CODE_OK;
		return error_set(
		    error, CODE_DENIED,
		    "resource %s: not killing its recorded unit: it is not in the configuration",
		    resource);
	}
	task_mark(mark, resource);
	if (platform_child_is_genuine(child, mark, user_of(vet->config, resource), vet->run_dir))
		return CODE_OK;
	return error_set(
	    error, CODE_DENIED,
	    "resource %s: not killing process %lld or its control group: the record may be forged",
	    resource, (long long)child->pid);
}

struct worker_id vet_worker(const char *run_dir, struct shared_memory *memory)
{
	const struct child_id id = {.pid = atomic_load(&memory->worker_pid),
	                            .started = atomic_load(&memory->worker_started)};
	if (id.pid == 0 || !vet_is_needed(run_dir) ||
	    platform_child_is_genuine(&id, NULL, "", run_dir))
		return (struct worker_id){id.pid, id.started};
	guard_say(LEVEL_WARNING,
	          "not killing process %lld: it is recorded as a worker, but is none",
	          (long long)id.pid);
	atomic_store(&memory->worker_pid, 0);
	return (struct worker_id){0, 0};
}

void vet_memory(const struct vet *vet)
{
	struct shared_memory *memory = NULL;
	struct ledger_entry entry;
	struct error error;
	bool is_fresh;
	if (!vet_is_needed(vet->run_dir) ||
	    shared_memory_open(&memory, vet->run_dir, &is_fresh, &error) != CODE_OK)
		return;
	(void)vet_worker(vet->run_dir, memory);
	for (size_t i = 0; i < LEDGER_ENTRIES; i++) {
		if ((!ledger_read(memory, i, &entry) && !ledger_read_released(memory, i, &entry)) ||
		    vet_target(vet, (enum ledger_kind)entry.kind, entry.resource, &entry.child,
		               &error) == CODE_OK)
			continue;
		guard_say(LEVEL_WARNING, "%s", error.text);
		atomic_store(&memory->entries[i].state, LEDGER_FREE);
	}
	shared_memory_close(memory);
}

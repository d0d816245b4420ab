/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Validates what root reads from a run directory that belongs to another user, who could forge its
 * records and its shared memory. In any other run directory everything passes.
 */
#pragma once

#include "config/config.h"
#include "daemon/enforce/ledger.h"
#include "daemon/platform/guard_host.h"

struct validation {
	const char *run_dir;
	const struct config *config; /* NULL: there is no usable one */
};

/* Whether a user with fewer rights than this process can write there. */
bool validation_is_needed(const char *run_dir);

/* Whether the process or unit that a record or the ledger names for `resource` may be killed or
 * adopted. CODE_DENIED: *error says why not. */
enum code validate_target(const struct validation *validation, enum ledger_kind kind,
                          const char *resource, const struct child_id *child, struct error *error);
/* Returns the worker that the memory names. A process that is not a worker is logged and
 * forgotten. */
struct worker_id validate_worker(const char *run_dir, struct shared_memory *memory);
/* Logs and drops the ledger entries that fail. Their records stay, so nothing counts as stopped.
 * The caller holds the lock of the run directory. */
void validate_memory(const struct validation *validation);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Validates what root reads from a run directory that belongs to another user, who could forge its
 * records and its shared memory. So could the worker, for a process of its own user that still has
 * capabilities. Otherwise everything passes.
 */
#pragma once

#include "config/config.h"
#include "daemon/enforce/ledger.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/permits.h"

struct log;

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
/* The same for a process with protected permits. Does not block. */
bool validate_by_permits(const struct permits *permits, enum ledger_kind kind,
                         const struct child_id *child);
/* Returns the worker that the memory names. A process that is not a worker is logged and
 * forgotten. */
struct worker_id validate_worker(const char *run_dir, struct shared_memory *memory,
                                 struct log *log);
/* Logs and drops the ledger entries that fail. Their records stay, so nothing counts as stopped.
 * The caller holds the lock of the run directory. */
void validate_memory(const struct validation *validation);

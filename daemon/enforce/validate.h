/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Validates what root reads from a run directory that belongs to another user, who could forge the
 * directory's records and shared memory. The worker could forge them too, to mislead a process of
 * the same user that still has capabilities. In all other cases everything passes.
 */
#pragma once

#include "config/config.h"
#include "daemon/enforce/ledger.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/permits.h"

struct log;

struct validation {
	const char *run_dir;
	const struct config *config; /* NULL if there is no usable configuration */
};

/* Returns whether a user with fewer rights than this process can write to `run_dir`. */
bool validation_is_needed(const char *run_dir);

/* Checks whether the process or unit that a record or the ledger names for `resource` may be killed
 * or adopted. If not, returns CODE_DENIED with the reason in *error. */
enum code validate_target(const struct validation *validation, enum ledger_kind kind,
                          const char *resource, const struct child_id *child, struct error *error);
/* Returns whether the permits allow killing or adopting `child`; for a process whose permits are
 * protected. Does not block. */
bool validate_by_permits(const struct permits *permits, enum ledger_kind kind,
                         const struct child_id *child);
/* Returns the worker that the memory names. A process that is not a worker is logged and
 * forgotten. */
struct worker_id validate_worker(const char *run_dir, struct shared_memory *memory,
                                 struct log *log);
/* Logs and drops the ledger entries that fail validation. Their run records stay, so nothing counts
 * as stopped. The caller holds the lock of the run directory. */
void validate_memory(const struct validation *validation);

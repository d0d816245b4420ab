/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What root believes of a run directory that belongs to another user, who can forge its records and
 * its shared memory. In any other run directory everything passes. Ends nothing.
 */
#pragma once

#include "config/config.h"
#include "daemon/enforce/ledger.h"
#include "daemon/platform/guard_host.h"

struct vet {
	const char *run_dir;
	const struct config *config; /* NULL: there is no usable one */
};

/* Whether a user with fewer rights than this process can write there. */
bool vet_is_needed(const char *run_dir);

/* Whether what a record or the ledger names for `resource` may be killed or adopted. CODE_DENIED
 * with the line that explains why not. */
enum code vet_target(const struct vet *vet, enum ledger_kind kind, const char *resource,
                     const struct child_id *child, struct error *error);
/* Returns the worker that the memory names. Logs and forgets a process that is no worker. */
struct worker_id vet_worker(const char *run_dir, struct shared_memory *memory);
/* Logs and drops from the shared memory what does not pass. The records stay, so nothing is taken
 * for stopped. The caller holds the lock of the run directory. */
void vet_memory(const struct vet *vet);

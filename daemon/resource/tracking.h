/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tracks each part of a resource from before it is up until it is known to be down. A run record
 * lets a later worker adopt or stop the part, and a ledger entry lets the guard stop it in time. A
 * resource that runs everywhere has no lease, and so no ledger entry.
 */
#pragma once

#include "daemon/io/file.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"

/* Fills in the fields that all run records of a resource have in common. */
void tracking_init_record(const struct resource *resource, enum run_record_kind kind,
                          struct run_record *run_record);
/* Adds to the run record what is needed to run `stop` and `status` without a configuration. */
void tracking_add_commands(const struct resource *resource, struct run_record *run_record);
/* Writes the run record and the ledger entry of a part. On failure neither exists, and the part
 * must not be started, because it could not be found again. */
enum code tracking_add(const struct resource *resource, const char *what,
                       const struct run_record *run_record, struct error *error);
/* Commits a run record that run_record_draft has already drafted, and adds the part's ledger entry.
 * On failure neither exists. */
enum code tracking_commit(const struct resource *resource, const char *what,
                          const struct run_record *run_record, struct error *error);
enum run_mark {
	MARK_UNCHANGED,
	MARK_UP, /* the resource is up, not just started */
	MARK_STOPPING,
};
/* Updates the resource's own run record, if it has one, with `mark`, the state of its probes, and
 * its configuration. If the write fails, the next worker finds the previous state. */
void tracking_update(const struct resource *resource, enum run_mark mark);
/* Removes a part's run record, ledger entry and output pipe. */
void tracking_remove(const struct resource *resource, const char *what);
/* Removes a part's run record, ledger entry and output pipe, even for a resource that is no longer
 * configured. */
void tracking_remove_part(const struct resource_context *context, const struct resource_part *part,
                          const char *resource);

/* Reads the part's run record. Returns CODE_NOT_FOUND unless it is from this boot, role and
 * epoch. */
enum code tracking_find(const struct resource *resource, const char *what,
                        struct run_record *run_record, struct error *error);
/* Reads any run record of the resource, whichever role it ran for. Returns false if there is
 * none. */
bool tracking_find_any(const struct resource *resource, struct run_record *run_record);
/* Records the resource's new role and epoch. If a record cannot be written, the next worker stops
 * that part. */
void tracking_hand_over(const struct resource *resource);
/* The path for a task's output, from which a later worker can continue reading. Creates its private
 * directory if needed. */
enum code tracking_output_path(const struct resource *resource, const char *what,
                               char path[FILE_PATH_BYTES], struct error *error);
/* Returns whether the guard has killed anything that belongs to the resource's role. */
bool tracking_guard_killed(const struct resource *resource);

/* Calls resource_observe, and saves any change in the run record for the next worker. */
void tracking_observe(struct resource *resource, bool runs);
/* Restores a recorded failure. For the `adopt` of a kind that will either report the failure again
 * or see the resource running. */
void tracking_restore_failure(struct resource *resource, const struct run_record *record);
/* Returns whether the run record describes the same program as `config`. Kinds that run programs
 * use this as `matches` in struct resource_part. */
bool tracking_same_program(const struct resource_context *context,
                           const struct config_resource *config, const struct run_record *record);

/* Returns whether the resource still runs from a start by a version without child_bounds. */
bool tracking_is_unbounded(const struct resource *resource);

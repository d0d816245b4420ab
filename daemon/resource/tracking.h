/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tracks each part of a resource from before it is up until it is known to be down: with a run
 * record, by which a later worker adopts or stops it, and a ledger entry, by which the guard stops
 * it in time. What runs everywhere has no lease, and so no ledger entry.
 */
#pragma once

#include "daemon/io/file.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"

/* Fills in what all records of a resource have in common. */
void tracking_init_record(const struct resource *resource, enum leftover_kind kind,
                          struct leftover *leftover);
/* Adds what it takes to run `stop` and `status` without a configuration. */
void tracking_add_commands(const struct resource *resource, struct leftover *leftover);
/* Writes the record and the ledger entry. On failure there is neither, and the part must not be
 * started: it could not be found again. */
enum code tracking_add(const struct resource *resource, const char *what,
                       const struct leftover *leftover, struct error *error);
/* The same after run_record_draft of this record. */
enum code tracking_commit(const struct resource *resource, const char *what,
                          const struct leftover *leftover, struct error *error);
enum run_mark {
	MARK_UNCHANGED,
	MARK_UP, /* and not only started */
	MARK_STOPPING,
};
/* Brings the record of the resource itself, if there is one, up to date with this state, its probes
 * and its configuration. If that fails, the next worker finds the state before. */
void tracking_update(const struct resource *resource, enum run_mark mark);
/* With the pipe of its output. */
void tracking_remove(const struct resource *resource, const char *what);
/* Works for resources that are no longer configured. */
void tracking_remove_part(const struct resource_site *site, const struct resource_part *part,
                          const char *resource);

/* The record of this boot, role and epoch. CODE_NOT_FOUND: there is none. */
enum code tracking_find(const struct resource *resource, const char *what,
                        struct leftover *leftover, struct error *error);
/* A record of the resource, whatever role it was up for. False: there is none. */
bool tracking_find_any(const struct resource *resource, struct leftover *leftover);
/* Records the resource's new role and epoch. If a record cannot be written, the next worker stops
 * that part. */
void tracking_hand_over(const struct resource *resource);
/* The path for a task's output, from which a later worker can continue reading. Creates its private
 * directory if needed. */
enum code tracking_output_path(const struct resource *resource, const char *what,
                               char path[FILE_PATH_BYTES], struct error *error);
/* Whether the guard brought down something of its role. */
bool tracking_guard_killed(const struct resource *resource);

/* resource_observe; a change is recorded for the next worker. */
void tracking_observe(struct resource *resource, bool runs);
/* For the `adopt` of a kind that will report that failure again, or see the resource run. */
void tracking_restore_failure(struct resource *resource, const struct leftover *record);
/* `matches` of struct resource_part, for kinds that run programs. */
bool tracking_same_program(const struct resource_site *site, const struct config_resource *config,
                           const struct leftover *record);

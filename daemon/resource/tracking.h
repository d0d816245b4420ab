/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What tells of a resource's part that is up on this host, from before it is up until it is known
 * to be down: a record in the run directory, by which a later incarnation of the daemon takes it
 * over or ends it, and an entry of the ledger, by which the guard brings it down in time. Knows no
 * kind.
 */
#pragma once

#include "daemon/io/file.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"

/* Fills in what all records of a resource have in common. */
void run_tracking_begin(const struct resource *resource, enum leftover_kind kind,
                        struct leftover *leftover);
/* On failure there is no trail, and the thing must not be up: nobody would find it. */
enum code run_tracking_leave(const struct resource *resource, const char *what,
                             const struct leftover *leftover, struct error *error);
/* The same after leftover_draft of this record. */
enum code run_tracking_commit(const struct resource *resource, const char *what,
                              const struct leftover *leftover, struct error *error);
enum run_mark {
	MARK_UNCHANGED,
	MARK_UP, /* and not only started */
	MARK_STOPPING,
};
/* Brings the record of the resource itself, if there is one, up to date with this state, its probes
 * and its configuration. If that fails, the next incarnation of the daemon finds the state
 * before. */
void run_tracking_mark(const struct resource *resource, enum run_mark mark);
/* With the pipe of its output. */
void run_tracking_forget(const struct resource *resource, const char *what);
/* Also of a resource that is not there any more. */
void run_tracking_forget_part(const struct resource_site *site, const struct resource_part *part,
                              const char *resource);

/* The record of this boot, role and epoch. CODE_NOT_FOUND: there is none. */
enum code run_tracking_find(const struct resource *resource, const char *what,
                            struct leftover *leftover, struct error *error);
/* A record of the resource, whatever role it was up for. False: there is none. */
bool run_tracking_last(const struct resource *resource, struct leftover *leftover);
/* Its role and epoch are others now, and what is up of it goes on for these. Where the record
 * cannot be written, the next incarnation of the daemon ends it. */
void run_tracking_hand_over(const struct resource *resource);
/* Where the output of a task goes, for a later incarnation to read on: a path in a directory that
 * is open to nobody else, and made if it is missing. */
enum code run_tracking_output(const struct resource *resource, const char *what,
                              char path[FILE_PATH_BYTES], struct error *error);
/* Whether the guard brought down something of its role. */
bool run_tracking_was_struck(const struct resource *resource);

/* resource_observe; a change is recorded for the next worker. */
void run_tracking_observe(struct resource *resource, bool runs);
/* For the `adopt` of a kind that will report that failure again, or see the resource run. */
void run_tracking_recall_failure(struct resource *resource, const struct leftover *record);
/* `matches` of struct resource_part, for kinds that run programs. */
bool tracking_same_program(const struct resource_site *site, const struct config_resource *config,
                           const struct leftover *record);

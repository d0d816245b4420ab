/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The owner of a replicated role maintains the role's in-sync set. `role` is always a setup role
 * that lists this member.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns whether this node owns the role, and the newest in-sync set contains this node and is
 * committed at the owner's epoch. */
bool in_sync_is_committed(const struct member *m, uint8_t role, struct instant now);
/* Returns whether this node's disk refuses the newest record. Other members never hear of a record
 * that is not on this disk. */
bool in_sync_cannot_commit(const struct member *m, uint8_t role);
/* Returns whether rules R1 and R2 (in_sync.c) allow the role to start. The result is true for a
 * role without replicated data. */
bool in_sync_allows_start(const struct member *m, uint8_t role, struct instant now);
/* The other nodes for which the primary has to wait. Valid while in_sync_is_committed. */
uint16_t in_sync_awaited(const struct member *m, uint8_t role);
/* Returns whether a pending move needs nothing but a checkpoint, or nothing at all. */
bool in_sync_target_is_ready(const struct member *m, uint8_t role, struct instant now);
/* Returns whether the primary expects a replica to connect or catch up in a moment. */
bool in_sync_is_changing(const struct member *m, uint8_t role);

/* Seeds the role at an operator's command, on the owner: gives the local copy a new id, and then
 * makes the copy the only member of the in-sync set. replication.lead.seed is 0 again when that set
 * is written, and seed_has_failed is set if it never will be. */
void in_sync_seed(struct step *step, uint8_t role);

enum move_wait { MOVE_GO, MOVE_WAIT, MOVE_BUSY };
/* Prepares an operator's move of the role to `target`; call it in every step until the request is
 * answered. Returns MOVE_WAIT while the target is being brought into the in-sync set, or the
 * primary is writing a checkpoint. */
enum move_wait in_sync_prepare_move(struct step *step, uint8_t role, uint8_t target,
                                    uint64_t requester, uint64_t request);

/* Handles EVENT_COPY, the driver's status, for the owner's in-sync set. */
void in_sync_hear(struct step *step, uint8_t role, const struct copy_status *status);
/* Maintains the in-sync set. Call it in every step, after the lease was renewed. */
void in_sync_update(struct step *step, uint8_t role);
/* Fills in the whole report on the role's copies. *report must be all zero beforehand. */
void in_sync_fill_report(const struct member *m, uint8_t role, struct instant now,
                         struct copy_report *report);

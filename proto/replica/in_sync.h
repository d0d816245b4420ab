/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The owner of a replicated role keeps its in-sync set. `role` is one of the setup that lists this
 * member.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* This node owns the role, and the newest set has it and is committed at its epoch. */
bool in_sync_is_committed(const struct member *m, uint8_t role, struct instant now);
/* Its own disk refuses the newest record, and no other member hears of one that is not there. */
bool in_sync_cannot_commit(const struct member *m, uint8_t role);
/* R1 and R2. True for a role without replicated data. */
bool in_sync_allows_start(const struct member *m, uint8_t role, struct instant now);
/* The other nodes for which the primary has to wait. Valid while in_sync_is_committed. */
uint16_t in_sync_awaited(const struct member *m, uint8_t role);
/* Whether a pending move needs nothing but a checkpoint, or nothing at all. */
bool in_sync_target_is_ready(const struct member *m, uint8_t role, struct instant now);
/* Whether the primary expects a replica to connect or catch up in a moment. */
bool in_sync_is_changing(const struct member *m, uint8_t role);

/* For an operator's command, as the owner: gives the local copy a new id, and then makes it the
 * only member of the set. replication.lead.seed is 0 again when that set is written, and
 * seed_has_failed is set if it never will be. */
void in_sync_seed(struct step *step, uint8_t role);

enum move_wait { MOVE_GO, MOVE_WAIT, MOVE_BUSY };
/* An operator's request to move the role to `target`, in every step until it is answered.
 * MOVE_WAIT: the target is being brought into the set, or the primary is writing a checkpoint. */
enum move_wait in_sync_prepare_move(struct step *step, uint8_t role, uint8_t target,
                                    uint64_t requester, uint64_t request);

/* EVENT_COPY. */
void in_sync_hear(struct step *step, uint8_t role, const struct copy_status *status);
/* In every step, after the lease was renewed. */
void in_sync_update(struct step *step, uint8_t role);
/* The whole report; *report is all zero before. */
void in_sync_fill_report(const struct member *m, uint8_t role, struct instant now,
                         struct copy_report *report);

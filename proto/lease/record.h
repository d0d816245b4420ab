/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What must be on disk: operators' decisions, reserved epochs and the longest promise.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

void record_hear(struct step *step, uint8_t role, const struct record *record);
/* Returns whether no further record can follow this one in its epoch. */
bool record_is_last(const struct record *record);
/* Returns whether nothing was decided since the command whose request.follows is `follows`. */
bool record_is_followed(const struct record *record, uint64_t follows);
void record_write(struct step *step, uint8_t role, enum wanted wanted);
/* Writes `set` to the role's record as the next version of the in-sync set. */
void record_write_set(struct step *step, uint8_t role, const struct in_sync_set *set);
void record_restamp(struct step *step, uint8_t role);
/* Returns whether the role's record is on the disks of a majority. */
bool record_is_decided(const struct member *m, uint8_t role, struct instant now);
/* Handles an EVENT_PERSISTED that reports a newer snapshot than the previous event did. */
void record_persisted(struct step *step, uint64_t write_seq);
void record_reserve(struct step *step);
void record_need_promise(struct step *step, struct span promise);
/* Stores the promise for another node's timing in advance, so that no takeover waits for a disk. */
void record_expect_promise(struct step *step, struct timing timing);
/* Returns what must be stored on disk about this member's vote in the role. */
struct stored_vote record_vote_of(const struct member *m, const struct role *role);

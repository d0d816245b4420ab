/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What must be on disk: operators' decisions, reserved epochs and the longest promise.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void record_hear(struct step *step, uint8_t role, const struct record *record);
/* None can follow it at its epoch. */
bool record_is_last(const struct record *record);
/* Whether nothing was decided since a command was typed with this request.follows. */
bool record_is_followed(const struct record *record, uint64_t follows);
void record_write(struct step *step, uint8_t role, enum wanted wanted);
/* Gives it the next version. */
void record_write_set(struct step *step, uint8_t role, const struct in_sync_set *set);
void record_restamp(struct step *step, uint8_t role);
/* On the disks of a majority. */
bool record_is_decided(const struct member *m, uint8_t role, struct instant now);
/* EVENT_PERSISTED, for a later snapshot than before. */
void record_persisted(struct step *step, uint64_t write_seq);
void record_reserve(struct step *step);
void record_need_promise(struct step *step, struct span promise);
/* A node has this timing. Its promise is stored ahead, so that no takeover waits for a disk. */
void record_expect_promise(struct step *step, struct timing timing);
/* What the disk has to know of the vote in this role. */
struct stored_vote record_vote_of(const struct member *m, const struct role *role);

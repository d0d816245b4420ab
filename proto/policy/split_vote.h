/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resolves split votes, in which several nodes request votes for a role at the same time. Call
 * these functions only while this member is seeking the role.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Tracks whether the vote is split. Call it in every step, before split_vote_is_lost and
 * split_vote_spent_epoch. */
void split_vote_update(struct step *step, uint8_t role);
/* Returns true if another node owns the role, or requests votes for it and takes precedence. */
bool split_vote_is_lost(const struct step *step, uint8_t role);
/* Returns true if another node has requested this member's epoch, or a later one, and has given
 * way. If that node is not heard here, the voters' reports show the request. Returns true once for
 * each such node in an attempt. */
bool split_vote_spent_epoch(struct step *step, uint8_t role);

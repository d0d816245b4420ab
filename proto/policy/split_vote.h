/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Nodes that request votes for a role at the same time. Only for a claim that is seeking.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* In every step, before the other two. */
void split_vote_update(struct step *step, uint8_t role);
/* Another node owns the role, or seeks it and takes precedence. */
bool split_vote_is_lost(const struct step *step, uint8_t role);
/* Another node has requested this epoch, or a later one, and has given way. If that node is not
 * heard here, the voters show it. True once for each such node in an attempt. */
bool split_vote_spent_epoch(struct step *step, uint8_t role);

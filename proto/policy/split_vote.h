/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Nodes that request votes for a role at the same time: what split_vote.c offers to election.c.
 * Private to proto/. All functions are for a role that this member seeks.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* In every step, before the other two. */
void contest_update(struct step *step, uint8_t role);
/* Another node owns the role, or seeks it and takes precedence. */
bool contest_is_lost(const struct step *step, uint8_t role);
/* Another node has requested this epoch, or a later one, and has given way. If that node is not
 * heard here, the voters show it. */
bool contest_has_spent_epoch(const struct step *step, uint8_t role);

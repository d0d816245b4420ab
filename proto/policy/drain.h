/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The other members store that a node is drained, and remind the node if it has lost its state.
 */
#pragma once

#include "proto/state/step.h"

/* Stores what the newest page of `sender` says about its own pause. */
void drain_note(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Adopts a reminder for this node from a fresh page. */
void drain_hear_reminder(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Adds a reminder to the first page, if a node needs one and there is room. */
void drain_fill_page(const struct member *m, struct heartbeat *page);

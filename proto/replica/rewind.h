/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether a rebuild may discard writes, or has to keep them aside. In all functions, `role`
 * has a copy on this node.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Notes whether the sender was interrupted between its last page and this one, which is newer. Call
 * it before the page becomes the sender's `heard`. */
void rewind_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Collects or discards the evidence that a rewind is safe. Must be called in every step. */
void rewind_update(struct step *step, uint8_t role);
/* Returns whether this node, as the primary, can prove that it has all acknowledged writes of
 * `node`. */
bool rewind_is_proven(const struct member *m, uint8_t role, uint8_t node);
/* Returns whether the local copy may discard the writes that `primary` lacks. */
bool rewind_is_allowed(const struct member *m, uint8_t role, uint8_t primary);

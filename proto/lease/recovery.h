/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recovery of a member that has lost its stored state.
 */
#pragma once

#include "proto/state/step.h"

/* Begins a later incarnation if `heard`, this member's stamp as `sender` echoes it, is ahead. */
void recovery_incarnation(struct step *step, uint8_t sender, struct stamp heard);
void recovery_update(struct step *step);
/* Sets m->relearning, after the voters have changed. */
void recovery_refresh(struct member *m);
/* Ends the abstention once all forgotten promises have expired. Call it first in every step. */
void abstention_update(struct step *step);
/* Draws a random m->next_state_id, unless this member already has a state id. */
void recovery_need_state_id(struct step *step);

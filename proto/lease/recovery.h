/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recovery of a member that has lost its stored state.
 */
#pragma once

#include "proto/state/step.h"

/* `sender` echoes this stamp of this member. */
void recovery_incarnation(struct step *step, uint8_t sender, struct stamp heard);
void recovery_update(struct step *step);
/* Sets m->relearning, after the voters have changed. */
void recovery_refresh(struct member *m);
/* First in every step: ends the abstention once all forgotten promises have expired. */
void abstention_update(struct step *step);
/* Draws m->next_state_id, unless this member has one. */
void recovery_need_state_id(struct step *step);

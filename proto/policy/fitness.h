/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This member's own fitness for a role.
 */
#pragma once

#include "proto/state/step.h"
/* Returns true if the previous owner has just named this member as its successor. */
bool fitness_is_successor(const struct step *step, uint8_t role);
/* Returns the first condition that keeps this member from the role now, or CONDITION_NONE. The
 * code is for display; decisions read its effect. */
enum condition_code fitness_of(const struct member *m, uint8_t role, struct instant now);
enum condition_effect fitness_effect(const struct member *m, uint8_t role, struct instant now);
/* Returns true if this member owns a role, or is fit for one. */
bool fitness_has_use(const struct member *m, struct instant now);

/* Clients must be unable to reach this member for this many heartbeats before it gives a role up;
 * see client_path.c. */
enum { DOUBT_HEARTBEATS = 4 };
bool client_path_is_cut_off(const struct member *m, uint8_t role, struct instant now);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This member's own fitness for a role.
 */
#pragma once

#include "proto/state/step.h"
/* The owner before has named this member, a moment ago. */
bool fitness_is_successor(const struct step *step, uint8_t role);
/* UNFIT_NOT: it is fit. */
enum unfit fitness_of(const struct member *m, uint8_t role, struct instant now);
/* Whether it owns a role, or is fit for one. */
bool fitness_has_use(const struct member *m, struct instant now);

/* For so long clients must be unable to reach it before it gives a role up; see client_path.c. */
enum { DOUBT_HEARTBEATS = 4 };
bool client_path_is_cut_off(const struct member *m, uint8_t role, struct instant now);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Forced quorum: voters that an operator declares, and members that wait for them.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

void force_requested(struct step *step, const struct event *event);
/* Returns whether this member is a voter of the forced generation in `report`, and knows something
 * that makes the force unsafe. */
bool force_is_contested(const struct member *m, const struct generation_report *report);
/* Call it when this member has entered a generation. `is_forced` says that the generation descends
 * from a different force than the previous one. */
void force_entered(struct step *step, bool is_forced);
void force_update(struct step *step);

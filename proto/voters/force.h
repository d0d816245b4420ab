/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Voters that an operator declares, and members that wait for them.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void forced_typed(struct step *step, const struct event *event);
/* This node of a pair becomes the only voter; see pair.c for when it may. */
void forced_go_on_alone(struct step *step, const char *why);
/* Whether this member is named there, and knows what makes it unsafe. */
bool forced_is_refused(const struct member *m, uint8_t sender,
                       const struct generation_report *report);
/* This member has come into another chain. */
void forced_entered(struct step *step);
void forced_update(struct step *step);

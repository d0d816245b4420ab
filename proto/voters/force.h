/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Forced quorum: voters that an operator declares, and members that wait for them.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void force_requested(struct step *step, const struct event *event);
/* This node of a pair becomes the only voter; see two_node.c for when it may. */
void force_continue_alone(struct step *step, const char *why);
/* Whether this member is named there, and knows what makes it unsafe. */
bool force_is_refused(const struct member *m, uint8_t sender,
                      const struct generation_report *report);
/* This member has come into another chain. */
void force_entered(struct step *step);
void force_update(struct step *step);

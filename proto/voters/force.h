/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Forced quorum: voters that an operator declares, and members that wait for them.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void force_requested(struct step *step, const struct event *event);
/* Whether this member is named there, and knows what makes it unsafe. */
bool force_is_contested(const struct member *m, const struct generation_report *report);
/* This member has entered a generation; `is_forced`: one that descends from another force. */
void force_entered(struct step *step, bool is_forced);
void force_update(struct step *step);

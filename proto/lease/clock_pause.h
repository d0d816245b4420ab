/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether the own clock stood still: what clock_pause.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void clock_pause_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
void clock_pause_update(struct step *step);
/* Before m->now is set. */
void clock_notice_gap(struct step *step);

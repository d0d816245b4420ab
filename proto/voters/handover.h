/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When earlier sets of voters no longer matter.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void handover_hear(struct member *m, const struct heartbeat *page);
void handover_update(struct step *step);
/* The voters that this member has not learned from in its generation, as a set. */
uint16_t handover_awaited(const struct member *m, struct instant now);

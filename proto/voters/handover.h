/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides when earlier sets of voters no longer matter.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

void handover_hear(struct member *m, const struct heartbeat *page);
void handover_update(struct step *step);
/* Returns whether this is a forced generation that its voters alone cannot open; see force.c. */
bool handover_is_contested(const struct member *m);
/* Returns the set of members that this member has not yet learned from in its generation. */
uint16_t handover_awaited(const struct member *m, struct instant now);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who is heard on which path by whom, as the pages say: whether clients on the network of a role's
 * address can reach this member there.
 * What client_path.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* What the newest page of this peer says of the others. */
void hearing_take(struct step *step, uint8_t sender, const struct heartbeat *page);
/* After what was heard: since when nobody hears this member on a network of the role. */
void hearing_update(struct step *step, uint8_t role);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether clients on the network of a role's address can reach this member, by which members hear
 * it there.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* What the newest page of this peer says of the others. */
void client_path_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* After a page: tracks since when this member is unheard on a network of the role. */
void client_path_update(struct step *step, uint8_t role);

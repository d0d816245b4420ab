/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges whether clients on the network of a role's address can reach this member, from which other
 * members hear it on that network.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Records which members the sender hears on which paths, from the sender's newest page. */
void client_path_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Tracks since when this member has been unheard on a network of the role. Call it after a page. */
void client_path_update(struct step *step, uint8_t role);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Members that return during a takeover, and would make the others wait for their disks.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* The newest report of `peer` on the role has arrived on `page`. True if the role is decided
 * without that member for now. */
bool rejoin_hear(struct step *step, uint8_t role, uint8_t peer, const struct heartbeat *page);
/* Whether that still holds: a hand-over ends it, and so does time. */
bool rejoin_is_deferred(const struct member *m, uint8_t role, uint8_t peer, struct instant now);

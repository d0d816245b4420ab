/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Members that return in the middle of a takeover, and for which the others would first have to
 * write to their disks. Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* The newest report of `peer` on the role has arrived on `page`. True if the role is decided
 * without that member for now. */
bool latecomer_hear(struct step *step, uint8_t role, uint8_t peer, const struct heartbeat *page);
/* Whether that still holds: a hand-over ends it, and so does time. */
bool latecomer_is_put_off(const struct member *m, uint8_t role, uint8_t peer, struct instant now);

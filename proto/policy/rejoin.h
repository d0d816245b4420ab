/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Members that return during a takeover, and would make the others wait for their disks.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Called when the newest report of `peer` on the role has arrived on `page`. Returns true if the
 * role's election proceeds without that peer for now. */
bool rejoin_hear(struct step *step, uint8_t role, uint8_t peer, const struct heartbeat *page);
/* Returns true while the role's election still proceeds without `peer`. A handover ends the
 * deferral, and so does a timeout. */
bool rejoin_is_deferred(const struct member *m, uint8_t role, uint8_t peer, struct instant now);

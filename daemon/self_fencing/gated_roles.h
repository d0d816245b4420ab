/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which of the roles with `release = gate` have a packet gate on this host. Knows no leases; what
 * follows from it is proto/lease/gated.c.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/self_fencing/gatekeeper.h"

/* All zero at first. */
struct gated_roles {
	bool is_known;
	uint64_t silenced; /* as in EVENT_GATES */
};

/* True: the member has to be told; the log has been. Never where no role of this node asks. */
bool gated_roles_look(struct gated_roles *roles, const struct gatekeeper *keeper);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the journal learns of a role on this node, above all when it stops serving its clients and
 * when it serves them again. Decides nothing.
 */
#pragma once

#include "daemon/resource/role_state.h"

/* It does not run, but the group takes it for up until its grace period or maintenance is over. */
bool role_is_left_alone(const struct local_role *role, uint8_t slot);
/* Fills in the role and its epoch. */
void role_record(const struct local_role *role, struct resource_change change);
/* After any change: records where an outage begins, and where one ends without a new owner. */
void role_record_service(struct local_role *role);

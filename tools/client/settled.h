/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether a status shows a cluster that has finished reacting to a start, a reload or a new member.
 */
#pragma once

#include "tools/status_types.h"

/* Whether every wanted role is up, and each reachable member votes as the configuration says. The
 * cluster may be degraded for a reason that waiting does not remove, such as a member that is off.
 */
bool status_is_settled(const struct status *status);

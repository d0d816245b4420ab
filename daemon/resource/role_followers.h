/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A restart in place across `with`: the roles that follow another one on this node are dependents
 * of all its resources. The order of their starts and releases is the member's
 * (proto/policy/placement.c).
 */
#pragma once

#include "daemon/resource/role_state.h"

/* Suspends the followers of roles that restart, lets those stop whose followers are down, and
 * resumes the followers of those that are up again. Called from the loop after each change of a
 * role that leads or follows; `roles` are all of the configuration. */
void role_followers_update(struct local_role *roles, uint8_t count);

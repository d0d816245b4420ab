/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An operator's restart or reload, from the name of a resource to a verdict. Private to the runner.
 */
#pragma once

#include "daemon/resource/role_state.h"

/* As runner_command. */
void role_command(struct local_role *role, uint64_t resource, bool reloads);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An operator's restart or reload, from the name of a resource to a verdict. Private to the runner.
 */
#pragma once

#include "daemon/resource/role_state.h"

/* As runner_command, for roles[index]; the others may share the resource. */
void role_command(struct local_role *roles, uint8_t count, uint8_t index, uint64_t resource,
                  bool reloads);

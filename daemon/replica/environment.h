/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The environment variables of a driver; see ENVIRONMENT in failoverd-driver(7).
 */
#pragma once

#include "daemon/resource/task.h"
#include "proto/state/copy_state.h"

/* Adds the driver's variables to those from task_call_fill. `order` refers to members of `setup`;
 * both may be NULL for a verb that needs no order. */
void driver_add_variables(struct task_environment *environment,
                          const struct config_resource *resource, const struct setup *setup,
                          const struct copy_order *order);
/* Adds only the driver variables that can change between two verbs. */
void driver_add_order(struct task_environment *environment, const struct config_resource *resource,
                      const struct setup *setup, const struct copy_order *order);

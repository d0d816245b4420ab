/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type health_port: a TCP port that is open on the owner only, for a load balancer.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"

/* Builds the command for a health port. `action` is "serve", or "try", which only opens the port
 * and closes it again. */
void health_port_command(const struct config_resource *resource, const char *action,
                         struct command *command);
/* Fills in the built-in commands of a health port; see add_commands in resource_type.h. */
void health_port_add_commands(struct config_resource *resource, const struct config_member *self);

extern const struct rule health_port_rules[];

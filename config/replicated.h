/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `replicated`: the commands of their drivers, the variables that describe the
 * cluster, and the rules. See failoverd-driver(7).
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"

/* The index of the role's replicated resource; CONFIG_RESOURCES_MAX: it has none. */
uint8_t replicated_of(const struct config *config, uint8_t role);
/* Whether the role's data is on DRBD, so that each node mounts a disk of its own. */
bool replicated_is_drbd(const struct config *config, uint8_t role);
/* Whether the positions of the role's copies are bytes. Those of a directory are times. */
bool replicated_counts_bytes(const struct config *config, uint8_t role);
/* How many nodes the role of `resource` has. */
unsigned replicated_node_count(const struct config_resource *resource);
/* The parameter's value that says where its data is, borrowed; "": none does, or the driver is not
 * one of ours. */
const char *replicated_place(const struct config_resource *resource);
/* The driver of `resource` with that verb. A run record is enough to define the resource. */
void replicated_command(const struct config_resource *resource, const char *verb,
                        struct command *command);
/* Fills in `peers` of these resources, and what the protocol needs to know of their roles. */
void replicated_complete(struct config *config);

/* For field.c. */
enum code replicated_parse_driver(const char *text, char *driver, struct error *error);
/* For resource_type.h. */
void replicated_add_commands(struct config_resource *resource, const struct config_member *self);
extern const struct rule replicated_rules[];

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The [role] sections: nodes, resources and their dependencies, and constraints between roles. At
 * run time, proto/policy/placement.c applies the constraints.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* For field.c. Adds a role to the uint64_t set at `at`. */
enum code take_other_role(const struct field *field, void *at, const char *text,
                          struct error *error);
bool format_other_roles(const void *at, const struct config *config, struct text *out);

/* Makes never_with and avoid symmetric, and sets the default of after_timeout. */
void constraints_complete(struct setup *setup);

/* These functions parse and print the lists of a role, for field.c. `at` is a struct setup_role for
 * nodes, and a struct config_role for resources. */
enum code take_role_node(const struct field *field, void *at, const char *text,
                         struct error *error);

bool format_role_nodes(const void *at, const struct config *config, struct text *out);

enum code take_role_resource(const struct field *field, void *at, const char *text,
                             struct error *error);

bool format_role_resources(const void *at, const struct config *config, struct text *out);

/* The roles, as bits, that list config->resources[resource]. */
uint64_t roles_listing(const struct config *config, uint8_t resource);

/* Gives each role without a `nodes` key all nodes, ordered to spread these roles evenly. */
void spread_roles(struct setup *setup);

/* Adds one item of `needs`; `at` is the resource. */
enum code take_need(const struct field *field, void *at, const char *text, struct error *error);
bool format_needs(const void *at, const struct config *config, struct text *out);

/* Returns the positions, as bits, of the resources that the resource at `place` needs directly or
 * indirectly. A resource without a `needs` key needs all that precede it. */
slot_set needs_of(const struct config *config, uint8_t role, uint8_t place);
/* Returns the positions, as bits, of the resources whose restart in place also restarts the
 * resource at `place`: that resource stops before them and starts after them, and in turn restarts
 * its own dependents. A non-critical resource restarts a critical one only if the critical one
 * names it in `needs`. */
slot_set needs_restarted_by(const struct config *config, uint8_t role, uint8_t place);

extern const struct rule role_rules[];
extern const struct rule everywhere_rules[]; /* defined in everywhere.c */

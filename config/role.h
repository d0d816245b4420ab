/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What roles have to do with each other: how those keys are read and printed, and what cannot work.
 * For the tables of field.c and rules.c. What comes of it at run time is in
 * proto/policy/placement.c.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* One more role of a set; `at` is the uint64_t of a struct setup_role with a bit for each. */
enum code take_other_role(const struct field *field, void *at, const char *text,
                          struct error *error);
bool format_other_roles(const void *at, const struct config *config, struct text *out);

/* What holds in both directions may stand with one role: with the other it is added here. */
void constraints_complete(struct setup *setup);

/* `at` is a struct setup_role, of the other a struct config_role. */
enum code take_role_node(const struct field *field, void *at, const char *text,
                         struct error *error);

bool format_role_nodes(const void *at, const struct config *config, struct text *out);

enum code take_role_resource(const struct field *field, void *at, const char *text,
                             struct error *error);

bool format_role_resources(const void *at, const struct config *config, struct text *out);

/* --- spread:
 * The nodes of a role whose section names none. The result is an ordinary list of nodes: the
 * protocol knows nothing of this.
 */

/* Gives every role without nodes all of them, in an order that spreads these roles evenly. */
void spread_roles(struct setup *setup);

/* --- needs:
 * Which resources of a role need which others: how the key `needs` is read and printed, and what
 * cannot work. For the tables of field.c and rules.c. What comes of it at run time is in
 * daemon/resource/group.c.
 */

/* One more of the list; `at` is the resource. */
enum code take_need(const struct field *field, void *at, const char *text, struct error *error);
bool format_needs(const void *at, const struct config *config, struct text *out);

/* What the resource at `place` of the role needs, with all that those need: places, as bits. One
 * that does not say needs all before it. */
uint16_t needs_of(const struct config *config, uint8_t role, uint8_t place);
/* The places, as bits, that stop before the resource at `place` restarts in place and start after
 * it. Those in turn restart their own dependents. A resource that is not critical restarts a
 * critical one only if that names it in `needs`. */
uint16_t needs_dependents(const struct config *config, uint8_t role, uint8_t place);

extern const struct rule role_rules[];

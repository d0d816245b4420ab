/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Questions about the status that several commands ask. A lookup that finds nothing returns an item
 * that is not present; see decode.h.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/base/json.h"
#include "proto/base/limits.h"
#include "tools/client/paint.h"
#include "tools/status_types.h"

enum { VIEW_CELL_BYTES = 48 };

/* Formats a number of milliseconds as "35 ms", "12.3 s" or "5 min". */
void view_ms(double ms, char out[VIEW_CELL_BYTES]);
/* As view_ms, but writes "-" if the number is unknown. */
void view_optional_ms(struct optional_number ms, char out[VIEW_CELL_BYTES]);
enum paint_colour view_colour(enum status_severity severity);
/* Formats the generation of the voter set: "generation 7" or "generation 0, forced". Writes "" if
 * the voters have never changed. */
void view_generation(const struct status_generation *generation, char out[VIEW_CELL_BYTES]);
/* Returns whether the member is a passive witness, that is, a store rather than a host. */
bool view_is_passive(const struct status_member *member);
/* Returns the name of the first critical resource that is not up on the owner, or nullptr. */
const char *view_missing(const struct status_role *role);
/* Returns the member's entry among the nodes of the role. */
const struct status_role_node *view_node(const struct status_role *role, const char *member);
/* Whether the role, or one of its resources, is in maintenance. */
bool view_in_maintenance(const struct status_role *role);

/* --- the order of roles */

enum role_order { ORDER_FILE, ORDER_TROUBLE, ORDER_OWNER, ORDER_PRIORITY };
enum { ROLE_ORDERS = ORDER_OWNER + 1 }; /* the number of orders that the screen offers */

/* Returns the name of the sort order, for display. */
const char *role_order_name(enum role_order order);
/* Sorts the roles of `status`. Roles that compare equal keep their order. */
void role_order_apply(struct status *status, enum role_order order);
/* Replaces `name` with the name of the role `by` places further down the list, or with that of the
 * first role if `name` is unknown. */
void role_order_step(const struct status *status, char name[NAME_BYTES], int by);
/* Returns the index of the role, or the number of roles if the name is unknown. */
int role_order_place(const struct status *status, const char *name);

/* --- replicated data */

const struct status_role_replication_copy *copy_on(const struct status_role *role,
                                                   const char *node);
/* Returns whether the data copy is in sync. The primary's copy counts as in sync too. */
bool copy_is_in_sync(const struct status_role_replication_copy *copy);

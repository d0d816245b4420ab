/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Helpers for reading the status document. A missing value reads as null, so that clients and
 * daemons of adjacent versions work together.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/base/json.h"
#include "proto/base/limits.h"

enum { VIEW_CELL_BYTES = 48 };

/* Formats a number of milliseconds as "35 ms", "12.3 s" or "5 min", and null as "-". */
void view_ms(const cJSON *item, char out[VIEW_CELL_BYTES]);
/* Writes the names of the member's flags that are set, with a space before each. */
void view_flags(const cJSON *member, char *out, unsigned size);
/* Formats the generation of the voter set: "generation 7" or "generation 0, forced". Writes "" if
 * the voters have never changed. */
void view_generation(const cJSON *status, char out[VIEW_CELL_BYTES]);
/* Returns whether the member is a passive witness, that is, a store rather than a host. */
bool view_is_passive(const cJSON *member);
/* Describes the health of a passive witness: "answers in 3 ms", or what is wrong. */
void view_store(const cJSON *member, char *out, unsigned size);
/* Returns the name of the first critical resource that is not up on the owner, or NULL. The name is
 * borrowed from `role`, which is a role's status object or a line of `follow`. */
const char *view_missing(const cJSON *role);
/* Returns the member's entry in the role's status object, or NULL if the role does not list it. */
const cJSON *view_node(const cJSON *role, const char *member);
/* Whether the role, or one of its resources, is in maintenance. */
bool view_in_maintenance(const cJSON *role);

/* --- the order of roles */

enum role_order { ORDER_FILE, ORDER_TROUBLE, ORDER_OWNER, ORDER_PRIORITY };
enum { ROLE_ORDERS = ORDER_OWNER + 1 }; /* the number of orders that the screen offers */

/* Returns the name of the sort order, for display. */
const char *role_order_name(enum role_order order);
/* Sorts the roles of `status`, which may be NULL. Roles that compare equal keep their order. */
void role_order_apply(cJSON *status, enum role_order order);
/* Replaces `name` with the name of the role `by` places further down the list, or with that of the
 * first role if `name` is unknown. */
void role_order_step(const cJSON *status, char name[NAME_BYTES], int by);
/* Returns the index of the role, or the number of roles if the name is unknown. */
int role_order_place(const cJSON *status, const char *name);

/* Returns the status of the role's data copies, or NULL if the role has no replicated data. */
const cJSON *copies_of(const cJSON *role);
const cJSON *copy_on(const cJSON *role, const char *node); /* NULL if the node has no copy */
/* Returns whether the data copy is in sync. The primary's copy counts as in sync too. */
bool copy_is_in_sync(const cJSON *copy);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Helpers for reading the status document. A missing value reads as null, so that clients and
 * daemons of adjacent versions work together.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/base/json.h"
#include "proto/base/limits.h"

enum { VIEW_CELL_BYTES = 48 };

/* "35 ms", "12.3 s", "5 min", or "-" for null. */
void view_ms(const cJSON *item, char out[VIEW_CELL_BYTES]);
/* The flags of a member that are set, as words with a blank before each. */
void view_flags(const cJSON *member, char *out, unsigned size);
/* "generation 7", "generation 0, forced"; "" while the voters have never changed. */
void view_generation(const cJSON *status, char out[VIEW_CELL_BYTES]);
/* Whether the object of a member is that of a passive witness, which is no host. */
bool view_is_passive(const cJSON *member);
/* "answers in 3 ms", or what is wrong with it; of a passive witness. */
void view_store(const cJSON *member, char *out, unsigned size);
/* The name of the first critical resource that is not up on the owner, borrowed from the object of
 * a role or from a line of `follow`; NULL: there is none. */
const char *view_missing(const cJSON *role);
/* What the object of a role says of this node; NULL: the role does not list it. */
const cJSON *view_node(const cJSON *role, const char *member);
/* Whether the role, or one of its resources, is in maintenance. */
bool view_in_maintenance(const cJSON *role);

/* --- the order of roles */

enum role_order { ORDER_FILE, ORDER_TROUBLE, ORDER_OWNER, ORDER_PRIORITY };
enum { ROLE_ORDERS = ORDER_OWNER + 1 }; /* those that the screen offers */

/* For people. */
const char *role_order_name(enum role_order order);
/* Sorts the roles of `status`, which may be NULL. Those that are equal stay as they were. */
void role_order_apply(cJSON *status, enum role_order order);
/* Sets `name` to the role `by` places further on, or to the first if `name` is unknown. */
void role_order_step(const cJSON *status, char name[NAME_BYTES], int by);
/* The index of the role; the number of roles if it is unknown. */
int role_order_place(const cJSON *status, const char *name);

/* The copies of a role of the status; NULL: it has no replicated data. */
const cJSON *copies_of(const cJSON *role);
const cJSON *copy_on(const cJSON *role, const char *node); /* NULL: there is none */
/* Also of the primary. */
bool copy_is_in_sync(const cJSON *copy);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order of the roles of a status document, and a place in it.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/limits.h"

enum role_order { ORDER_FILE, ORDER_TROUBLE, ORDER_OWNER, ORDER_PRIORITY };
enum { ROLE_ORDERS = ORDER_OWNER + 1 }; /* those that the screen offers */

/* For people. */
const char *role_order_name(enum role_order order);
/* Sorts the roles of `status`, which may be NULL. Those that are equal stay as they were. */
void role_order_apply(cJSON *status, enum role_order order);
/* Makes `name` the role that is so many places behind it: the first one if there is no such. */
void role_order_step(const cJSON *status, char name[NAME_BYTES], int by);
/* How many roles stand before this one; all of them if there is none of that name. */
int role_order_place(const cJSON *status, const char *name);

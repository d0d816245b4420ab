/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lets the typed helpers accept JSON too, until every command uses the generated types.
 */
#pragma once

#include "daemon/main/options.h"
#include "tools/status_types.h"

enum role_order { ORDER_FILE, ORDER_TROUBLE, ORDER_OWNER, ORDER_PRIORITY };
struct turns;
struct gather_question;

bool view_is_passive_json(const cJSON *member);
const char *view_missing_json(const cJSON *role);
const cJSON *view_node_json(const cJSON *role, const char *member);
bool view_in_maintenance_json(const cJSON *role);
void role_order_apply_json(cJSON *status, enum role_order order);
int role_order_place_json(const cJSON *status, const char *name);
const cJSON *copies_of(const cJSON *role);
const cJSON *copy_on_json(const cJSON *role, const char *node);
bool copy_is_in_sync_json(const cJSON *copy);
bool turns_is_up_json(const cJSON *member);
bool status_is_settled_json(const cJSON *json);
void turns_add_json(struct turns *turns, const cJSON *json, const char *name, bool is_node);
bool turns_leave_out_json(struct turns *turns, const cJSON *json, const char *caller,
                          const char *list);
enum exit_code gather_json(const struct options *options, const struct gather_question *question,
                           cJSON **found);
enum code gather_quietly_json(const char *run_dir, const struct gather_question *question,
                              cJSON **found, struct error *error);
enum exit_code client_status_json(const struct options *options, cJSON **status);

/* clang-format off */
#define view_is_passive(a) \
	_Generic((a), cJSON *: view_is_passive_json, \
	    const cJSON *: view_is_passive_json, \
	    default: view_is_passive)(a)
#define view_missing(a) \
	_Generic((a), cJSON *: view_missing_json, \
	    const cJSON *: view_missing_json, \
	    default: view_missing)(a)
#define view_in_maintenance(a) \
	_Generic((a), cJSON *: view_in_maintenance_json, \
	    const cJSON *: view_in_maintenance_json, \
	    default: view_in_maintenance)(a)
#define copy_is_in_sync(a) \
	_Generic((a), cJSON *: copy_is_in_sync_json, \
	    const cJSON *: copy_is_in_sync_json, \
	    default: copy_is_in_sync)(a)
#define turns_is_up(a) \
	_Generic((a), cJSON *: turns_is_up_json, \
	    const cJSON *: turns_is_up_json, \
	    default: turns_is_up)(a)
#define status_is_settled(a) \
	_Generic((a), cJSON *: status_is_settled_json, \
	    const cJSON *: status_is_settled_json, \
	    default: status_is_settled)(a)
#define view_node(a, b) \
	_Generic((a), cJSON *: view_node_json, \
	    const cJSON *: view_node_json, \
	    default: view_node)(a, b)
#define role_order_apply(a, b) \
	_Generic((a), cJSON *: role_order_apply_json, \
	    const cJSON *: role_order_apply_json, \
	    default: role_order_apply)(a, b)
#define role_order_place(a, b) \
	_Generic((a), cJSON *: role_order_place_json, \
	    const cJSON *: role_order_place_json, \
	    default: role_order_place)(a, b)
#define copy_on(a, b) \
	_Generic((a), cJSON * : copy_on_json, \
	    const cJSON * : copy_on_json, default : copy_on)(a, b)
#define turns_add(a, b, c, d) \
	_Generic((b), cJSON *: turns_add_json, \
	    const cJSON *: turns_add_json, \
	    default: turns_add)(a, b, c, d)
#define turns_leave_out(a, b, c, d) \
	_Generic((b), cJSON *: turns_leave_out_json, \
	    const cJSON *: turns_leave_out_json, \
	    default: turns_leave_out)(a, b, c, d)
#define gather(a, b, c) \
	_Generic((c), cJSON * * : gather_json, default : gather)(a, b, c)
#define gather_quietly(a, b, c, ...) \
	_Generic((c), cJSON **: gather_quietly_json, \
	    default: gather_quietly)(a, b, c, __VA_ARGS__)
#define client_status(a, b) \
	_Generic((b), cJSON * * : client_status_json, default : client_status)(a, b)
/* clang-format on */

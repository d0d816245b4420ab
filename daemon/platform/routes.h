/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The routes and routing rules of roles. They are marked as such, so that no removal takes one of
 * the host's own. Nothing here logs, and each call blocks as network_add does.
 */
#pragma once

#include "config/route.h"
#include "daemon/platform/network.h"

/* Returns CODE_UNSUPPORTED if this system does not support role routes; `error` then says what to
 * use instead. */
enum code routes_are_supported(struct error *error);

/* Makes the listener of `network` receive NEWS_ROUTE from now on. */
enum code routes_follow(struct network *network, struct error *error);

/* Replaces the table name in a text for route_read with the table's number on this host, so that a
 * record of the text outlasts the name. Reads small files if there is a name. Returns
 * CODE_NOT_FOUND, with the text unchanged, if the host has no such table. */
enum code routes_resolve(char text[ROUTE_TEXT_BYTES], struct error *error);

/* Returns the interface by which the route's packets leave, or 0 if there is none or it is unknown.
 * Of several interfaces, one without a carrier is preferred. */
unsigned routes_interface(struct network *network, const struct route_entry *entry);

/* Adds the route or rule unless it is present, and sets *is_new if it was added. A route goes
 * before the host's routes with the same destination and metric, and replaces none. */
enum code routes_add(struct network *network, const struct route_entry *entry, bool *is_new,
                     struct error *error);
/* Removes the route or rule. Returns CODE_OK if it is gone; *was_present says whether this call
 * removed it. */
enum code routes_remove(struct network *network, const struct route_entry *entry, bool *was_present,
                        struct error *error);

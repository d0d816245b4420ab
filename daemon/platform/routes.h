/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The routes and routing rules of roles. They are marked as such, so that no removal takes one of
 * the host's. Nothing here logs, and each call waits as network_add does.
 */
#pragma once

#include "config/route.h"
#include "daemon/platform/network.h"

/* CODE_UNSUPPORTED: this system has no such routes; `error` says what to use instead. */
enum code routes_are_supported(struct error *error);

/* Has the listener of `network` hear NEWS_ROUTE from now on. */
enum code routes_follow(struct network *network, struct error *error);

/* Replaces the name of the table in a text for route_read by its number on this host, so that a
 * record of the text outlasts the name. Reads small files if there is a name. CODE_NOT_FOUND: the
 * host has no such table, and the text is unchanged. */
enum code routes_resolve(char text[ROUTE_TEXT_BYTES], struct error *error);

/* The interface by which packets of the route leave; 0: there is none, or it is not known. Of
 * several, it is one without a carrier if there is such. */
unsigned routes_interface(struct network *network, const struct route_entry *entry);

/* Adds the entry unless it is present; *is_new says which. A route goes before those of the host
 * with the same destination and metric, and replaces none. */
enum code routes_add(struct network *network, const struct route_entry *entry, bool *is_new,
                     struct error *error);
/* CODE_OK: the entry is gone; *was_present says whether this call removed it. */
enum code routes_remove(struct network *network, const struct route_entry *entry, bool *was_present,
                        struct error *error);

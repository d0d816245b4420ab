/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds host settings that interfere with a role's address, for `check`. The functions block and
 * change nothing. Each returns CODE_EXISTS with a remedy in `error` if it finds such a setting,
 * CODE_DENIED if this process may not read the settings, and otherwise CODE_OK.
 */
#pragma once

#include "daemon/platform/network.h"

/* Looks for a route of another program that network_flush_route_cache would delete. */
enum code address_check_routes(struct network *network, const struct address *address,
                               struct error *error);
/* Looks for a firewall rule that is meant for the host's own address but would use `address`. */
enum code address_check_redirects(const struct address *address, struct error *error);

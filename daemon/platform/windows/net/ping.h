/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Pings one neighbour on the calling thread.
 */
#pragma once

#include "daemon/platform/windows/net/network.h"

/* Asks the neighbour on the interface by ICMP echo, and without a reply by neighbour resolution.
 * Blocks for up to a few seconds. Returns CODE_OK if it has answered, CODE_TIMEOUT if not, and
 * CODE_UNSUPPORTED if this host was too short of memory to ask. */
enum code ping_neighbour(const struct ip_api *api, unsigned index, const struct address *from,
                         const struct address *to);

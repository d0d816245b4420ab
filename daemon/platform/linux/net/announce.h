/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sends an ARP request or a neighbour solicitation from a place that the caller has looked up.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/network.h"

struct asker {
	unsigned index; /* the interface */
	uint8_t mac[MAC_ADDRESS_BYTES];
	struct address source; /* for IPv6 it may have no family; a link-local one is then used */
};

/* Returns false unless the interface is Ethernet and resolves addresses. */
bool announce_find_mac(struct network *network, unsigned index, uint8_t mac[MAC_ADDRESS_BYTES]);
/* Asks on the packet socket which host has the address. Returns 0 or an errno. */
int announce_ask(int fd, const struct asker *asker, const struct address *address);

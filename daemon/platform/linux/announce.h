/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What sending announcements and listening for rivals have in common: the interface of an address,
 * and the packet socket of its family.
 */
#pragma once

#include <net/if.h>
#include <stdint.h>

#include "daemon/platform/linux/netlink.h"

struct link {
	unsigned index;
	char name[IF_NAMESIZE]; /* now */
	unsigned short type;    /* ARPHRD_ */
	uint8_t station[6];
};

/* The interface that carries the address now. CODE_NOT_FOUND: there is none. */
enum code announce_find_link(struct network *network, const struct network_address *address,
                             struct link *link, struct error *error);
/* Those of the family of the address; part of `network`. */
struct network_frames *announce_frames(struct network *network, const struct address *address);
/* Opens their socket unless it is open. CODE_DENIED: CAP_NET_RAW is missing. */
enum code announce_open(struct network *network, struct network_frames *frames,
                        struct error *error);

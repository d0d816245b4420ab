/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the hosts on one interface's network, and asks whether they answer now. A cached answer
 * never counts. Nothing here waits for an answer, and answers do not wake the event loop.
 */
#pragma once

#include "config/address.h"
#include "daemon/platform/network.h"

enum { NEIGHBOURS_LISTED_MAX = 8 };

/* An address that is absent has no family. */
struct neighbourhood {
	struct address own, gateway;
	unsigned count;
	struct address hosts[NEIGHBOURS_LISTED_MAX]; /* from the cache; recent ones come first */
};

struct neighbours;

/* Returns a null pointer without memory. `network` is borrowed until neighbours_close. */
struct neighbours *neighbours_open(struct network *network, uint8_t family);
void neighbours_close(struct neighbours *neighbours); /* accepts a null pointer */

/* Looks the interface up, which the other functions then use. Returns false if nobody can be asked
 * there: the interface is absent or not Ethernet, or the daemon lacks the right or an address.
 * Blocks as network_add does. */
bool neighbours_survey(struct neighbours *neighbours, const char *interface,
                       struct neighbourhood *found);
/* Returns whether this host sends to the address on that interface without a gateway. That is not
 * so for its own addresses. Blocks as network_add does. */
bool neighbours_is_near(struct neighbours *neighbours, const struct address *address);

/* Returns false if this host could not send the question, so that its silence proves nothing. */
bool neighbours_ask(struct neighbours *neighbours, const struct address *address);
/* Calls `heard` for each answer since the last call. */
void neighbours_read(struct neighbours *neighbours,
                     void (*heard)(void *context, const struct address *address), void *context);

/* --- for the implementations */

/* Adds a host from the cache to the list. Link-local addresses are left out, because they cannot be
 * told from those of other members. */
void neighbourhood_add(struct neighbourhood *found, const struct address *address, bool is_recent);

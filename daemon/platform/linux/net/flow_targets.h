/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds out whether the server that a UDP flow was sent to has gone. The packet filter cannot be
 * asked where it would send the flow now, so this is the only sign that an answered flow is stale.
 */
#pragma once

#include <stdint.h>

#include "config/address.h"

/* A cache of which servers have gone, valid for one pass over the flows. */
struct flow_targets;

/* Returns NULL if memory or descriptors run out. */
struct flow_targets *flow_targets_open(void);
void flow_targets_close(struct flow_targets *targets); /* accepts NULL */

/* Returns whether the UDP server at this address and port has gone; false if in doubt. Blocks for a
 * few requests to the kernel. */
bool flow_target_is_gone(struct flow_targets *targets, const struct address *address,
                         uint16_t port);

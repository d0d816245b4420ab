/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Deletes stale conntrack entries of UDP flows to the addresses of a role.
 *
 * The packet filter decides on a flow's address translation at its first packet, and keeps that
 * decision for as long as the client sends. A flow that arrived before a container published its
 * port, or that was sent to the container's predecessor, would never reach the container. So stale
 * entries are deleted whenever a resource of the role has started or stopped, and whenever a bridge
 * port, such as a container's, comes or goes. A port may be published only some time later, so the
 * deletion is repeated for half a minute.
 *
 * The entry of a working flow must stay. Otherwise the server's next datagram would begin a new
 * flow with another translation, and the client would no longer get its replies.
 */
#pragma once

#include "daemon/resource/resource.h"

struct stale_flows;

/* Creates the deleter of stale conntrack entries. `context` is borrowed. Returns NULL if out of
 * memory. */
struct stale_flows *stale_flows_open(const struct resource_context *context);
/* Schedules the deletion of stale entries for `roles` (one bit for each), in which a server may
 * have started or stopped. The addresses of the roles that they run `with` are included. Another
 * thread does the work. */
void stale_flows_delete(struct stale_flows *flows, uint64_t roles);
void stale_flows_close(struct stale_flows *flows); /* accepts NULL; a running thread continues */

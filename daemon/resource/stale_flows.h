/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Deletes stale conntrack entries of UDP flows to the addresses of a role.
 *
 * The packet filter decides on a flow's address translation at its first packet, and keeps that
 * decision for as long as the client sends. A flow that arrived before a container published its
 * port, or that was sent to the container's predecessor, would never reach it. So the entries are
 * deleted whenever a resource of the role has started. A resource may publish its port only some
 * time after its start, so the entries without a reply are deleted again for half a minute.
 */
#pragma once

#include "daemon/resource/resource.h"

struct stale_flows;

/* `site` is borrowed. NULL: out of memory. */
struct stale_flows *stale_flows_open(const struct resource_site *site);
/* A resource of these roles, one bit for each, has started. The addresses of the roles that they
 * run `with` count as well. A thread does the work. */
void stale_flows_delete(struct stale_flows *flows, uint64_t roles);
void stale_flows_close(struct stale_flows *flows); /* accepts NULL; a running thread continues */

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The probes of one resource, between it and its listener: who listens hears that it is up when all
 * of them have succeeded, and that it failed when one of them has, like what its kind reports.
 * Knows what makes a resource fail, and not what follows from that (group.h).
 *
 * Each probe runs every probe_interval, and has probe_timeout to answer. So a resource that hangs
 * is reported within probe_interval plus probe_fall times probe_timeout.
 */
#pragma once

#include "daemon/resource/resource.h"

/* Opens the resource as `open` of its kind does. If the configuration has probes for it, they take
 * part in all that its `ops` are asked from then on, and end with `close`. */
enum code probing_open(struct resource *resource, struct error *error);

/* Whether one of its probes has not succeeded since it was started or adopted. */
bool probing_is_pending(const struct resource *resource);

/* Its start takes too long: does not ask any more. Returns ": " and what is in the way; "" if that
 * is not known. */
const char *probing_give_up(struct resource *resource);

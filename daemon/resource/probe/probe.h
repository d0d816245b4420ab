/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The probes of one resource. The resource's listener learns that it is up when all probes have
 * succeeded, and that it has failed when one probe has failed; the reconciler decides what follows.
 *
 * Each probe runs in its own process every probe_interval, one run at a time. A run that exceeds
 * probe_timeout is killed with its children, counts as failed, and is repeated at once. So a hung
 * resource is reported within probe_interval plus probe_fall times probe_timeout.
 */
#pragma once

#include <stdint.h>

#include "daemon/resource/probe/run.h"
#include "daemon/resource/resource.h"

/* Opens the resource, and its probes if it has any. The probes are closed with the resource. */
enum code probing_open(struct resource *resource, struct error *error);

/* Returns whether any probe of the resource has yet to succeed since the resource was started or
 * adopted. */
bool probing_is_pending(const struct resource *resource);

/* Stops probing after a start has timed out. Returns ": " followed by the last probe failure, or
 * "". */
const char *probing_give_up(struct resource *resource);

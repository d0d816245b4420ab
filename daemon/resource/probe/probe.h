/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The probes of one resource. Its listener learns that it is up when all of them have succeeded,
 * and that it has failed when one has; the reconciler decides what follows.
 *
 * Each probe runs in its own process every probe_interval, one run at a time. A run that exceeds
 * probe_timeout is killed with its children, counts as failed, and is repeated at once. So a hung
 * resource is reported within probe_interval plus probe_fall times probe_timeout.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/resource/probe/run.h"
#include "daemon/resource/resource.h"

/* Opens the resource, and its probes if it has any. They are closed with it. */
enum code probing_open(struct resource *resource, struct error *error);

/* Whether one of its probes has not succeeded since it was started or adopted. */
bool probing_is_pending(const struct resource *resource);

/* Stops probing after a start has timed out. Returns ": " and the last problem, or "". */
const char *probing_give_up(struct resource *resource);

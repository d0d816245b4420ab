/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The probes of one resource. Its listener learns that it is up when all of them have succeeded,
 * and that it has failed when one has; the group decides what follows.
 *
 * Each probe runs in its own process every probe_interval, one run at a time. A run that exceeds
 * probe_timeout is killed with its children, counts as failed, and is repeated at once. So a hung
 * resource is reported within probe_interval plus probe_fall times probe_timeout.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/resource/resource.h"

/* A probe is up after `rise` successes in a row, and down after `fall` failures in a row. */
struct probe_count {
	uint8_t rise, fall; /* how many are enough; at least 1 */
	bool is_up;
	uint8_t in_row; /* results that speak against `is_up` */
};

enum probe_change { PROBE_SAME, PROBE_ROSE, PROBE_FELL };

/* Counts the result of a run. */
enum probe_change probe_count_add(struct probe_count *count, bool has_succeeded);

/* Opens the resource, and its probes if it has any. They are closed with it. */
enum code probing_open(struct resource *resource, struct error *error);

/* Whether one of its probes has not succeeded since it was started or adopted. */
bool probing_is_pending(const struct resource *resource);

/* Stops probing after a start has timed out. Returns ": " and the last problem, or "". */
const char *probing_give_up(struct resource *resource);

/* The name of the account that runs such a probe; "": that of this process. `has_common`: this host
 * has the common account. */
const char *probe_user(const struct config_resource *resource, enum probe_kind kind,
                       bool has_common);

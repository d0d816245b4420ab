/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Carries the counters and last results of the worker's parts across a reload.
 */
#pragma once

#include "daemon/io/handover.h"

/* The parts of the worker whose observations are carried over. All pointers are borrowed for the
 * call. `matcher`, `notifier` and `copies` may be NULL. */
struct observed_parts {
	const struct setup *setup;
	struct handover *handover;
	struct admission *admission;
	struct refused_log *refused_log;
	struct host_role *roles;
	struct reannounce *reannounce;
	struct fencer *fencer;
	struct matcher *matcher;
	struct notifier *notifier;
	struct copies *copies;
};

/* Loads or saves what the parts have observed; see handover_carry. Does not block. */
void observations_carry(const struct observed_parts *parts, enum handover_direction direction);

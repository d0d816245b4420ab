/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How long a script's `stop` has taken on this host since the host booted. The daemon saves these
 * times in the hand-over record, where `check` reads them.
 */
#pragma once

#include "config/config.h"
#include "proto/base/clock.h"

struct handover;

struct stop_time {
	bool is_known; /* false if no stop was measured, or the stop command has changed since */
	struct span last, longest;
};

/* Loads the resource's stop times. `record` may be NULL, here and in stop_time_add. */
struct stop_time stop_time_find(struct handover *record, const struct config_resource *resource);
/* Adds a measurement to `time` and to the record. */
void stop_time_add(struct stop_time *time, struct handover *record,
                   const struct config_resource *resource, struct span took);
/* Returns the cluster's timing with the shortest release of the roles that list the resource. */
struct timing stop_time_timing(const struct config *config, const struct config_resource *resource);
/* Returns whether `stop` has ever taken more than half of `release`. Such a stop may not finish in
 * time, because a busy or frozen host uses up part of `release` before `stop` begins. */
bool stop_time_is_long(const struct stop_time *time, struct timing timing);
/* Returns how long a shutdown should wait for the daemon: a minute plus all stop and hook timeouts,
 * because constraints may stop the roles one after another. The result is at most a day. */
struct span stop_time_of_daemon(const struct config *config);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How long a script's `stop` has taken on this host since it booted. The daemon saves it in the
 * hand-over record, where `check` reads it.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "proto/base/clock.h"

struct handover;

struct stop_time {
	bool is_known; /* false: not measured, or the stop command has changed */
	struct span last, longest;
};

/* `record` may be NULL, here and below. */
struct stop_time stop_time_find(struct handover *record, const struct config_resource *resource);
/* Adds a measurement to `time` and to the record. */
void stop_time_add(struct stop_time *time, struct handover *record,
                   const struct config_resource *resource, struct span took);
/* Whether it may not fit into `release`, of which a host that was busy or frozen has used some
 * before `stop` begins: it took more than half of that once. */
bool stop_time_is_long(const struct stop_time *time, struct timing timing);
/* How long a shutdown should wait for the daemon: a minute, and all stop and hook time-outs, as
 * constraints may stop the roles one after another. At most a day. */
struct span stop_time_of_daemon(const struct config *config);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the worker able to run on a busy host: memory that stays, and a place before ordinary
 * processes. A place that it must not abuse: a loop that never pauses,
 * because of a flood of datagrams or of a mistake of ours, is an ordinary process for a while. One
 * that does not even turn is ended by the guard.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "proto/base/error.h"

struct latency;
struct log;

/* With a lease below this, the sleep of a processor and a page that has to be read count. */
enum { REALTIME_SHORT_LEASE_MS = 100 };

struct realtime {
	struct log *log; /* borrowed until closed */
	struct error memory, processor, choice;
	bool has_short_lease;
	bool is_owner;                  /* as of the last step */
	struct latency *latency;        /* owned; NULL: it owns nothing, or has no short lease */
	struct error slow;              /* what that lacked, and was logged */
	uv_loop_t *loop;                /* borrowed until closed */
	struct host_requests *requests; /* owned */
	uv_timer_t again;
};

/* Before this process has another thread than the calling one: all have to have the same place.
 * `config` is NULL for a worker of many clusters. */
void realtime_begin(struct realtime *realtime, const struct config *config);
/* What this host does not allow is logged, here and once. `loop` and `log` are borrowed until
 * closed. */
void realtime_open(struct realtime *realtime, uv_loop_t *loop, struct log *log);
/* After each step of the member, when its effects are done: an owner with a short lease has the
 * host answer sooner. */
void realtime_follow(struct realtime *realtime, const struct leases *leases);
void realtime_close(struct realtime *realtime);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the worker responsive on a busy host, with locked memory and real-time priority. A loop
 * that never sleeps, because of a flood or a bug, loses that priority for a while. One that does
 * not turn at all is killed by the guard.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "proto/base/error.h"

struct latency;
struct log;

/* With a shorter lease than this, processor sleep states and page faults matter. */
enum { REALTIME_SHORT_LEASE_MS = 100 };

struct realtime {
	struct log *log; /* borrowed until closed */
	struct error memory, processor, choice;
	bool has_short_lease;
	bool is_owner;                  /* as of the last step */
	struct latency *latency;        /* owned; NULL: it owns nothing, or has no short lease */
	struct error slow;              /* why that failed; logged once */
	uv_loop_t *loop;                /* borrowed until closed */
	struct host_requests *requests; /* owned */
	uv_timer_t again;
};

/* Call before any other thread exists, so that all inherit the priority. `config` is NULL for a
 * witness of many clusters. */
void realtime_begin(struct realtime *realtime, const struct config *config);
/* Logs what this host did not allow. `loop` and `log` are borrowed until closed. */
void realtime_open(struct realtime *realtime, uv_loop_t *loop, struct log *log);
/* After the effects of each step: an owner with a short lease requests low wake-up latency. */
void realtime_update(struct realtime *realtime, const struct leases *leases);
void realtime_close(struct realtime *realtime);

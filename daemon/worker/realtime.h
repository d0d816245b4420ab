/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the worker responsive on a busy host, with locked memory and real-time priority. An event
 * loop that never sleeps, because of a flood or a bug, loses that priority for a while. A worker
 * whose loop does not run at all is killed by the guard.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "proto/base/error.h"

struct latency;
struct log;

/* With a lease shorter than this, CPU sleep states and page faults cause delays that matter. */
enum { REALTIME_SHORT_LEASE_MS = 100 };

struct realtime {
	struct log *log; /* borrowed until closed */
	struct error memory, processor, choice;
	bool has_short_lease;
	bool is_owner; /* this node owned a role at the last step */
	/* the request for low wake-up latency; owned; NULL unless this node owns a role with a
	 * short lease */
	struct latency *latency;
	struct error slow;              /* why the request for low latency failed; logged once */
	uv_loop_t *loop;                /* borrowed until closed */
	struct host_requests *requests; /* owned */
	uv_timer_t again;
};

/* Locks memory and takes real-time priority. Call it before any other thread exists, so that all
 * threads inherit the priority. `config` is NULL for a witness of many clusters. */
void realtime_begin(struct realtime *realtime, const struct config *config);
/* Logs whatever this host refused in realtime_begin. `loop` and `log` are borrowed until
 * realtime_close. */
void realtime_open(struct realtime *realtime, uv_loop_t *loop, struct log *log);
/* Requests low wake-up latency while this node owns a role with a short lease. Called after the
 * effects of each step. */
void realtime_update(struct realtime *realtime, const struct leases *leases);
void realtime_close(struct realtime *realtime);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One probe: runs it again and again, and counts its results. Knows nothing of their consequences.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/value.h"
#include "daemon/resource/resource.h"
#include "daemon/run/account.h"

/* A probe is up after `rise` successes in a row, and down after `fall` failures in a row. */
struct probe_count {
	uint8_t rise, fall; /* how many are enough; at least 1 */
	bool is_up;
	uint8_t in_row; /* results that speak against `is_up` */
};

enum probe_change { PROBE_SAME, PROBE_ROSE, PROBE_FELL };

/* Counts the result of a run. */
enum probe_change probe_count_add(struct probe_count *count, bool has_succeeded);

/* A probe that cannot be started, as when its account may not log on, proves nothing. */
enum probe_result { PROBE_SUCCEEDED, PROBE_FAILED, PROBE_CANNOT_RUN };

struct probe_run;

struct probe_run_options {
	struct resource *resource; /* this and the others: borrowed until probe_run_close */
	const struct config_probe *probe;
	const struct account *account;
	const char *what; /* of its record: one of probe_parts */
	/* From the loop: a run has ended; `reason` is NULL after a success. Both may call
	 * probe_run_begin and probe_run_end. */
	void (*answered)(void *context, enum probe_result result, const char *reason);
	/* After probe_run_end: nothing is left of the last run. */
	void (*gone)(void *context);
	void *context;
};

/* Starts probing. `is_up`: the resource has answered until now. Otherwise the first run waits for
 * probe_delay, and early failures are expected: retries come soon, with a delay that doubles up to
 * the interval. */
void probe_run_begin(struct probe_run *run, bool is_up);
/* "a probe cannot run: REASON" if that was its last result; else, or once ended, "". */
const char *probe_run_obstacle(const struct probe_run *run);
/* When the last run began. */
struct instant probe_run_began(const struct probe_run *run);
/* Stops probing, and kills a run. False: nothing is left, and `gone` is not called. */
bool probe_run_end(struct probe_run *run);
/* NULL: out of memory. */
struct probe_run *probe_run_open(const struct probe_run_options *options);
/* A running process is left for the next worker to kill. Accepts NULL. */
void probe_run_close(struct probe_run *run);
/* May block on a name service. */
const struct account *probe_account(struct account *account, const struct resource *resource,
                                    enum probe_kind kind);

/* The name of the account that runs such a probe; "": that of this process. `has_common`: this host
 * has the common account. */
const char *probe_user(const struct config_resource *resource, enum probe_kind kind,
                       bool has_common);

/* Whether such a probe runs as the spare account of this system if the common account cannot. */
bool probe_has_spare_account(enum probe_kind kind);

/* "tcp 127.0.0.1:8080", as far as it fits a sentence. */
struct excerpt probe_name(const struct config_probe *probe);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs one probe repeatedly, and counts its results. The caller decides on their consequences.
 */
#pragma once

#include <stdint.h>

#include "config/value.h"
#include "daemon/child/account.h"
#include "daemon/resource/resource.h"

/* A probe is up after `rise` successes in a row, and down after `fall` failures in a row. */
struct probe_count {
	uint8_t rise, fall; /* the thresholds for going up and down; at least 1 */
	bool is_up;
	uint8_t in_row; /* consecutive results that contradict `is_up` */
};

enum probe_change { PROBE_SAME, PROBE_ROSE, PROBE_FELL };

/* Counts the result of a run. */
enum probe_change probe_count_add(struct probe_count *count, bool has_succeeded);

/* The result of one run. A probe that cannot be started, as when its account may not log on, proves
 * nothing. */
enum probe_result { PROBE_SUCCEEDED, PROBE_FAILED, PROBE_CANNOT_RUN };

struct probe_run;

struct probe_run_options {
	struct resource *resource; /* borrowed until probe_run_close, like all these pointers */
	const struct config_probe *probe;
	const struct account *account;
	const char *what; /* the name of the probe's run record: one of probe_parts */
	/* Called from the event loop when a run has ended; `reason` is NULL after a success. Both
	 * callbacks may call probe_run_begin and probe_run_end. */
	void (*answered)(void *context, enum probe_result result, const char *reason);
	/* Called after probe_run_end, when no process of the last run is left. */
	void (*gone)(void *context);
	void *context;
};

/* Starts probing. `is_up` means that the resource has been answering until now. Otherwise the first
 * run waits for probe_delay, and early failures are expected: retries come soon, with a delay that
 * doubles up to the interval. */
void probe_run_begin(struct probe_run *run, bool is_up);
/* Returns "a probe cannot run: REASON" if the last run could not be executed. Returns "" otherwise,
 * and after probe_run_end. */
const char *probe_run_obstacle(const struct probe_run *run);
/* Returns when the last run began. */
struct instant probe_run_began(const struct probe_run *run);
/* Stops probing, and kills a running probe. Returns false if no process is left, in which case
 * `gone` is not called. */
bool probe_run_end(struct probe_run *run);
/* Creates a probe without starting it. Returns NULL if out of memory. */
struct probe_run *probe_run_open(const struct probe_run_options *options);
/* Frees the probe. A running process is left for the next worker to kill. Accepts NULL. */
void probe_run_close(struct probe_run *run);
/* Returns the account that runs the resource's probes of this kind. May block on a name service. */
const struct account *probe_account(struct account *account, const struct resource *resource,
                                    enum probe_kind kind);

/* Returns the name of the account that runs a probe of this kind, or "" for this process's account.
 * `has_common` means that this host has the common account. */
const char *probe_user(const struct config_resource *resource, enum probe_kind kind,
                       bool has_common);

/* Returns whether a probe of this kind runs as the system's spare account if the common account
 * cannot be used. */
bool probe_has_spare_account(enum probe_kind kind);

/* Returns the probe's name for messages, such as "tcp 127.0.0.1:8080", shortened if necessary. */
struct excerpt probe_name(const struct config_probe *probe);

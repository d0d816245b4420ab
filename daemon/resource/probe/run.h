/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the probes of one resource, each on its own poller. The caller decides on the consequences
 * of their results.
 */
#pragma once

#include <stdint.h>

#include "config/value.h"
#include "daemon/child/account.h"
#include "daemon/resource/resource.h"
#include "proto/base/polling.h"

struct probe_set;

struct probe_run {
	struct probe_set *set;
	const struct config_probe *config;
	struct polling_count count;  /* the caller adds the results that count */
	struct poller *poller;       /* owned */
	struct task *task;           /* owned; nullptr if no process of the last run is left */
	char obstacle[DETAIL_BYTES]; /* why the last run could not be executed, or "" */
};

struct probe_set {
	struct resource *resource; /* borrowed */
	/* Called from the event loop with the result of a run of runs[index]; `reason` is nullptr
	 * after a success. It may begin or end any probe. */
	void (*answered)(struct resource *resource, uint8_t index, enum polling_result result,
	                 const char *reason);
	struct account accounts[PROBE_KINDS];
	uint8_t count;
	struct probe_run runs[CONFIG_RESOURCE_PROBES_MAX];
};

/* Creates the probes without starting them. *set must be all zero except for `resource` and
 * `answered`, must not move, and has to be closed even after an error. */
enum code probe_set_open(struct probe_set *set, struct error *error);
/* Starts probing. `is_up` means that the resource has been answering until now. Otherwise the first
 * run waits for probe_delay, and early failures are expected: retries come soon, with a delay that
 * doubles up to the interval. */
void probe_set_begin(struct probe_set *set, bool is_up);
/* Stops probing, and kills the running probes. The listener's `proceed` is called whenever the
 * processes of a run are gone. */
void probe_set_end(struct probe_set *set);
/* Returns whether a process of any probe is left. */
bool probe_set_is_busy(const struct probe_set *set);
/* Frees the probes. A running process is left for the next worker to kill. */
void probe_set_close(struct probe_set *set);
/* Returns when the last run began. */
struct instant probe_run_began(const struct probe_run *run);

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

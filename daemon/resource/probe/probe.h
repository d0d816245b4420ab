/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One probe, run again and again as a process of its own, never two at a time. A run that takes
 * too long is killed with everything it started, has failed, and is repeated at once. Knows what a
 * failure is, and not how many matter.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/platform/platform.h"
#include "daemon/resource/resource.h"

/* --- count:
 * What the results of one probe add up to: it succeeds as soon as enough runs in a row did, and
 * fails as soon as enough in a row failed. Pure: knows neither probes nor time.
 */

struct probe_count {
	uint8_t rise, fall; /* how many are enough; at least 1 */
	bool is_up;
	uint8_t in_row; /* results that speak against `is_up` */
};

enum probe_change { PROBE_SAME, PROBE_ROSE, PROBE_FELL };

/* One more run has ended. */
enum probe_change probe_count_add(struct probe_count *count, bool has_succeeded);

/* Whose rights a run gets. */
struct probe_rights {
	struct user user;
	bool is_other;    /* false: those of this process */
	struct error why; /* CODE_OK, or why no run is possible */
};

struct probe_users {
	struct probe_rights own, common; /* of the resource's commands, and of those without user */
	struct probe_rights local;       /* of `exec` and `file` */
};

/* Looks them up; a name service may let one wait. */
void probe_rights_find(struct probe_users *users, const struct resource *resource);
const struct probe_rights *probe_rights_of(const struct probe_users *users, enum probe_kind kind);

struct probe_run;

struct probe_run_options {
	struct resource *resource; /* this and the others: borrowed until probe_run_close */
	const struct config_probe *probe;
	const struct probe_rights *rights;
	const char *what; /* of its record: one of probe_parts */
	/* From the loop: a run has ended, `reason` NULL: with success. Both may call the functions
	 * below. */
	void (*answered)(void *context, const char *reason);
	/* After probe_run_end: nothing is left of the last run. */
	void (*gone)(void *context);
	void *context;
};

/* NULL: out of memory. */
struct probe_run *probe_run_open(const struct probe_run_options *options);
/* What runs is left to the next incarnation of the daemon, which ends it. Accepts NULL. */
void probe_run_close(struct probe_run *run);

/* From now on. `is_up`: it answered until now; else the first run waits for probe_delay, failures
 * are expected at first, as a program needs a moment before it answers, and the next tries come
 * soon, each twice as late as the one before it, up to the interval. */
void probe_run_begin(struct probe_run *run, bool is_up);
/* When the last run began. */
struct instant probe_run_began(const struct probe_run *run);
/* Not any more; what runs is killed. False: nothing is left, and `gone` is not called. */
bool probe_run_end(struct probe_run *run);

/* --- probing:
 * The probes of one resource, between it and its listener: who listens hears that it is up when all
 * of them have succeeded, and that it failed when one of them has, like what its kind reports.
 * Knows what makes a resource fail, and not what follows from that (group.h).
 *
 * Each probe runs every probe_interval, and has probe_timeout to answer. So a resource that hangs
 * is reported within probe_interval plus probe_fall times probe_timeout.
 */

/* Opens the resource as `open` of its kind does. If the configuration has probes for it, they take
 * part in all that its `ops` are asked from then on, and end with `close`. */
enum code probing_open(struct resource *resource, struct error *error);

/* Whether one of its probes has not succeeded since it was started or adopted. */
bool probing_is_pending(const struct resource *resource);

/* Its start takes too long: does not ask any more. Returns ": " and what is in the way; "" if that
 * is not known. */
const char *probing_give_up(struct resource *resource);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state of the disk watcher. Private to this folder.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/readiness/disks/prober.h"
#include "daemon/readiness/disks/watcher.h"

/* An account as which paths are probed. */
struct watch_account {
	struct disk_watcher *watcher;
	const char *name; /* borrowed from the configuration */
	struct account account;
	struct prober *prober; /* owned */
	bool is_failing; /* the prober has ended, which was logged, and has not answered since */
};

/* A resource that has paths, or may learn some. */
struct watch_source {
	struct disk_watcher *watcher;
	uint8_t resource;
	uint64_t roles; /* the roles of this node that fail without the resource */
	uint64_t users; /* those that list it; without `roles`, its paths are only looked at */
	struct watch_account *account;
	struct disk_paths learned;
	/* For a service: the program that lists its paths, what it has printed, and when it runs
	 * next. */
	struct program *listing;
	size_t listed_length;
	char *listed; /* owned while `listing` runs */
	struct instant list_at;
};

/* See first_probe.h. These numbers are passed to the next worker. */
enum first_probe { FIRST_AWAITED, FIRST_OVERDUE, FIRST_OVER };

struct watch_path {
	struct watch_source *source;
	char path[CONFIG_PATH_BYTES];
	struct disk_record record;
	bool is_dropped; /* it is no longer named, and is freed when its probe ends */
	bool
	    is_unsure; /* it may be on another file system by now, so it needs a probe of its own */
	/* While record.is_probing: the path whose probe stands for this one; may be itself. */
	struct watch_path *leader;
	struct instant due_at, asked_at; /* of the next probe, and of the last of its own */
	bool has_count;
	uint64_t count; /* the device's completions when they were last read */
	/* The prober of an earlier worker, if its probe of this path still hangs. */
	struct child *earlier;
	enum disk_fault logged;
	enum first_probe first;
	struct instant added_at;
};

struct disk_watcher {
	struct disk_watcher_settings settings;
	struct timer *timer;
	struct instant wake_at;
	unsigned account_count, source_count;
	struct watch_account *accounts[CONFIG_RESOURCES_MAX]; /* owned, as are the next two */
	struct watch_source *sources[CONFIG_RESOURCES_MAX];
	struct watch_path *paths[PROBER_SLOTS]; /* by slot; nullptr where there is none */
	unsigned slot_count;                    /* no later slot has been used */
	uint64_t roles;                         /* the roles of all sources */
	uint64_t running;                       /* those that were up here at the last turn */
	struct watched_role {
		struct role_disks found;
		enum condition_code code; /* of the gravest fault, or CONDITION_NONE */
		bool is_checking;
	} reported[ROLES_MAX];
};

/* --- sources.c */

/* Finds the sources and their paths. */
enum code disk_sources_open(struct disk_watcher *watcher, const struct prober_events *events,
                            struct error *error);
void disk_sources_close(struct disk_watcher *watcher);
/* Asks the service manager for the paths of each service that is due. */
void disk_sources_list(struct disk_watcher *watcher, struct instant now);
void disk_sources_free_path(struct disk_watcher *watcher, unsigned slot);

/* --- findings.c */

/* Logs and reports what has changed. */
void disk_findings_report(struct disk_watcher *watcher, struct instant now);
/* Returns the highest sharing of the paths that the role names. */
enum disk_sharing disk_findings_sharing(const struct disk_watcher *watcher, uint8_t role);

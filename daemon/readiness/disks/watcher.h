/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Watches the file systems that this node's roles name, whether or not the roles run here. Every
 * function except disk_watcher_open accepts nullptr, which stands for a node without such roles.
 */
#pragma once

#include <uv.h>

#include "daemon/readiness/disks/paths.h"
#include "daemon/readiness/host_role.h"

struct disk_watcher;
struct handover;
struct log;
struct member;

/* All pointers are borrowed until disk_watcher_close. The hooks are called from the event loop. */
struct disk_watcher_settings {
	const struct config *config;
	const struct member *member;
	uv_loop_t *loop;
	struct log *log;
	struct handover *handover;
	void *context;
	/* Reports CONDITION_DISK_SICK, CONDITION_DISK_WEAK and CONDITION_DISK_LOW. */
	fitness_hook *fitness;
	/* Reports a change for EVENT_DISKS, after the conditions that explain it. */
	void (*found)(void *context, uint8_t role, struct role_disks found);
};

/* May block on the name service. disk_watcher_close must be called even after a failure. */
enum code disk_watcher_open(struct disk_watcher **watcher,
                            const struct disk_watcher_settings *settings, struct error *error);
/* Does not wait for probes that hang. */
void disk_watcher_close(struct disk_watcher *watcher);
/* Called when a role has started here, which may have changed its paths. */
void disk_watcher_started(struct disk_watcher *watcher, uint8_t role);
/* Returns whether the role names file systems, and no other node can use any of them. */
bool disk_watcher_is_private(const struct disk_watcher *watcher, uint8_t role);
/* Replaces the paths that the driver or the service manager has named for a resource, which is an
 * index in the configuration. They are kept for the next worker. */
void disk_watcher_learn(struct disk_watcher *watcher, uint8_t resource,
                        const struct disk_paths *paths);

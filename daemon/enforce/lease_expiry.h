/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the guard does at the end of a lease: brings down what the ledger says is up, and, where the
 * host is to be rebooted rather than left with something up, that. Knows no worker.
 */
#pragma once

#include "daemon/enforce/escalation.h"
#include "daemon/enforce/ledger.h"
#include "daemon/io/file.h"
#include "daemon/platform/network.h"
#include "proto/explain/note.h"

/* --- guard_log:
 * Lines of the guard to standard error, in the form of the log. Waits for nobody.
 */

void guard_say(enum note_level level, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));

/*
 * One round at `now`: releases every entry whose time is over and returns when to look again.
 * `everything`: as if every lease were over.
 */
struct instant guard_enforce(struct shared_memory *memory, struct network *network,
                             struct instant now, bool everything);

/* Decides on a private copy of an entry, which no other process can change before it is used. */
struct enforce_filter {
	bool (*allows)(void *context, const struct ledger_entry *entry);
	void *context;
};
/* The same for the entries that `filter` allows; NULL: all. */
struct instant guard_enforce_some(struct shared_memory *memory, struct network *network,
                                  struct instant now, bool everything,
                                  const struct enforce_filter *filter);

/* All zero but for the path: nothing is up. */
struct last_resort {
	char path[FILE_PATH_BYTES];         /* where a reboot is explained; by reboot_reason_path */
	struct escalation roles[ROLES_MAX]; /* by place in memory->roles */
	struct instant again_at;            /* it did not help: not before */
};

/* Reboots this host when it is time to; returns when to look again. */
struct instant last_resort_follow(struct last_resort *resort, const struct shared_memory *memory,
                                  struct instant now);

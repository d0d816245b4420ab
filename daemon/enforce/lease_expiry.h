/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the guard does when a lease expires: it brings down what the ledger lists and, with
 * `escalate = reboot`, reboots the host if that fails.
 */
#pragma once

#include "daemon/enforce/escalation.h"
#include "daemon/enforce/ledger.h"
#include "daemon/io/file.h"
#include "daemon/io/log.h"
#include "daemon/platform/network.h"

/* One round at `now`: releases every entry that is due, and returns when to check again.
 * `everything`: as if every lease had expired. */
struct instant guard_enforce(struct shared_memory *memory, struct network *network,
                             struct instant now, bool everything);

/* Decides on a private copy of an entry, which no other process can change before it is used. */
struct enforce_filter {
	bool (*allows)(void *context, const struct ledger_entry *entry);
	void *context;
	/* The rounds keep here until when they log no further failure. It is zero at first. */
	struct instant *quiet_until;
};
/* The same for the entries that `filter` allows; NULL: all. It logs what it has brought down and,
 * with a filter, why it cannot remove an address or kill a process. */
struct instant guard_enforce_some(struct shared_memory *memory, struct network *network,
                                  struct instant now, bool everything,
                                  const struct enforce_filter *filter, struct log *log);
/* The first round after a time without guard and worker. It does not log as its own work what the
 * system may have done meanwhile. */
void guard_enforce_late(struct shared_memory *memory, struct network *network, struct instant now,
                        const struct enforce_filter *filter, struct log *log);

/* Whether the worker has not run since the lease of a script, an agent or a service expired.
 * *grace: how long to wait for the worker, a quarter of `release` but more than a busy host usually
 * delays it. */
bool guard_misses_stop(const struct shared_memory *memory, struct instant now, struct span *grace);

/* The guard's escalation state. All zero, except for the path and the log, at first. */
struct last_resort {
	struct log *log;                    /* borrowed; may be NULL */
	char path[FILE_PATH_BYTES];         /* from reboot_reason_path */
	struct escalation roles[ROLES_MAX]; /* by place in memory->roles */
	struct instant again_at;            /* earliest time of the next attempt */
};

/* Reboots this host if that is due; returns when to check again. */
struct instant last_resort_update(struct last_resort *resort, const struct shared_memory *memory,
                                  struct instant now);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the guard does when a lease expires: it brings down what the ledger lists, and reboots the
 * host if that fails for an entry with needs_reset or, with `escalate = reboot`, for any.
 */
#pragma once

#include "daemon/enforce/escalation.h"
#include "daemon/enforce/ledger.h"
#include "daemon/io/file.h"
#include "daemon/io/log.h"
#include "daemon/platform/network.h"

/* Releases every ledger entry that is due at `now`, and returns when to check again. With
 * `everything`, acts as if every lease had expired. */
struct instant guard_enforce(struct shared_memory *memory, struct network *network,
                             struct instant now, bool everything);

/* Decides whether the guard may act on a ledger entry. The filter sees a private copy, which no
 * other process can change before it is used. */
struct enforce_filter {
	bool (*allows)(void *context, const struct ledger_entry *entry);
	void *context;
	/* Points to the time until which enforcement logs no further failure; initially zero. */
	struct instant *quiet_until;
};
/* Releases the ledger entries that are due at `now` and that `filter` allows (all, if it is NULL),
 * and returns when to check again. Logs what was brought down and, with a filter, why an address
 * cannot be removed or a process cannot be killed. */
struct instant guard_enforce_some(struct shared_memory *memory, struct network *network,
                                  struct instant now, bool everything,
                                  const struct enforce_filter *filter, struct log *log);
/* Enforces expired leases for the first time after a period without guard and worker. Does not log
 * as its own work what the operating system may have done meanwhile. */
void guard_enforce_late(struct shared_memory *memory, struct network *network, struct instant now,
                        const struct enforce_filter *filter, struct log *log);

/* Returns whether the worker has not run since the lease of a script, an agent or a service
 * expired. Sets *grace to how long to wait for the worker: a quarter of `release`, but at most
 * a second, and more than a busy host usually delays a process. */
bool guard_misses_stop(const struct shared_memory *memory, struct instant now, struct span *grace);

/* The escalation state of the guard, or of the worker, which may be without a guard. Initially all
 * zero, except for the first three fields. */
struct last_resort {
	bool is_worker;
	struct log *log;            /* borrowed; may be NULL */
	char path[FILE_PATH_BYTES]; /* the file for the reboot reason, from reboot_reason_path */
	struct escalation roles[ROLES_MAX]; /* indexed like the roles in shared memory */
	struct instant again_at;            /* earliest time of the next attempt to reboot */
};

/* Reboots this host if that is due; returns when to check again. */
struct instant last_resort_update(struct last_resort *resort, const struct shared_memory *memory,
                                  struct instant now);
/* Reboots this host now if an entry with needs_reset may be up in a role that had a lease, because
 * no process stays behind that could do so in time. */
void last_resort_leave(const struct last_resort *resort, const struct shared_memory *memory);

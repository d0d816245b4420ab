/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The memory that outlives the worker: a mapped file in the run directory, which the worker writes
 * and the guard enforces. It holds the ledger (what is up on this host, for which role, and each
 * role's lease end) and the member's `struct kept`. Nothing here blocks or allocates after
 * shared_memory_open.
 *
 * `struct kept` has two slots, each with a sequence number and a checksum. The older one is
 * overwritten, so a worker that dies during a write leaves the other intact. The file carries the
 * boot id, and is ignored after a reboot.
 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/platform/child.h"
#include "daemon/platform/network.h"
#include "daemon/platform/platform.h"
#include "proto/base/error.h"
#include "proto/state/snapshot_state.h"

enum {
	/* A resource has at most its address, or itself, its process and one command. */
	LEDGER_ENTRIES = CONFIG_RESOURCES_MAX * 3,
	LEDGER_MARK_BYTES = 24 + NAME_BYTES,
};

enum ledger_kind {
	LEDGER_ADDRESS,
	LEDGER_CHILD,   /* a process, or what the start of a script left running */
	LEDGER_COMMAND, /* a `status` command that is running */
	/* What a script has set up; only its `stop` brings it down. For a service, `child.group` is
	 * its name, and the guard keeps killing its processes until `stop` has run, because its
	 * manager may restart it. Other scripts are listed only for escalation. */
	LEDGER_SCRIPT,
	LEDGER_ROUTE, /* a route or a routing rule; `child.group` has the text for route_read */
};

enum ledger_state {
	LEDGER_FREE,
	LEDGER_WRITING,  /* the worker fills it in; nothing is up yet */
	LEDGER_UP,       /* may be up on this host */
	LEDGER_RELEASED, /* the guard brought it down */
};

struct ledger_entry {
	_Atomic uint32_t state; /* enum ledger_state */
	_Atomic uint32_t uses;  /* counts reuses of this place, to detect them */
	uint32_t kind;          /* enum ledger_kind */
	uint64_t role;          /* id */
	char resource[NAME_BYTES];
	struct network_address address;
	struct child_id child;
};

struct ledger_role {
	_Atomic uint64_t id;       /* 0: unused */
	_Atomic int64_t lease_end; /* ns of the lease clock */
	_Atomic int64_t release;   /* ns, promised together with it */
};

struct memory_slot {
	uint64_t sequence; /* 0: never written */
	uint8_t checksum[16];
	struct kept kept;
};

/* The memory of another member is ignored. */
struct memory_owner {
	uint64_t cluster, member; /* ids */
};

/* What the guard has started the worker for. */
enum worker_task {
	WORKER_RUNS,
	WORKER_HANDS_OVER, /* and exits: its predecessors kept crashing */
	WORKER_CLEANS_UP,  /* as `failoverd cleanup`: it needs no configuration, key or state */
	WORKER_SHUTS_DOWN, /* set later: its guard has died, and the next has refused to start */
	WORKER_WAS_ASKED_TO_END, /* set by a worker that starts a guard during a shutdown */
};

struct shared_memory {
	/* The first five are the same in every layout, so that a guard of another version finds the
	 * worker that an earlier one left. */
	char magic[8];
	uint64_t layout; /* size and version; another layout is ignored */
	struct boot boot;
	_Atomic int64_t worker_pid; /* 0: none was started */
	_Atomic uint64_t worker_started;

	struct memory_owner owner;
	_Atomic int64_t worker_turned_at; /* ns of the lease clock: its loop last ran */
	_Atomic uint32_t worker_starts;   /* since the guard began to watch over this memory */
	_Atomic int64_t guard_pid;
	_Atomic bool escalates;          /* the host is rebooted when a release does not succeed */
	_Atomic uint8_t worker_task;     /* enum worker_task */
	_Atomic int64_t guard_looks_at;  /* ns of the lease clock: the guard may sleep until then */
	_Atomic uint32_t failed_starts;  /* guards in a row whose first worker has refused to run */
	_Atomic int64_t start_failed_at; /* ns of the lease clock, of the last of those */
	struct memory_slot slots[2];
	struct ledger_role roles[ROLES_MAX];
	struct ledger_entry entries[LEDGER_ENTRIES];
};

/* Maps the memory of `run_dir`. It is created, with *fresh set, if it is missing or of another boot
 * or layout. The file has mode 0600; a link is refused. CODE_SYSTEM, CODE_DENIED. */
enum code shared_memory_open(struct shared_memory **memory, const char *run_dir, bool *fresh,
                             struct error *error);
/* Maps existing memory, which other processes may be using. CODE_NOT_FOUND: there is no valid one,
 * and nothing was changed. */
enum code shared_memory_find(struct shared_memory **memory, const char *run_dir,
                             struct error *error);
void shared_memory_close(struct shared_memory *memory); /* accepts NULL; the file stays */

/* Worker: stores the member's kept state. */
void shared_memory_keep(struct shared_memory *memory, const struct kept *kept);
/* Worker, before any effect of a step: stores the kept state, and only then the leases. The guard
 * must not hold a lease end for a claim that the next worker would not know: that worker would
 * release nothing and report `none`, while the guard left the resources up. True: wake the guard;
 * see shared_memory_set_lease. */
struct memory_lease {
	uint64_t role;
	struct instant end;
	struct span release;
};
bool shared_memory_update(struct shared_memory *memory, const struct kept *kept,
                          const struct memory_lease *leases, size_t count);
/* Reads the newest intact slot; false: there is none. */
bool shared_memory_kept(const struct shared_memory *memory, struct kept *kept);

/* Worker: takes ownership of the memory, and discards the kept state of another member. */
void shared_memory_claim(struct shared_memory *memory, struct memory_owner owner);

/* Records that everything is down: no claim, lease or entry is left. Promises to other members
 * stay. */
void shared_memory_release(struct shared_memory *memory);

/* Worker: stores a role's lease end and release time, before anything is started under them. True:
 * the guard might sleep past that end, and must be woken before anything is started. */
bool shared_memory_set_lease(struct shared_memory *memory, uint64_t role, struct instant end,
                             struct span release);
/* When the guard brings down entries of this kind; INSTANT_PAST: there is no lease. Addresses go at
 * the lease end. Processes are killed after three quarters of `release`, which a live worker uses
 * for the stop commands of scripts. */
struct instant shared_memory_end(const struct shared_memory *memory, uint64_t role,
                                 enum ledger_kind kind);
/* Guard: the first time after `now` at which something has to be down. */
struct instant shared_memory_next_end(const struct shared_memory *memory, struct instant now);
/* Guard: announces that it will sleep until `at`. Returns that, or an earlier lease end that was
 * stored meanwhile. */
struct instant shared_memory_guard_sleeps(struct shared_memory *memory, struct instant now,
                                          struct instant at);

/* Worker: adds an entry before the resource is started, so that nothing is up without the guard's
 * knowledge. False: the ledger is full, and it must not be started. */
bool ledger_add(struct shared_memory *memory, const struct ledger_entry *entry);
/* Worker: the resource is down. Does nothing if it has no entry. */
void ledger_drop(struct shared_memory *memory, enum ledger_kind kind, const char *resource);
/* Guard: takes a consistent copy of entry `i`, which the worker may be writing. False: nothing
 * there may be up. */
bool ledger_read(const struct shared_memory *memory, size_t i, struct ledger_entry *entry);
/* Guard: marks the entry that was read as released. False: the worker has dropped it, so it was
 * already down. */
bool ledger_release(struct shared_memory *memory, size_t i, const struct ledger_entry *entry);
/* Guard: reads a released entry; marks it as up again. */
bool ledger_read_released(const struct shared_memory *memory, size_t i, struct ledger_entry *entry);
void ledger_revive(struct shared_memory *memory, size_t i);
/* Whether anything may be up. */
bool ledger_is_used(const struct shared_memory *memory);
/* Whether anything may be up that only its stop command ends. */
bool ledger_has_scripts(const struct shared_memory *memory);
/* Whether the guard brought down something of the role since it was added. */
bool ledger_was_released(const struct shared_memory *memory, uint64_t role);

/* The environment entry that proves to which resource a process belongs. */
void ledger_mark(char mark[LEDGER_MARK_BYTES], const char *resource);

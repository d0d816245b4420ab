/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The packet gate. Once a lease has expired, it drops every packet that would claim the role's
 * addresses, even if none of our processes runs. Each role has a slot that holds its lease end; a
 * guarded address belongs to one slot, guarded processes to several. The gate outlives its users
 * and is found again by name. Nothing here logs. On a system without a gate, calls that can fail
 * return CODE_UNSUPPORTED.
 */
#pragma once

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/platform/network.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum {
	GATE_SLOTS = 64,
	GATE_ADDRESSES_MAX = 256,
	GATE_INTERFACES_MAX = 256, /* each virtual MAC address is one */
	GATE_NAME_BYTES = 64,
};
static_assert((int)GATE_SLOTS >= (int)ROLES_MAX, "every role has a slot");
static_assert((int)GATE_ADDRESSES_MAX >= (int)CONFIG_RESOURCES_MAX, "every address is guarded");

struct gate;

/* For `check`: can this host have a gate? Changes nothing, and needs the privileges of gate_open.
 * The error says what is missing and what to do. */
enum code gate_probe(struct error *error);

/* The name of the gate of this cluster and run directory in the network of this process. */
void gate_name(const char *cluster, const char *run_dir, char name[GATE_NAME_BYTES]);

/*
 * Opens the gate of that name, or makes it. One that is there keeps its lease ends, addresses and
 * interfaces, and is closed where it was closed; its program is replaced by this version's without
 * a packet passing in between. At most one process may have a gate open this way. Blocks for some
 * milliseconds.
 * CODE_DENIED: no privilege. CODE_UNSUPPORTED: this host cannot.
 */
enum code gate_open(struct gate **gate, const char *name, struct error *error);

/*
 * Guards the address at its interface, with the lease end of the slot; its prefix does not matter.
 * Set the slot first. Idempotent, and cheap unless the gate has to be put at the interface first,
 * which blocks for some tens of milliseconds.
 * CODE_NOT_FOUND: no such interface (the address is guarded at those covered). CODE_UNSUPPORTED:
 * not an Ethernet. CODE_TOO_LARGE: too many addresses or interfaces.
 */
enum code gate_guard(struct gate *gate, const struct network_address *address, unsigned slot,
                     struct error *error);
/* Puts the gate on one more interface, for all guarded addresses: a host answers for its addresses
 * on every interface, not only where they are. Each call also restores a gate that was removed.
 * Codes as gate_guard. */
enum code gate_cover(struct gate *gate, unsigned index, struct error *error);
/* A gate ends with its interface, whose index may be reused. Call this when network_news reports
 * the interface (0: any); the next gate_guard then verifies that the gate is attached. */
void gate_doubt(struct gate *gate, unsigned index);
/* One of the two is not NULL. */
struct gate_processes {
	const char *group;   /* of a child, see struct child_id */
	const char *service; /* of the host, see service_manager.h */
};
/* Once the lease ends of all these slots (a bit for each) have passed, what the processes send to
 * other hosts is dropped, except for the end of a connection. That includes the sockets they have
 * already, and lasts until the last of them is gone. Idempotent; to be repeated after gate_open.
 * May block for a millisecond. CODE_NOT_FOUND: none runs, or the system keeps no track of them.
 * CODE_UNSUPPORTED, CODE_SYSTEM. */
enum code gate_guard_processes(struct gate *gate, const struct gate_processes *processes,
                               uint64_t slots, struct error *error);
/* The slot whose lease end counts for the address; false: it is not guarded. */
bool gate_slot_of(const struct gate *gate, const struct address *address, unsigned *slot);
/* Releases addresses and interfaces that only an earlier worker guarded, and interfaces that are
 * gone. Call it after everything in the present configuration is guarded and covered. */
enum code gate_forget_rest(struct gate *gate, struct error *error);

/*
 * From this instant on (of platform_now) nothing of the slot's addresses passes, until a later
 * lease end or gate_pass is set. The past closes at once. No system call, no lock; each slot may be
 * written by one thread at a time.
 */
void gate_lease_end(struct gate *gate, unsigned slot, struct instant end);
/*
 * This host has no claim to the addresses: its own packets for them (answers to neighbours,
 * connections from them) are dropped, and all others pass, including forwarded ones. If the lease
 * had expired, processes without another lease stay silenced permanently. Otherwise as cheap and
 * lock-free as gate_lease_end.
 */
void gate_disclaim(struct gate *gate, unsigned slot);
/* Everything of the slot passes: as a slot is that was never set. */
void gate_pass(struct gate *gate, unsigned slot);
/* Packets dropped since the gate was made. No system call. */
uint64_t gate_dropped(const struct gate *gate, unsigned slot);
/* Likewise for one address since it was guarded; 0 if it is not. */
uint64_t gate_dropped_for(const struct gate *gate, const struct address *address);

/* Leaves the gate standing. Accepts NULL. */
void gate_close(struct gate *gate);

/* Removes the gate completely, for `cleanup` and uninstalling. Works only from the gate's own
 * network. CODE_OK even if there is none of that name. */
enum code gate_remove(const char *name, struct error *error);
/* Likewise for all gates of this run directory, of any cluster, except `keep` (NULL: none).
 * Continues after a failure. *removed counts them. CODE_DENIED: this process may not list gates. */
enum code gate_remove_others(const char *run_dir, const char *keep, unsigned *removed,
                             struct error *error);

/* Why there is none, and what to do. */
extern const char GATE_ABSENCE[];

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Drives the packet gate (platform/gate.h): passes it each role's lease end, attaches it to every
 * interface, and reports the roles that it does not cover. Role number r uses slot r, which holds:
 *
 *   - with a claim, even one whose lease has expired during the release: the lease end;
 *   - without a claim: nothing. If the address is on this host anyway, packets that the host sends
 *     from it are dropped. Everything else passes, because this host may be a router, bridge or
 *     client for the real owner.
 *
 * An address is gated before it can be added: at startup, and again whenever its interface changes.
 * The gate outlives this process and keeps its state.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/io/log.h"
#include "daemon/platform/network.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

/* Returns the roles that list the resource, as a bit mask. Compares resource names, because a
 * retired role lists a copy of the resource. */
uint64_t slots_of_resource(const struct config *config, const char *resource);

struct gate;
struct gate_processes;

enum { GATEKEEPER_WHY_BYTES = ERROR_TEXT_BYTES };

struct gatekeeper_role {
	bool has_address;
	bool is_retiring; /* the role is retired, and had a claim after the last step */
	char why[GATEKEEPER_WHY_BYTES]; /* why the role is not gated; empty if it is */
};

struct gatekeeper {
	struct layer_settings settings;
	struct gate *gate;       /* owned; NULL if there is no gate */
	struct network *network; /* owned */
	uv_timer_t recheck;
	bool is_open;   /* the timer is initialized and must be closed */
	size_t covered; /* how many interfaces this round of attaching the gate has handled */
	bool has_round_failed; /* attaching the gate to an interface has failed in this round */
	char why[GATEKEEPER_WHY_BYTES]; /* why there is no gate */
	/* why an interface lacks the gate; empty if all have it */
	char uncovered[GATEKEEPER_WHY_BYTES];
	char logged[GATEKEEPER_WHY_BYTES]; /* the last trouble that was logged */
	struct gatekeeper_role roles[ROLES_MAX];
};

enum gate_use {
	GATE_NONE,    /* the gate is not wanted, or not possible; `why` has the reason */
	GATE_STANDBY, /* no claim: only packets sent from the address are dropped */
	GATE_OPEN,    /* packets pass until the lease ends */
	GATE_CLOSED,
};
enum { GATE_USES = GATE_CLOSED + 1 };

struct gatekeeper_view {
	enum gate_use use;
	uint64_t dropped; /* packets dropped since the gate was created */
	const char *why;  /* the reason for GATE_NONE; borrowed until the next gatekeeper call */
};

/* Whether this node wants a gate: the node may own an address, or the configuration requires a
 * gate. */
bool gatekeeper_is_needed(const struct config *config);
/* Opens or creates the gate, or removes one that is not wanted. A missing gate is not an error.
 * *keeper must be all zero. */
enum code gatekeeper_open(struct gatekeeper *keeper, const struct layer_settings *settings,
                          struct error *error);
/* Writes the lease ends into the gate; call this after each step. Only writes to memory, unless a
 * claim has just ended whose lease had expired or whose role is retired. */
void gatekeeper_update(struct gatekeeper *keeper);
/* Passes a network change to the gatekeeper. Call this before any resource acts on the change. */
void gatekeeper_hear(struct gatekeeper *keeper, const struct network_change *change);
/* Binds the processes of a resource to the leases of `roles`, a bit mask. Returns false if the
 * processes are not gated, and logs the reason if it is unexpected. */
bool gatekeeper_guard_processes(struct gatekeeper *keeper, uint64_t roles,
                                const struct gate_processes *processes);
/* Whether all addresses of the role are silent from its lease end on. */
bool gatekeeper_silences(const struct gatekeeper *keeper, uint8_t role);
/* Fills *view with the state of the role's gate. Returns false if the role has no address here. */
bool gatekeeper_view(const struct gatekeeper *keeper, uint8_t role, struct gatekeeper_view *view);
/* Closes the gatekeeper but leaves the gate in place. The timer handle is closed in the next turn
 * of the loop. */
void gatekeeper_close(struct gatekeeper *keeper);

/* Which roles with `release_mode = gate` have a gate on this host; the input of EVENT_GATES. All
 * zero at first. */

struct gated_roles {
	bool is_known;
	uint64_t silenced; /* the roles that the gate silences, one bit for each */
};

/* Updates the set of gated roles. Returns true if the set has changed: the change is logged, and
 * the caller must inform the member. Always returns false if no role of this node has `release_mode
 * = gate`. */
bool gated_roles_recheck(struct gated_roles *roles, const struct gatekeeper *keeper);

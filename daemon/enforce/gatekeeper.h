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

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/io/log.h"
#include "daemon/platform/network.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

/* The roles that list the resource, a bit for each. Compares names, because a retired role lists a
 * copy. */
uint64_t slots_of_resource(const struct config *config, const char *resource);

struct gate;
struct gate_processes;

enum { GATEKEEPER_WHY_BYTES = ERROR_TEXT_BYTES };

struct gatekeeper_role {
	bool has_address;
	bool is_retiring;               /* retired, and had a claim after the last step */
	char why[GATEKEEPER_WHY_BYTES]; /* why it is not gated; "": it is */
};

struct gatekeeper {
	struct layer_settings settings;
	struct gate *gate;       /* owned; NULL: there is none */
	struct network *network; /* owned */
	uv_timer_t look;
	bool is_open;                         /* `look` is a handle of the loop */
	size_t covered;                       /* interfaces done in this round */
	bool has_round_failed;                /* at one of those */
	char why[GATEKEEPER_WHY_BYTES];       /* why there is no gate */
	char uncovered[GATEKEEPER_WHY_BYTES]; /* why an interface lacks the gate; "": none does */
	char logged[GATEKEEPER_WHY_BYTES];    /* the last trouble that was logged */
	struct gatekeeper_role roles[ROLES_MAX];
};

enum gate_use {
	GATE_NONE,    /* not wanted, or not possible: `why` */
	GATE_STANDBY, /* no claim: only packets sent from the address are dropped */
	GATE_OPEN,    /* until the lease ends */
	GATE_CLOSED,
};
enum { GATE_USES = GATE_CLOSED + 1 };

struct gatekeeper_view {
	enum gate_use use;
	uint64_t dropped; /* packets, since the gate was made */
	const char *why;  /* GATE_NONE; borrowed until the next call of the keeper */
};

/* Whether this node wants a gate: it may own an address, or the configuration requires one. */
bool gatekeeper_is_needed(const struct config *config);
/* Opens or creates the gate, or removes one that is not wanted. A missing gate is not an error.
 * *keeper must be all zero. */
enum code gatekeeper_open(struct gatekeeper *keeper, const struct layer_settings *settings,
                          struct error *error);
/* After each step: writes the lease ends into the gate. Only writes to memory, unless a claim has
 * just ended whose lease had expired or whose role is retired. */
void gatekeeper_update(struct gatekeeper *keeper);
/* Call for each network change, before any resource acts on it. */
void gatekeeper_hear(struct gatekeeper *keeper, const struct network_change *change);
/* Binds the processes of a resource to the leases of `roles`, a bit for each. False: they are not
 * gated; an unexpected reason is logged. */
bool gatekeeper_guard_processes(struct gatekeeper *keeper, uint64_t roles,
                                const struct gate_processes *processes);
/* Whether all addresses of the role are silent from its lease end on. */
bool gatekeeper_silences(const struct gatekeeper *keeper, uint8_t role);
/* False: the role has no address here. */
bool gatekeeper_view(const struct gatekeeper *keeper, uint8_t role, struct gatekeeper_view *view);
/* Leaves the gate in place. The handle is closed in the next turn of the loop. */
void gatekeeper_close(struct gatekeeper *keeper);

/* Which roles with `release_mode = gate` have a gate on this host; the input of EVENT_GATES. All
 * zero at first. */

struct gated_roles {
	bool is_known;
	uint64_t silenced; /* as in EVENT_GATES */
};

/* True: that has changed, which is logged, and the member must be informed. Always false if no role
 * of this node has `release_mode = gate`. */
bool gated_roles_look(struct gated_roles *roles, const struct gatekeeper *keeper);

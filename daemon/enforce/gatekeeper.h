/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The layer of the packet gate: who keeps it told until when each role may answer here, keeps it at
 * every interface where somebody could ask, and says for which roles there is none. Each role
 * has the slot of its number; what is in it:
 *
 *   - a lease, also one that is over while the role is still being released: the lease end;
 *   - no claim: nothing of the role is up here then, so what this host says of its address all the
 *     same, because somebody put it here, does not leave. Everything else passes: what comes by for
 *     the address belongs to its owner elsewhere, whom this host may be a router, bridge or client
 *     of.
 *
 * An address is guarded before it can be added, from the start of the daemon on and again with
 * every news of its interface. The gate outlives this process, and goes on where it stood.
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

/* --- slots:
 * What belongs in which slot of the packet gate. Changes nothing; that is for gatekeeper.c.
 */

/* A bit for each. By name: a role that the file does not have any more lists a copy of it. */
uint64_t slots_of_resource(const struct config *config, const char *resource);

struct gate;
struct gate_processes;

enum { GATEKEEPER_WHY_BYTES = ERROR_TEXT_BYTES };

struct gatekeeper_role {
	bool has_address;
	bool is_retiring;               /* retired, and had a claim after the last step */
	char why[GATEKEEPER_WHY_BYTES]; /* it is not guarded; "": it is */
};

struct gatekeeper {
	struct layer_settings settings;
	struct gate *gate;       /* owned; NULL: there is none */
	struct network *network; /* owned */
	uv_timer_t look;
	bool is_open;                         /* `look` is a handle of the loop */
	size_t covered;                       /* interfaces that this round has seen to */
	bool has_round_failed;                /* at one of those */
	char why[GATEKEEPER_WHY_BYTES];       /* there is none */
	char uncovered[GATEKEEPER_WHY_BYTES]; /* why an interface lacks the gate; "": none does */
	char told[GATEKEEPER_WHY_BYTES];      /* the last trouble that was logged */
	struct gatekeeper_role roles[ROLES_MAX];
};

enum gate_use {
	GATE_NONE,    /* not wanted, or not possible: `why` */
	GATE_STANDBY, /* no claim here: only what this host would say of the address is dropped */
	GATE_OPEN,    /* until the lease ends */
	GATE_CLOSED,
};
enum { GATE_USES = GATE_CLOSED + 1 };

struct gatekeeper_view {
	enum gate_use use;
	uint64_t dropped; /* packets, since the gate was made */
	const char *why;  /* GATE_NONE; borrowed until the next call of the keeper */
};

/* Whether this node has a gate where it can: it may own an address, or the file requires one. */
bool gatekeeper_is_needed(const struct config *config);
/* Opens, makes or, where it is not wanted, takes down the gate. That there is none is no failure.
 * *keeper is all zero before. */
enum code gatekeeper_open(struct gatekeeper *keeper, const struct layer_settings *settings,
                          struct error *error);
/* Brings the lease ends into the gate: after each step. Writes to memory and nothing else, unless a
 * claim has just ended whose lease had expired or whose role is retired. */
void gatekeeper_follow(struct gatekeeper *keeper);
/* News from the network, before any resource acts on them. */
void gatekeeper_hear(struct gatekeeper *keeper, const struct network_change *change);
/* Binds the processes of a resource to the leases of `roles`, a bit for each. False:
 * there is no gate for them; where that is a surprise, the log says why. */
bool gatekeeper_guard_processes(struct gatekeeper *keeper, uint64_t roles,
                                const struct gate_processes *processes);
/* Whether all addresses of the role are silent from its lease end on. */
bool gatekeeper_silences(const struct gatekeeper *keeper, uint8_t role);
/* False: the role has no address here. */
bool gatekeeper_view(const struct gatekeeper *keeper, uint8_t role, struct gatekeeper_view *view);
/* Leaves the gate standing. Its handle ends with the loop's next turn. */
void gatekeeper_close(struct gatekeeper *keeper);

/* --- gated_roles:
 * Which of the roles with `release = gate` have a packet gate on this host. Knows no leases; what
 * follows from it is proto/lease/gated.c.
 */

/* All zero at first. */
struct gated_roles {
	bool is_known;
	uint64_t silenced; /* as in EVENT_GATES */
};

/* True: the member has to be told; the log has been. Never where no role of this node asks. */
bool gated_roles_look(struct gated_roles *roles, const struct gatekeeper *keeper);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Self-fencing: the layers that end this host's ownership of a role when the worker cannot. This
 * folder is trusted: "never two owners" rests on it whenever a worker hangs, dies or fails to stop
 * a resource. Start reading here.
 *
 *   layer             acts by                      and
 *   gatekeeper        lease end                    drops the role's packets, in the kernel
 *   guard, ledger     lease end                    removes its addresses
 *                     lease end + 3/4 release      kills its processes
 *   watchdog          lease end + 1/2 release      resets a host that hangs
 *   slow_stops        lease end + release - 2 s    reboots a host whose stop command is late
 *   address_lifetime  lease end + release          removes its addresses, in the kernel
 *   escalation        lease end + release          reboots a host where something is still up
 *
 * Windows has no gate; see platform/fallback.h.
 *
 * No other node starts the role before lease end + release, where each role has its own release.
 * With a long one, the watchdog too waits until about 2 s are left.
 *
 * The invariant: after each step of the member, and before any effect of that step is applied,
 * every layer receives every lease end. So nothing is ever up under a lease that a layer does not
 * know, and no page that frees a promise is sent before the layers know.
 */
#pragma once

#include "config/config.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/enforce/escalation.h"
#include "daemon/enforce/gatekeeper.h"
#include "daemon/enforce/layer.h"
#include "daemon/enforce/ledger.h"
#include "daemon/enforce/slow_stops.h"
#include "daemon/enforce/watchdog.h"
#include "proto/base/error.h"
#include "proto/state/snapshot_state.h"

struct self_fencing {
	struct shared_memory *memory; /* borrowed, set before opening; NULL if there is no guard */
	struct kept kept;             /* scratch space for the member's kept state */
	struct layer_settings settings;
	struct watchdog_layer watchdog;
	struct slow_stops slow_stops;
	struct escalator escalator;
	struct gatekeeper gatekeeper;
	struct gated_roles gated_roles;
	struct fallback *fallback;  /* owned; NULL if this system has no fallback layers */
	uint8_t fallback_logged[2]; /* the last logged state of each fallback layer */
};

enum code self_fencing_open(struct self_fencing *self_fencing,
                            const struct layer_settings *settings, struct error *error);
/* Passes the leases to all layers. Only writes to memory, except that a watchdog device may take
 * some milliseconds. */
void self_fencing_update(struct self_fencing *self_fencing);
/* Shows the guard that the event loop is not hung. Call this in every turn of the loop. */
void self_fencing_turn(struct self_fencing *self_fencing);
/* Returns the next lease end in the ledger, at which the guard expects the loop to run, or
 * INSTANT_NEVER. The member cannot supply this: it does not know the lease of a role that an
 * earlier worker had and this worker lacks. */
struct instant self_fencing_deadline(const struct self_fencing *self_fencing);
/* Returns whether all required layers cover the role. Checked before each action of a start. */
bool self_fencing_allow(const struct self_fencing *self_fencing, uint8_t role);
/* Returns whether addresses on this host are added with a lifetime. */
bool self_fencing_has_lifetime(const struct self_fencing *self_fencing);
void self_fencing_close(struct self_fencing *self_fencing);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The layers that end an ownership when this process cannot: each learns until when every role may
 * be up here, after each step of the member and before anything that step asks for is done. So
 * nothing is ever up under a lease that a layer does not know of, and no page that frees a promise
 * leaves before the layers know. Knows the layers and their order; how one works is its own file's.
 */
#pragma once

#include "config/config.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/enforce/escalation.h"
#include "daemon/enforce/gatekeeper.h"
#include "daemon/enforce/layer.h"
#include "daemon/enforce/ledger.h"
#include "daemon/enforce/watchdog.h"
#include "proto/base/error.h"
#include "proto/state/state.h"

struct self_fencing {
	struct shared_memory *memory; /* borrowed, set before open; NULL: no guard watches */
	struct kept kept;             /* scratch */
	struct layer_settings settings;
	struct watchdog_layer watchdog;
	struct escalator escalator;
	struct gatekeeper gatekeeper;
	struct gated_roles gated_roles;
};

enum code self_fencing_open(struct self_fencing *self_fencing,
                            const struct layer_settings *settings, struct error *error);
/* Blocks for no longer than it takes to write to memory, and a watchdog some milliseconds. */
void self_fencing_follow(struct self_fencing *self_fencing);
/* The loop turns: it does not hang. */
void self_fencing_turn(struct self_fencing *self_fencing);
/* Whether no layer that is required is missing for the role; asked before each act of a start. */
bool self_fencing_allow(const struct self_fencing *self_fencing, uint8_t role);
void self_fencing_close(struct self_fencing *self_fencing);

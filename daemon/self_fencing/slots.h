/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What belongs in which slot of the packet gate. Changes nothing; that is for gatekeeper.c.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/leases.h"
#include "daemon/platform/network.h"

struct gate;

/* The next address of the role from *at on, *at moves behind it; false: there is none. */
bool slots_next_address(const struct config *config, uint8_t role, uint8_t *at,
                        struct network_address *address);
bool slots_has_address(const struct config *config, uint8_t role);
/* The slot whose lease end counts for this address of the role now. */
uint8_t slots_find(const struct config *config, const struct leases *leases, uint8_t role,
                   const struct address *address);
/* Whether an earlier incarnation, with another configuration, gave an address to another slot. */
bool slots_have_moved(const struct config *config, const struct leases *leases,
                      const struct gate *gate);
/* A bit for each. By name: a role that the file does not have any more lists a copy of it. */
uint64_t slots_of_resource(const struct config *config, const char *resource);
/* Whether a role with `release = gate` has a claim here. */
bool slots_hold_gated(const struct config *config, const struct leases *leases);

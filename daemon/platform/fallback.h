/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The two fallback layers that silence addresses on a system that cannot have a packet gate.
 * Neither layer acts at the lease end, so neither may ever count as the gate. Nothing here logs.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum fallback_layer {
	/* Drops the IP packets of role addresses once guard and worker have both exited. Does not
	 * act while they are frozen, and does not drop ARP. */
	FALLBACK_FILTER,
	/* Address lifetimes (enforce/address_lifetime.h), used once a spare address has been seen
	 * to expire in time. */
	FALLBACK_LIFETIME,
	FALLBACK_LAYERS
};

enum fallback_state { FALLBACK_NONE, FALLBACK_PENDING, FALLBACK_ACTIVE };

static inline const char *fallback_name(enum fallback_layer layer)
{
	return layer == FALLBACK_FILTER ? "filter" : "lifetime";
}

static inline const char *fallback_word(enum fallback_state state)
{
	return state == FALLBACK_ACTIVE ? "active" : state == FALLBACK_PENDING ? "pending" : "none";
}

/* Returns false if this system has no fallback layers; the other fallback functions then do
 * nothing. */
bool fallback_exists(void);

/* The worker's side of the fallback layers. Blocking work is done in threads. */

struct fallback;

/* Starts the fallback layers; call this once per process. `guard` is the guard's process id, or 0.
 * Returns NULL if this node may own no address, the system has no fallback, or memory runs out. */
struct fallback *fallback_open(const struct config *config, const char *run_dir, int64_t guard);
/* Returns the state of a layer; `fallback` may be NULL. `detail`, unless NULL, receives a sentence,
 * with CODE_OK unless the layer has failed. */
enum fallback_state fallback_state(struct fallback *fallback, enum fallback_layer layer,
                                   struct error *detail);
/* Closes the fallback layers. The filter lets packets pass until the process exits. Accepts
 * NULL. */
void fallback_close(struct fallback *fallback);
/* Returns whether FALLBACK_LIFETIME will be active from the start, because lifetimes have been
 * measured since the host booted. */
bool fallback_was_measured(const struct config *config);

/* The guard's side of the fallback filter. */

struct filter;

/* Makes the filter let packets pass while this process lives. Waits until that takes effect, but
 * not beyond `until`. */
struct filter *fallback_permit(const char *run_dir, struct instant until);
/* Revokes `permit`, which may be NULL, and removes the filter of the run directory. Blocks. Returns
 * CODE_NOT_FOUND if there was no filter. */
enum code fallback_remove(struct filter *permit, const char *run_dir, struct error *error);

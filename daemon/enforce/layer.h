/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The input of every self-fencing layer: the lease of each role as of the member's last step, and
 * the callbacks into the worker. The layers see nothing of votes.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/readiness/host_role.h"
#include "proto/member.h"

struct log;
struct shared_memory;

/* The lease of each role, indexed like the roles of the configuration. */
struct leases {
	uint8_t count;
	struct instant end[ROLES_MAX];  /* INSTANT_PAST: this host has no claim */
	struct span release[ROLES_MAX]; /* how long the release may take after the lease end */
};

static inline bool leases_has_claim(const struct leases *leases, uint8_t role)
{
	return leases->end[role].ns != INSTANT_PAST.ns;
}

void leases_read(struct leases *leases, const struct member *member, uint8_t role_count);

/* All pointers are borrowed until the layer is closed. */
struct layer_settings {
	const struct config *config;
	const struct member *member;
	const struct leases *leases;
	struct shared_memory *memory; /* NULL if there is no guard */
	struct log *log;
	uv_loop_t *loop;
	const char *state_dir, *run_dir;
	void *context;

	/* The next callbacks may step the member, so they are never called from a *_follow
	 * function. */
	/* reports that a layer that a role requires is missing, or is back */
	fitness_hook *fitness;
	void (*watchdog_works)(void *context, bool works);
	/* reports the release that a role needs on this host; see EVENT_RELEASE */
	void (*release_needed)(void *context, uint8_t role, struct span release);
	/* called when the result of gatekeeper_silences may have changed; may be NULL */
	void (*gate_checked)(void *context);

	/* Wakes the guard, because a lease ends before the guard would wake up by itself. */
	void (*wake_guard)(void *context);
	/* Passes the role's lease on to address_lifetime_update. */
	void (*limit_addresses)(void *context, uint8_t role, struct lifetime_lease lease);
	/* Lists the role's resources that are still up, for the log: "db: does not go away,
	 * app". */
	void (*list_up)(void *context, uint8_t role, char *out, size_t size);
	/* Repeats the forced release of the role. */
	void (*kill_again)(void *context, uint8_t role);
};

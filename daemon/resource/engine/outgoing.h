/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Outgoing resources: those that an earlier worker started and that this one must stop although
 * their role stays (transition.h). Each is adopted with the definition in its record and stopped
 * under its role's lease, after everything that needs it. Every function but the first accepts NULL
 * for an empty set.
 */
#pragma once

#include "daemon/resource/engine/transition.h"

struct outgoing;

struct outgoing_events {
	void *context;
	void (*gone)(void *context); /* one is down, or holds its role no more; from the loop */
	/* Its `may_run` is set. `is_fatal`: its role cannot run until an operator acts. */
	void (*stop_failed)(void *context, const struct resource *resource, bool is_fatal);
	void (*stuck)(void *context, uint8_t role); /* as in struct runner_callbacks */
	void (*stopping)(void *context);            /* one may have begun to stop; from the loop */
};

/* Adopts the resources of the transition that are not kept; *outgoing stays NULL if there are none.
 * They begin to stop in the next turn of the loop. Borrows `site` until closed. On failure
 * something may be up unmanaged. */
enum code outgoing_open(struct outgoing **outgoing, const struct resource_site *site,
                        const struct transition *transition, const struct outgoing_events *events,
                        struct error *error);
/* Leaves the resources running. */
void outgoing_close(struct outgoing *outgoing);

/* The role is released. `forced` and `limit` as for runner_release. */
void outgoing_release(struct outgoing *outgoing, uint8_t role, struct occasion occasion,
                      bool forced, struct span limit);

/* Iterates over those that are not down; *at starts at 0. Returns NULL at the end. resource_role
 * gives the role of each. */
struct resource *outgoing_next(struct outgoing *outgoing, size_t *at);
/* The same for those that the configuration has changed or dropped. */
const struct resource *outgoing_next_edited(struct outgoing *outgoing, size_t *at);
bool outgoing_has_role(struct outgoing *outgoing, uint8_t role);
/* Whether a critical one of the role, or of that name, has begun to stop. */
bool outgoing_interrupts(const struct outgoing *outgoing, uint8_t role, const char *name);
/* Whether the role must not start anything yet. One that is not critical holds it only until its
 * stop has failed. */
bool outgoing_holds_role(struct outgoing *outgoing, uint8_t role);
/* One of the role's whose stop has failed; NULL: none. */
const struct resource *outgoing_failed(struct outgoing *outgoing, uint8_t role);
/* The one of that name; NULL: none. */
const struct resource *outgoing_find(struct outgoing *outgoing, const char *name);
/* Whether one is a dependent of the resource of that name. */
bool outgoing_restarts_with(struct outgoing *outgoing, const char *name);
/* Whether one has the name of this resource, or is the same thing under another name. */
bool outgoing_collides(struct outgoing *outgoing, const struct config_resource *resource);

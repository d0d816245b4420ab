/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resources that an earlier worker started and that this one has to stop although their role
 * stays (transition.h). Each is adopted with the definition in its record and stopped by a
 * sequencer like any other resource, under the lease of its role, after all that need it. Starts
 * nothing. Every function but the first accepts NULL, which stands for none.
 */
#pragma once

#include "daemon/resource/engine/transition.h"

struct outgoing;

struct outgoing_events {
	void *context;
	void (*gone)(void *context); /* one is down, or holds its role no more; from the loop */
	/* Its `may_run` is set. `is_fatal`: its role cannot run until an operator acts. */
	void (*stop_failed)(void *context, const struct resource *resource, bool is_fatal);
	void (*stuck)(void *context, uint8_t role); /* as in struct runner_hooks */
	void (*stopping)(void *context);            /* one may have begun to stop; from the loop */
};

/* Adopts those of the transition that are not kept; *outgoing stays NULL if there are none. They
 * begin to stop in the next turn of the loop. Borrows `site` until closed. On failure something may
 * be up that is not looked after. */
enum code outgoing_open(struct outgoing **outgoing, const struct resource_site *site,
                        const struct transition *transition, const struct outgoing_events *events,
                        struct error *error);
/* What runs continues. */
void outgoing_close(struct outgoing *outgoing);

/* The role is released. `forced` and `limit` as for runner_release. */
void outgoing_release(struct outgoing *outgoing, uint8_t role, struct occasion occasion,
                      bool forced, struct span limit);

/* Walks through those that are not down; *at is 0 at first. NULL: there are no more. resource_role
 * tells the role of each. */
struct resource *outgoing_next(struct outgoing *outgoing, size_t *at);
/* The same for those that the configuration has changed or dropped. */
const struct resource *outgoing_next_edited(struct outgoing *outgoing, size_t *at);
bool outgoing_has_role(struct outgoing *outgoing, uint8_t role);
/* Whether a critical one of the role, or of that name, has begun to stop. */
bool outgoing_interrupts(const struct outgoing *outgoing, uint8_t role, const char *name);
/* Whether the role must not start anything yet. One that is not critical holds it only until its
 * stop has failed. */
bool outgoing_holds_role(struct outgoing *outgoing, uint8_t role);
/* One of the role that may still run; NULL: none. */
const struct resource *outgoing_failed(struct outgoing *outgoing, uint8_t role);
/* The one of that name; NULL: none. */
const struct resource *outgoing_find(struct outgoing *outgoing, const char *name);
/* Whether one is a dependent of the resource of that name. */
bool outgoing_restarts_with(struct outgoing *outgoing, const char *name);
/* Whether one has the name of this resource, or is the same thing under another name. */
bool outgoing_collides(struct outgoing *outgoing, const struct config_resource *resource);

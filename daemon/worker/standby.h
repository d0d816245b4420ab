/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether this node has the units and agents of the roles that other nodes own. If one is missing,
 * the node is not ready, so no planned move stops the role in vain. This never affects an owner,
 * and never keeps a role down: the last node that is left may always try.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/host_role.h"
#include "daemon/leases.h"
#include "proto/error.h"
#include "proto/member.h"

struct standby;

struct standby_settings {
	const struct config *config; /* this and the others: borrowed until closed */
	const struct member *member;
	uv_loop_t *loop;
	void *context;
	/* Called from the loop for each change. `why` NULL: the node is ready again. */
	void (*fitness)(void *context, uint8_t role, enum fitness_source source, const char *why);
};

/* Leaves *standby alone if no role of this node has a unit or an agent. */
enum code standby_open(struct standby **standby, const struct standby_settings *settings,
                       struct error *error);
/* After each step of the member: a node that owns all its roles has nothing to look for until it
 * loses one. Accepts NULL. */
void standby_follow(struct standby *standby, const struct leases *leases);
/* No search begins before `until`: it would hold up a takeover. Accepts NULL. */
void standby_pause(struct standby *standby, struct instant until);
/* Kills a search that is under way. Accepts NULL. */
void standby_close(struct standby *standby);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a resource from still running when another node starts it. After a lease has expired, the
 * other nodes wait only for the role's release. The cluster's release is enough for what killing
 * stops. A mount, a container or a guest ends only by its stop command, so its role gets a release
 * that covers the command, and the host resets itself if the command has not succeeded by then.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"

/* Returns whether the role relies on this host to end the resource in time, if killing does not.
 * False if the configuration rules the overlap out in another way, or accepts it. */
bool overlap_matters(const struct config *config, uint8_t role,
                     const struct config_resource *resource);
/* Returns whether that is so for any role that lists the resource. */
bool overlap_matters_anywhere(const struct config *config, const struct config_resource *resource);

/* Returns the time to allow for the resource's stop command, or 0 if killing is enough. `learned`
 * is what only the host knows: the stop timeout that an agent advises, or that of a unit which
 * needs its stop command. It is 0 for any other unit, and while nothing is known. */
struct span overlap_stop_time(const struct config_resource *resource, struct span learned);

/* What a role needs so that no second copy can run. */
struct role_release {
	struct span release; /* as setup_role.release */
	/* the resource with the longest stop that the host must reset itself for; NULL: none */
	const struct config_resource *slowest;
	struct span stop; /* the time for that stop */
};
/* `learned` has an element for each resource of the configuration, or is NULL. */
struct role_release overlap_release(const struct config *config, uint8_t role,
                                    const struct span *learned);
/* Sets setup_role.release of each role to what the file alone tells. */
void overlap_complete(struct config *config);

/* Returns how long before the end of `release` a reset has to begin. */
struct span overlap_reset_margin(struct span release);

/* Returns whether a second copy of the resource is allowed, or cannot happen for want of a second
 * node. Fencing does not count, because it plays no part in a planned move. */
bool overlap_is_accepted(const struct config *config, const struct config_resource *resource);

/* Follows the words of a command, to find out whether it has an engine start a container. Such a
 * container outlives the command, even one that stays in the foreground. Begins as all zero. */
struct engine_use {
	enum { ENGINE_NONE, ENGINE_NAMED, ENGINE_STARTS } stage;
	bool is_podman;
};
/* Adds one or more words, which may be a line for a shell. */
void engine_use_add(struct engine_use *use, const char *text);

/* Rules that refuse a release that cannot be kept, and a stop which is known to leave the resource
 * running. */
extern const struct rule overlap_rules[];

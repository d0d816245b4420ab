/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The transition to a new configuration: decides for each resource that an earlier worker left
 * running whether it is kept or outgoing. Both a reload and `reload --dry-run` use this decision.
 * Changes nothing.
 */
#pragma once

#include "daemon/resource/engine/cleanup.h"

enum fate {
	FATE_KEPT,
	FATE_DROPPED,     /* its role does not have it any more */
	FATE_CHANGED,     /* the configuration describes another thing under its name */
	FATE_STALE,       /* left from another epoch of its role */
	FATE_STOPPING,    /* already */
	FATE_INTERRUPTED, /* its start cannot be continued */
	FATE_DEPENDENT,   /* it needs one that is outgoing, or one that is new */
};

struct transition_step {
	struct leftover record;
	const struct resource_part *part; /* the first of its kind */
	/* Whose lease it runs under. For one that is shared, that may be another role than the
	 * recorded one. */
	uint8_t role;
	const struct config_resource *config; /* of that name in that role; NULL: there is none */
	enum fate fate;
};

struct transition {
	size_t count;
	struct transition_step *steps; /* owned */
};

/* Reads the run directory, and blocks for that. transition_clear follows in either case. */
enum code transition_make(struct transition *transition, const struct cleaning *cleaning,
                          struct error *error);
void transition_clear(struct transition *transition);
/* Whether one role is `with` the other, directly or through further roles. */
bool transition_follows(const struct setup *setup, uint8_t follower, uint8_t leader);

/* --- the preview of a reload */

enum preview_change {
	PREVIEW_KEPT,
	PREVIEW_RESTARTED,
	PREVIEW_STARTED, /* it is not up now */
	PREVIEW_STOPPED, /* its role does not have it any more */
};

/*
 * Calls `each` for the resources of every role that `asked` has an epoch for and that may stay on
 * this node, first those of the configuration, in its order. `asked->config` is the one to come;
 * `report` is not used. Blocks on the disk. CODE_SYSTEM, CODE_DENIED: the run directory cannot be
 * read.
 */
enum code reload_preview(const struct cleanup_options *asked,
                         void (*each)(void *context, uint8_t role, const char *resource,
                                      enum preview_change what),
                         void *context, struct error *error);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a change of the configuration puts at stake for each role. This follows from the two
 * configurations and from the status before the change. Nothing here blocks.
 */
#pragma once

#include "config/config.h"
#include "tools/status_types.h"

enum role_past {
	PAST_DOWN, /* The role was stopped, had no owner, or was failing. */
	PAST_NONE, /* The role is new. */
	PAST_UP,   /* The role was up, or receives a resource from a role that was. */
};

/* The texts are borrowed from the status and from the new configuration. */
struct role_impact {
	const char *name;
	uint32_t definition; /* the role's definition in the new configuration */
	enum role_past past;
	const char *owner; /* the node that ran the role or its resources, or "" */
	const char *next;  /* the node that the role gets once all members have switched, or "" */
	bool stays;        /* The role keeps running on its owner. */
	bool is_changed;
	/* The role receives a resource that another node runs until it has switched too. */
	bool awaits_node;
	bool restarts_copies;   /* The change restarts the role's data copies. */
	bool changes_instances; /* The role changes, and has critical resources on all nodes. */
};

/* Fills in an entry for each role of `after`, in its order. If `before` is nullptr, the
 * configuration in use is unknown, and `is_changed` applies to every role. */
void impact_assess(struct role_impact impacts[ROLES_MAX], const struct config *before,
                   const struct config *after, const struct status *status, bool is_changed);

/* Whether the role is up. A role that is on its first way up, as in a move, counts as up. */
bool impact_is_up(const struct status_role *role);
/* Whether the node lacks a resource of the role. */
bool impact_is_broken(const struct status_role *role, const char *node);

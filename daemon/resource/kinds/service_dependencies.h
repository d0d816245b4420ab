/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the units that the service manager starts together with a unit, directly or not, and the
 * units that start it. These functions query the manager and block, so only actions and `check` may
 * call them, never the daemon.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "daemon/platform/service_manager.h"

/* The units that the configured roles start, and which of them are certain to be on the node of a
 * given resource. Actions get this list in their environment as digests, because the names might
 * not fit. */

#define MANAGED_VARIABLE "FAILOVERD_UNITS"

enum {
	MANAGED_MAX = 2 * CONFIG_RESOURCES_MAX, /* a script may start several units */
	MANAGED_WORD_BYTES = sizeof MANAGED_VARIABLE + 2 + 9 * MANAGED_MAX,
};

struct managed {
	bool is_everywhere; /* the given resource runs on every node of its role */
	unsigned count;
	struct managed_unit {
		uint32_t digest;
		bool is_foreign; /* the unit's role may be on another node, or stopped */
		/* the index of the unit's resource; unknown after managed_parse */
		uint8_t resource;
	} units[MANAGED_MAX];
};

/* Lists the units that the configuration manages: services, the units that scripts start by name,
 * and the mount units of the file systems that scripts and agents mount. `from`, the resource that
 * the list is for, is identified by its name. */
void managed_list(struct managed *managed, const struct config *config,
                  const struct config_resource *from);
/* Returns the entry for `unit`, or NULL if no role starts that unit. */
const struct managed_unit *managed_find(const struct managed *managed, const char *unit);

/* Formats the list as the environment variable "FAILOVERD_UNITS=...". */
void managed_format(const struct managed *managed, char word[MANAGED_WORD_BYTES]);
/* Parses the value of FAILOVERD_UNITS; NULL is an empty list. Stops at anything malformed. */
void managed_parse(struct managed *managed, const char *value);

enum { DEPENDENCIES_UNITS_MAX = 512, DEPENDENCIES_LINKS_MAX = 4096 };

enum dependency_kind {
	DEPENDENCY_FOREIGN, /* the service starts a unit of a role that may be elsewhere */
	/* the service leaves a socket, timer or path active that starts a role's unit */
	DEPENDENCY_TRIGGER,
	DEPENDENCY_MOUNT, /* the service mounts a file system that no resource unmounts */
	/* the service stops with, or conflicts with, a unit of a role that may be elsewhere */
	DEPENDENCY_BOUND,
	/* the service starts a unit that is in no role and does not stop with it */
	DEPENDENCY_LEFT,
	DEPENDENCY_FOLLOWER, /* the service starts a unit that is in no role but stops with it */
	DEPENDENCY_LOCAL,    /* the service starts a unit of a role on the same node */
};

struct dependency {
	enum dependency_kind kind;
	const char *unit;
	/* the last link that leads to `unit`, such as "front.service" and "Requires" */
	const char *from, *word;
	const struct managed_unit *managed; /* NULL if `unit` is in no role */
};

struct dependencies;

/* Loads the dependencies of `unit`, which must be the unit that `manager` was opened for. `manager`
 * and `managed` are borrowed. Returns CODE_TOO_LARGE if the unit pulls in more than
 * DEPENDENCIES_UNITS_MAX units or DEPENDENCIES_LINKS_MAX links, and otherwise the errors of
 * service_links. */
enum code dependencies_open(struct dependencies **dependencies, struct service_manager *manager,
                            const char *unit, const struct managed *managed, struct error *error);
/* Accepts NULL. */
void dependencies_close(struct dependencies *dependencies);

/* Calls `found` for each dependency, nearest first, except for units that the host starts anyway.
 * The strings are valid until dependencies_close. */
void dependencies_each(struct dependencies *dependencies,
                       void (*found)(void *context, const struct dependency *dependency),
                       void *context);
/* Returns CODE_DENIED, with an explanation, if starting the unit could start a second copy of a
 * resource. */
enum code dependencies_verify(struct dependencies *dependencies, struct error *error);

/* Returns the unit through which the host starts the examined unit regardless of any role, or NULL
 * if there is none. Sets *by_role if a role's unit starts the examined unit, or if that unit starts
 * itself. */
const char *dependencies_starter(struct dependencies *dependencies, bool *by_role);

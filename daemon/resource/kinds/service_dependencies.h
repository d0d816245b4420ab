/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The units that the service manager starts together with a unit, directly or not, and those that
 * start it. Queries the manager and blocks: for actions and `check`, never for the daemon.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/platform/service_manager.h"

/* The units that the configured roles start, and which of them are certain to be on the node of a
 * given resource. Actions get this list in their environment as digests, because the names might
 * not fit. */

#define MANAGED_VARIABLE "FAILOVERD_UNITS"

enum {
	MANAGED_MAX = 2 * CONFIG_RESOURCES_MAX, /* a script may start several */
	MANAGED_WORD_BYTES = sizeof MANAGED_VARIABLE + 2 + 9 * MANAGED_MAX,
};

struct managed {
	bool is_everywhere; /* the given resource runs on every node of its role */
	unsigned count;
	struct managed_unit {
		uint32_t digest;
		bool is_foreign;  /* its role may be on another node, or stopped */
		uint8_t resource; /* an index; unknown after managed_parse */
	} units[MANAGED_MAX];
};

/* Lists services, the units that scripts start by name, and the mount units of the file systems
 * that scripts and agents mount. `from` is identified by its name. */
void managed_list(struct managed *managed, const struct config *config,
                  const struct config_resource *from);
/* NULL: no role starts this unit. */
const struct managed_unit *managed_find(const struct managed *managed, const char *unit);

/* "FAILOVERD_UNITS=..." */
void managed_format(const struct managed *managed, char word[MANAGED_WORD_BYTES]);
/* From the value of that variable; NULL is an empty list. Stops at anything malformed. */
void managed_parse(struct managed *managed, const char *value);

enum { DEPENDENCIES_UNITS_MAX = 512, DEPENDENCIES_LINKS_MAX = 4096 };

enum dependency_kind {
	DEPENDENCY_FOREIGN, /* it starts a unit of a role that may be elsewhere */
	DEPENDENCY_TRIGGER, /* it leaves a socket, timer or path active that starts a role's unit */
	DEPENDENCY_MOUNT,   /* it mounts a file system that no resource unmounts */
	DEPENDENCY_BOUND,   /* it stops with, or conflicts with, a unit of such a role */
	DEPENDENCY_LEFT,    /* it starts a unit of no role, which does not stop with it */
	DEPENDENCY_FOLLOWER, /* likewise, but that unit stops with it */
	DEPENDENCY_LOCAL,    /* it starts a unit of a role on the same node */
};

struct dependency {
	enum dependency_kind kind;
	const char *unit;
	const char *from, *word;            /* the last link: "front.service", "Requires" */
	const struct managed_unit *managed; /* NULL: `unit` is in no role */
};

struct dependencies;

/* Both arguments are borrowed; `unit` is that of `manager`. CODE_TOO_LARGE: it pulls in more than
 * the limits above. Otherwise the errors of service_links. */
enum code dependencies_open(struct dependencies **dependencies, struct service_manager *manager,
                            const char *unit, const struct managed *managed, struct error *error);
/* Accepts NULL. */
void dependencies_close(struct dependencies *dependencies);

/* Each one, nearest first, except for what the host starts anyway. The texts are valid until the
 * dependencies are closed. */
void dependencies_each(struct dependencies *dependencies,
                       void (*found)(void *context, const struct dependency *dependency),
                       void *context);
/* CODE_DENIED: starting the unit could make a second copy of a resource; the text explains. */
enum code dependencies_verify(struct dependencies *dependencies, struct error *error);

/* The unit through which the host starts this one, regardless of any role; NULL: there is none.
 * Sets *by_role if a role's unit starts it, or it starts itself. */
const char *dependencies_starter(struct dependencies *dependencies, bool *by_role);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The units that the roles of a configuration start, seen from one resource: which of them are
 * certain to be on its node. Acts run in processes of their own and get the list in their
 * environment, as digests, because the names might not fit. Does no I/O.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"

#define MANAGED_VARIABLE "FAILOVERD_UNITS"

enum {
	MANAGED_MAX = 2 * CONFIG_RESOURCES_MAX, /* a script may start several */
	MANAGED_WORD_BYTES = sizeof MANAGED_VARIABLE + 1 + 9 * MANAGED_MAX,
};

struct managed {
	unsigned count;
	struct managed_unit {
		uint32_t digest;
		bool is_foreign;  /* its role may be on another node, or stopped */
		uint8_t resource; /* an index; not known after managed_parse */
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

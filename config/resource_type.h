/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The types of resources, one row each: the word of the file, the keys that such a resource has
 * beside those that all have, and what it is for the cluster. To add a type: its name in config.h,
 * a row in resource_type.c, and how the daemon runs it: daemon/resource/kinds.h.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"

enum { TYPE_KEYS_MAX = 13, TYPE_DEFAULTS_MAX = 5 };

/* In place of a default: the key stays unset, see resource_type.h. */
extern const char TYPE_ADVISED[], TYPE_OF_UNIT[];

struct rule;

struct type {
	const char *word;
	/* Clients reach the role by it: on one host at a time, and silent without a lease. */
	bool is_address;
	/* The resources behind it do not wait until it is up. */
	bool is_in_background;
	/* The same for two resources that are the same thing, whatever they are called and whatever
	 * else is set of them. */
	uint64_t (*identity)(const struct config_resource *resource);
	/* Where the type knows the commands instead of the operator: fills in `start`, `stop` and
	 * `status` from the keys that are set; some may be missing or refused. `self` is the member
	 * whose host this is, NULL: none. Without this function they are keys of the file, or there
	 * are none. */
	void (*add_commands)(struct config_resource *resource, const struct config_member *self);
	/* Tried on resources of this type only. The last has no sentence. NULL: none. */
	const struct rule *rules;
	/* Rows of schema.h. Those that every resource has are not named. */
	struct type_key {
		const char *key; /* NULL: the list ends */
		bool is_required;
	} keys[TYPE_KEYS_MAX];
	/* Where it has another default than schema.c says. */
	struct type_default {
		const char *key; /* likewise */
		const char *text;
	} defaults[TYPE_DEFAULTS_MAX];
};

const struct type *type_at(enum resource_type type);
const char *type_word(enum resource_type type);
bool type_is_address(const struct config_resource *resource);
/* False: no type has this word. */
bool type_find(const char *word, enum resource_type *type);

/* NULL: not among its keys. */
const struct type_key *type_key(enum resource_type type, const char *key);
/* NULL: that of schema.c. */
const char *type_default(enum resource_type type, const char *key);

/* --- times:
 * How long the actions of a resource may take: what the file says, else what its agent advises
 * or its unit allows, else a fallback. Knows nothing of how those are asked.
 */

struct action_times {
	struct span start, stop, status; /* time-outs */
	struct span interval;            /* of `status` */
};

/* `advised` has 0 where there is no advice; NULL: there is none at all. */
struct action_times times_of(const struct config_resource *resource,
                             const struct action_times *advised);
/* Whether the file leaves nothing to advice. */
bool times_are_set(const struct config_resource *resource);

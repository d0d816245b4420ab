/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resource types, one row each: name, own keys, defaults and identity. To add a type, add its
 * enumerator to config.h, a row to resource_type.c, and its implementation to
 * daemon/resource/kinds/table.h.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"

enum { TYPE_KEYS_MAX = 15, TYPE_DEFAULTS_MAX = 5 };

/* Defaults that leave the key unset; see times_of. */
extern const char TYPE_ADVISED[], TYPE_OF_UNIT[];

struct rule;

struct type {
	const char *word;
	/* Clients reach the role through it: on one host at a time, and silent without a lease. */
	bool is_address;
	/* Later resources do not wait for it to be up. */
	bool is_in_background;
	/* It starts and stops nothing, and only carries probes. */
	bool is_inert;
	/* Equal for two resources that are the same thing, whatever their names and other
	 * settings. */
	uint64_t (*identity)(const struct config_resource *resource);
	/* For types with built-in commands: fills in `start`, `stop` and `status` from the keys,
	 * some of which may be missing or refused. `self` is this host's member, or NULL. */
	void (*add_commands)(struct config_resource *resource, const struct config_member *self);
	/* Applied to resources of this type only; may be NULL. */
	const struct rule *rules;
	/* Its own rows of schema.h, beyond those of every resource. */
	struct type_key {
		const char *key; /* NULL: the list ends */
		bool is_required;
	} keys[TYPE_KEYS_MAX];
	/* Overrides of the defaults in schema.c. */
	struct type_default {
		const char *key; /* likewise */
		const char *text;
	} defaults[TYPE_DEFAULTS_MAX];
};

const struct type *type_at(enum resource_type type);
const char *type_word(enum resource_type type);
bool type_is_address(const struct config_resource *resource);
/* Whether its probes describe the node rather than the resource. They then run on every node of its
 * roles, and have no part in its failure. Those of a `follow` resource run where the followed
 * system is, and the others all the time. */
bool probe_is_of_node(const struct config_resource *resource);
/* False for an unknown type. */
bool type_find(const char *word, enum resource_type *type);

/* NULL if the type has no such key. */
const struct type_key *type_key(enum resource_type type, const char *key);
/* NULL if the default of schema.c applies. */
const char *type_default(enum resource_type type, const char *key);

/* The time limits of a resource: from the file, else from its agent or unit, else a fallback. */

struct action_times {
	struct span start, stop, status; /* time-outs */
	struct span interval;            /* of `status` */
};

/* `advised` may be NULL, and has 0 where there is no advice. */
struct action_times times_of(const struct config_resource *resource,
                             const struct action_times *advised);
/* Whether the file sets them all. */
bool times_are_set(const struct config_resource *resource);

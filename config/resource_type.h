/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resource types, one row each: name, own keys, defaults and identity. To add a type, add its
 * enumerator to config.h, a row to resource_type.c, and its implementation to
 * daemon/resource/kinds/table.h.
 */
#pragma once

#include "config/config.h"

enum { TYPE_KEYS_MAX = 16, TYPE_DEFAULTS_MAX = 5 };

/* Marker defaults that leave a key unset, so that the agent or unit decides; see times_of. */
extern const char TYPE_ADVISED[], TYPE_OF_UNIT[];

struct rule;

struct type {
	const char *word;
	/* Clients reach the role through such a resource, which is on one host at a time and is
	 * silent without a lease. */
	bool is_address;
	/* Later resources of the role do not wait for such a resource to be up. */
	bool is_in_background;
	/* Such a resource starts and stops nothing, and only carries probes. */
	bool is_inert;
	/* Returns a digest that is equal for two resources that are the same thing, whatever their
	 * names and other settings. */
	uint64_t (*identity)(const struct config_resource *resource);
	/* For types with built-in commands: fills in `start`, `stop` and `status` from the keys,
	 * some of which may be missing or refused. `self` is this host's member, or NULL. */
	void (*add_commands)(struct config_resource *resource, const struct config_member *self);
	/* Rules that apply only to resources of this type; may be NULL. */
	const struct rule *rules;
	/* The keys of schema.h that this type has in addition to the keys of every resource. */
	struct type_key {
		const char *key; /* NULL ends the list of keys */
		bool is_required;
	} keys[TYPE_KEYS_MAX];
	/* Overrides of the defaults in schema.c. */
	struct type_default {
		const char *key; /* NULL ends the list of defaults */
		const char *text;
	} defaults[TYPE_DEFAULTS_MAX];
};

const struct type *type_at(enum resource_type type);
const char *type_word(enum resource_type type);
bool type_is_address(const struct config_resource *resource);
/* Returns true if the resource's probes describe the node rather than the resource. Such probes run
 * on every node of the resource's roles, and cannot make the resource fail. The probes of a
 * `follow` resource run where the followed system is, and the others all the time. */
bool probe_is_of_node(const struct config_resource *resource);
/* Looks up the resource type named `word`. Returns false for an unknown type. */
bool type_find(const char *word, enum resource_type *type);

/* Returns the type's entry for `key`, or NULL if the type has no such key. */
const struct type_key *type_key(enum resource_type type, const char *key);
/* Returns the type's own default for `key`, or NULL if the default in schema.c applies. */
const char *type_default(enum resource_type type, const char *key);

/* The time limits of a resource: from the file, else from its agent or unit, else a fallback. */

struct action_times {
	struct span start, stop, status; /* the timeouts of these actions */
	struct span interval;            /* the time between two status commands */
};

/* Returns the time limits that apply to the resource. `advised` holds those of the agent or unit,
 * with 0 where there is no advice; it may be NULL. */
struct action_times times_of(const struct config_resource *resource,
                             const struct action_times *advised);
/* Returns true if the file sets all of the resource's action times, so that no advice is needed. */
bool times_are_set(const struct config_resource *resource);

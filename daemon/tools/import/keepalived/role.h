/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role under construction, from a vrrp_sync_group or an instance outside any group.
 */
#pragma once

#include "daemon/tools/import/keepalived/import.h"

enum { ROLE_INSTANCES_MAX = 32, TRACKED_MAX = CONFIG_RESOURCE_PROBES_MAX };

enum part_kind { PART_ADDRESS, PART_ROUTE, PART_SCRIPT };

struct part {
	enum part_kind kind;
	const char *name;   /* of its resource */
	const char *source; /* of the group or instance */
	/* address */
	const struct keepalived_instance *instance;
	const char *interface; /* "": not known */
	bool has_own_mac;
	unsigned address_count;
	const char *addresses[CONFIG_ADDRESSES_MAX]; /* as in the source */
	/* route */
	const struct block *route;
	/* script: what is run, and the states that are its last words, or NULL */
	const struct block *start, *stop;
	bool has_states;
};

struct keepalived_role {
	const char *name;
	const char *source;        /* name of the group or instance */
	const char *group_keyword; /* "GROUP" or "INSTANCE": first argument of `notify` */
	const struct block *group[MEMBERS_MAX]; /* its lines on each host; NULL: there are none */
	unsigned instance_count;
	struct keepalived_instance *instances[ROLE_INSTANCES_MAX];
	unsigned node_count;
	unsigned nodes[MEMBERS_MAX]; /* indexes of hosts, best first */
	unsigned slots;              /* resources, each address being one */
	unsigned part_count;
	struct part parts[CONFIG_ROLE_RESOURCES_MAX];
};

/* Find the parts of a role: its addresses, the routes beside them, and what notify_* runs. */
void role_find_addresses(struct keepalived *import, struct keepalived_role *role);
void role_find_routes(struct keepalived *import, struct keepalived_role *role);
void role_find_scripts(struct keepalived *import, struct keepalived_role *role);
/* Adds a part for one resource. Returns NULL, after a remark, if the role is full. */
struct part *role_add(struct keepalived *import, struct keepalived_role *role, const char *source,
                      const char *ending, const char *what);

/* Whether one of these lines of an instance puts an address on this interface. */
bool address_is_on(const struct block *lines, const char *interface);

/* The keys of a resource, without its section. */
void address_write(struct keepalived *import, const struct keepalived_role *role,
                   const struct part *part);
void route_write(struct keepalived *import, const struct part *part);
void script_write(struct keepalived *import, const struct keepalived_role *role,
                  const struct part *part);
/* What the role tracks (track_script, track_interface, track_process), as probes. */
void track_write(struct keepalived *import, const struct keepalived_role *role);

/* Converts a script of keepalived into a command, with a shell if it needs one. Returns false if it
 * does not fit into one line. */
bool script_command(const char *script, char out[CONFIG_LINE_BYTES]);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role under construction, from a vrrp_sync_group or an instance outside any group.
 */
#pragma once

#include "daemon/tools/import/keepalived/import.h"

enum { PRIORITY_OWNER = 255, LIST_BYTES = MEMBERS_MAX * (NAME_BYTES + 1) };

enum part_kind { PART_ADDRESS, PART_ROUTE, PART_CHECK };

/* What some hosts have alike. Compared as bytes. */
struct action {
	char script[CONFIG_COMMAND_BYTES / 4 * 3]; /* leaves room for a shell around it */
	char undo[CONFIG_COMMAND_BYTES / 4 * 3];   /* of a route that a script adds */
	char name[NAME_BYTES], user[NAME_BYTES];
	int weight; /* 0: a failure bars the node */
	bool is_reversed;
	unsigned interval_ms, timeout_s, rise, fall;
};

struct part {
	enum part_kind kind;
	const char *name; /* of its resource */
	/* address */
	const struct keepalived_instance *instance;
	const char *interfaces[MEMBERS_MAX]; /* by host; "": not known */
	bool has_own_mac;
	unsigned address_count;
	const char *addresses[CONFIG_ADDRESSES_MAX]; /* as in the source */
	/* the others */
	struct action action;
	unsigned hosts; /* a bit for each */
	struct block *lines[MEMBERS_MAX], *definitions[MEMBERS_MAX];
};

struct keepalived_role {
	const char *source;               /* name of the group or instance */
	struct block *group[MEMBERS_MAX]; /* by host; NULL: it has none */
	unsigned instance_count;
	struct keepalived_instance *instances[INSTANCES_MAX];
	unsigned hosts; /* a bit for each that may own it */
	unsigned node_count;
	unsigned nodes[MEMBERS_MAX];           /* the same as indexes, best first */
	int bonus[MEMBERS_MAX];                /* what weights add to a priority at most */
	bool are_weights_idle;                 /* they never moved it */
	char tracked[MEMBERS_MAX][LIST_BYTES]; /* the value of `track` */
	unsigned slots;                        /* resources, each address being one */
	unsigned part_count;
	struct part parts[CONFIG_ROLE_RESOURCES_MAX];
};

/* The group of a host for turn 0, then its instances; NULL: it has none. */
static inline struct block *role_block(const struct keepalived_role *role, unsigned turn,
                                       unsigned host)
{
	return turn == 0 ? role->group[host] : role->instances[turn - 1]->on[host];
}

static inline int instance_priority(const struct block *instance)
{
	return (int)block_use_number(instance, "priority", 1, PRIORITY_OWNER, 100);
}

/* --- addresses.c */

/* Has this host take part in an action, which may be new. NULL: there is no room. */
struct part *role_add_action(struct keepalived *import, struct keepalived_role *role,
                             enum part_kind kind, const struct action *action, unsigned host,
                             struct block *line);
void role_find_addresses(struct keepalived *import, struct keepalived_role *role);
void role_find_routes(struct keepalived *import, struct keepalived_role *role);
bool role_has_address_on(const struct keepalived_role *role, unsigned host, const char *interface);
/* The keys of a resource, without its section. */
void address_write(struct keepalived *import, const struct keepalived_role *role,
                   const struct part *part);
void route_write(struct keepalived *import, const struct keepalived_role *role,
                 const struct part *part);

/* --- checks.c: track_script, track_interface, track_process and track_file */

void role_find_checks(struct keepalived *import, struct keepalived_role *role);
void check_write(struct keepalived *import, const struct keepalived_role *role,
                 const struct part *part);

/* --- scripts.c */

/* Writes a key whose command runs the script on the hosts of the part, with a shell if that needs
 * one. `kind` precedes the command. */
void script_write(struct keepalived *import, const struct keepalived_role *role,
                  const struct part *part, const char *key, const char *kind, const char *script);
/* Uses the script of a line, and notes if it needs a shell. */
const char *script_use(struct block *line);
/* Uses the user that this word names, or else that of global_defs. `group` may be NULL. */
const char *script_user(const struct block *root, struct block *line, unsigned index,
                        const char **group);
/* The key notify_state, if the role needs it. */
void notify_write(struct keepalived *import, const struct keepalived_role *role);

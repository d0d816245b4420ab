/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sections of a generic service role: an address, a service and perhaps a DNS name. Every value
 * is parsed before it is stored here, and printed from its parsed form, so that neither the
 * operator's words nor a node's answer can add a line to the file. Does no I/O.
 */
#pragma once

#include "config/config.h"
#include "daemon/base/buffer.h"
#include "daemon/state/versions.h"

/* The names of the resources are those of the role with these endings. */
#define ROLE_ADDRESS "-ip"
#define ROLE_SERVICE "-service"
#define ROLE_DNS     "-dns"

struct role_node {
	char name[NAME_BYTES];
	char interface[CONFIG_INTERFACE_BYTES];
	char unit[CONFIG_UNIT_BYTES]; /* what the service is called there */
};

struct new_role {
	char name[NAME_BYTES];
	char unit[CONFIG_UNIT_BYTES]; /* as the operator calls it */
	struct address address;
	uint8_t prefix;                     /* 0: not known yet */
	char dns_name[CONFIG_HOST_BYTES];   /* "": none */
	char dns_server[CONFIG_HOST_BYTES]; /* "": the name is a static record */
	uint8_t node_count;                 /* in the order of preference */
	struct role_node nodes[MEMBERS_MAX];
};

/* The operator's words; all but the first two may be NULL. */
struct role_words {
	const char *service, *address, *name, *dns_name, *dns_server;
};

/* Fills in all but the nodes. CODE_INVALID or CODE_TOO_LARGE: a word cannot be used. */
enum code new_role_read(struct new_role *role, const struct role_words *words, struct error *error);

/* Sets the nodes from a list with commas. Without one, it takes all nodes, and this host first. */
enum code new_role_choose_nodes(struct new_role *role, const struct setup *setup, const char *list,
                                struct error *error);

/* Parses the name of a service, such that it reads the same from the file. */
enum code new_role_read_unit(const char *text, char unit[CONFIG_UNIT_BYTES], struct error *error);

/* The name of one of its resources; `ending` is one of the above. */
struct resource_name {
	char text[NAME_BYTES];
};
struct resource_name new_role_resource(const struct new_role *role, const char *ending);

/* Whether the configuration has a role of this name with this service, address and DNS resource. If
 * `has_chosen_nodes`, they have to be the same, too. `local_unit` is the name that this host has
 * for the service. */
bool new_role_exists(const struct new_role *role, const struct config *config,
                     const char *local_unit, bool has_chosen_nodes);

/* CODE_EXISTS: the configuration has its name, its service, its address or its DNS name, or the
 * name of one of its resources. */
enum code new_role_check_unique(const struct new_role *role, const struct config *config,
                                struct error *error);

/* Appends the sections, with line feeds. The prefix and all fields of the nodes have to be set. */
void new_role_print(const struct new_role *role, struct buffer *out);

/* Makes `after` from the bytes of `base` and the sections, which get the line ends of `base`.
 * CODE_TOO_LARGE, or the first error of the result. */
enum code new_role_append(const struct version *base, const char *sections, struct version *after,
                          struct error *error);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `address = 10.0.0.100/24, 10.0.0.101/24`: a resource with a list of addresses. What runs, guards,
 * silences and reports an address knows one in each resource, so each further address of a list
 * becomes a resource of its own: right behind the first in the role, with the same keys, and the
 * name "ip.2", "ip.3". So every promise for one address holds for each by the same code, and the
 * role is up when all are. Printed, and counted as one definition, is what the file says.
 */
#pragma once

#include "config/config.h"
#include "config/field.h"
#include "config/rules.h"

/* Whether the section lists the address, with any prefix. */
bool address_list_has(const struct config_resource *resource, const struct address *address);

/* How many characters the name of a resource with several addresses may have. */
enum { ADDRESS_LIST_NAME_MAX = NAME_BYTES - 1 - 2 };
/* Of the resource for more[turn - 1]. Needs a name that is short enough. */
void address_list_name(const struct config_resource *resource, uint8_t turn, char out[NAME_BYTES]);

/* Adds those resources, and gives the addresses their stations. The rules have said that there is
 * room. */
void address_list_expand(struct config *config);
/* Gives them again what the section has now: after local_apply has changed it. */
void address_list_follow(struct config *config);

enum code take_network(const struct field *field, void *at, const char *text, struct error *error);

bool format_networks(const void *at, const struct config *config, struct text *out);

/* --- rules_address:
 * The rules about resources that are addresses or follow one. For their rows in resource_type.c.
 */

/* The last has no sentence. */
extern const struct rule address_rules[];
extern const struct rule follow_rules[];

/* --- paths:
 * On which networks between the members the addresses of a role are. Knows addresses, and no host.
 */

/* Fills setup.roles[i].paths, as the addresses of this member tell; for a reader that is none, with
 * nothing. */
void paths_find(struct config *config);

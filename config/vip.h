/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `vip`, including lists: `address = 10.0.0.100/24, 10.0.0.101/24`.
 *
 * The daemon handles one address for each resource, so every further address becomes a resource of
 * its own: right after the first in the role, with the same keys, named "ip.2", "ip.3". The same
 * code then keeps the same guarantees for each address, and the role is up when all addresses are.
 * Printing and digests use the list as the file has it.
 */
#pragma once

#include "config/config.h"
#include "config/field.h"
#include "config/rules.h"

/* The longest name of a resource with several addresses. */
enum { ADDRESS_LIST_NAME_MAX = NAME_BYTES - sizeof ".64" };

/* Returns how many resources are added for the further addresses of this resource. The address list
 * of a `follow` resource adds none. */
uint8_t address_list_added(const struct config_resource *resource);
/* Adds a resource for each further address of a list, and assigns virtual MAC addresses. The rules
 * have checked that the added resources fit. */
void address_list_expand(struct config *config);
/* Copies the settings of each address list to its added resources again, after local_apply has
 * changed the first resource. */
void address_list_update(struct config *config);

/* Writes the value of the key `interface`. Without that key, writes the address's network in the
 * form "10.0.0.0/24", which network_index resolves to the interface in that network. */
void address_interface(const struct config_resource *resource, char out[CONFIG_INTERFACE_BYTES]);

/* Whether `address` is in the network of the resource's address. */
bool address_is_in_network(const struct config_resource *resource, const struct address *address);

enum code take_network(const struct field *field, void *at, const char *text, struct error *error);

bool format_networks(const void *at, const struct config *config, struct text *out);

enum code take_interface(const struct field *field, void *at, const char *text,
                         struct error *error);
bool format_interfaces(const void *at, const struct config *config, struct text *out);

/* The rules for resources of type `vip`, which resource_type.c refers to. */
extern const struct rule address_rules[];

/* Fills setup.roles[i].paths with this member's paths that share a network with an address of the
 * role. Empty if this host is not a member. */
void paths_find(struct config *config);
/* Returns whether two addresses have the same family, and the same first `bits` bits. */
bool address_shares_prefix(const struct address *a, const struct address *b, unsigned bits);

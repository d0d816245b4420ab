/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `route`: a route or a routing rule, in the words of ip-route(8) and ip-rule(8).
 * The configuration, the run record and the ledger all hold the text, and each user parses it.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"

/* What happens to a packet that matches. */
enum route_action {
	ROUTE_UNICAST, /* a rule: the packet is looked up in `table` */
	ROUTE_LOCAL,
	ROUTE_BLACKHOLE,
	ROUTE_UNREACHABLE,
	ROUTE_PROHIBIT,
	ROUTE_THROW,
};

enum route_scope { ROUTE_SCOPE_AUTO, ROUTE_SCOPE_GLOBAL, ROUTE_SCOPE_LINK, ROUTE_SCOPE_HOST };

enum { ROUTE_TABLE_BYTES = 32, ROUTE_HOPS_MAX = 4 };

/* A route or a rule. An address that the text does not give has the family 0, and a name is "". */
struct route_entry {
	bool is_rule;
	uint32_t family; /* an address_family */
	uint32_t action; /* a route_action */
	struct config_network to;
	char device[CONFIG_INTERFACE_BYTES]; /* the outgoing interface */
	struct route_table {
		uint32_t number; /* 0: each host looks the name up */
		char name[ROUTE_TABLE_BYTES];
	} table;
	uint32_t priority; /* of a route: its metric */
	/* Routes only. */
	struct config_network gateway, source;
	uint32_t scope; /* a route_scope */
	uint32_t is_on_link, mtu;
	/* IPv4 routes that have `nexthop` in place of `via` and `dev`. */
	unsigned hop_count;
	struct route_hop {
		struct config_network gateway;
		char device[CONFIG_INTERFACE_BYTES];
		uint32_t weight, is_on_link;
	} hops[ROUTE_HOPS_MAX];
	/* Rules only. */
	struct config_network from;
	char incoming[CONFIG_INTERFACE_BYTES];
	uint32_t is_negated;
	struct route_mark {
		uint32_t value, mask; /* mask 0: any mark matches */
	} mark;
};

enum { ROUTE_TEXT_BYTES = CONFIG_ROUTE_BYTES + sizeof "route" };

/* Parses "route WORD..." or "rule WORD...". CODE_INVALID names the word that is wrong. */
enum code route_read(const char *text, struct route_entry *entry, struct error *error);
/* Writes the text for route_read. False: the resource has nothing to add on this node. */
bool route_text(const struct config_resource *resource, char text[ROUTE_TEXT_BYTES]);
/* Replaces the name of the table in such a text by its number. False: the text gets too long. */
bool route_number_table(char text[ROUTE_TEXT_BYTES], uint32_t number);

/* For field.c: the values of the keys `route` and `rule`, into CONFIG_ROUTE_BYTES. */
enum code route_parse(const char *text, char *out, struct error *error);
enum code route_parse_rule(const char *text, char *out, struct error *error);

/* For resource_type.c. */
extern const struct rule route_rules[];

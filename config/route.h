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
	ROUTE_UNICAST, /* forward the packet; for a rule, look it up in `table` */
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
	uint32_t family; /* an enum address_family */
	uint32_t action; /* an enum route_action */
	struct config_network to;
	char device[CONFIG_INTERFACE_BYTES]; /* the outgoing interface */
	struct route_table {
		uint32_t number; /* the table number; 0: each host looks `name` up */
		char name[ROUTE_TABLE_BYTES];
	} table;
	uint32_t priority; /* the priority of a rule, or the metric of a route */
	/* These fields apply to routes only. */
	struct config_network gateway, source;
	uint32_t scope; /* an enum route_scope */
	uint32_t is_on_link, mtu;
	/* The next hops of an IPv4 route that has `nexthop` in place of `via` and `dev`. */
	unsigned hop_count;
	struct route_hop {
		struct config_network gateway;
		char device[CONFIG_INTERFACE_BYTES];
		uint32_t weight, is_on_link;
	} hops[ROUTE_HOPS_MAX];
	/* These fields apply to rules only. */
	struct config_network from;
	char incoming[CONFIG_INTERFACE_BYTES];
	uint32_t is_negated;
	struct route_mark {
		uint32_t value, mask; /* the firewall mark; with a mask of 0, any mark matches */
	} mark;
};

enum { ROUTE_TEXT_BYTES = CONFIG_ROUTE_BYTES + sizeof "route" };

/* Parses "route WORD..." or "rule WORD...". On CODE_INVALID, the error names the word that is
 * wrong. */
enum code route_read(const char *text, struct route_entry *entry, struct error *error);
/* Writes the resource's route or rule as text for route_read. Returns false if the resource has
 * nothing to add on this node. */
bool route_text(const struct config_resource *resource, char text[ROUTE_TEXT_BYTES]);
/* Replaces the table name in the text of a route or rule by `number`. Returns false if the text
 * gets too long. */
bool route_number_table(char text[ROUTE_TEXT_BYTES], uint32_t number);

/* These functions parse the keys `route` and `rule` for field.c. `out` has CONFIG_ROUTE_BYTES. */
enum code route_parse(const char *text, char *out, struct error *error);
enum code route_parse_rule(const char *text, char *out, struct error *error);

/* The rules for resources of type `route`, which resource_type.c refers to. */
extern const struct rule route_rules[];

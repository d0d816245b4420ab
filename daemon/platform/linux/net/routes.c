/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Adds and removes the routes and rules of roles, which have the protocol ROLE_PROTOCOL. The kernel
 * refuses a duplicate, so the request that adds an entry also tells whether it was present. The
 * tables are never listed: those of a router may hold a million routes.
 */
#include "daemon/platform/routes.h"

#include <errno.h>
#include <glob.h>
#include <linux/fib_rules.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/linux/net/netlink.h"
#include "daemon/platform/linux/net/sockets.h"

enum { REQUEST_BYTES = 512, LINE_BYTES = 512 };

static const struct {
	uint8_t of_route, of_rule;
} actions[] = {
    [ROUTE_UNICAST] = {RTN_UNICAST, FR_ACT_TO_TBL},
    [ROUTE_LOCAL] = {RTN_LOCAL, FR_ACT_UNSPEC},
    [ROUTE_BLACKHOLE] = {RTN_BLACKHOLE, FR_ACT_BLACKHOLE},
    [ROUTE_UNREACHABLE] = {RTN_UNREACHABLE, FR_ACT_UNREACHABLE},
    [ROUTE_PROHIBIT] = {RTN_PROHIBIT, FR_ACT_PROHIBIT},
    [ROUTE_THROW] = {RTN_THROW, FR_ACT_UNSPEC},
};

enum code routes_are_supported(struct error *error)
{
	(void)error;
	return CODE_OK;
}

enum code routes_follow(struct network *network, struct error *error)
{
	static const int groups[] = {RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE, RTNLGRP_IPV4_RULE,
	                             RTNLGRP_IPV6_RULE};
	for (size_t i = 0; i < sizeof groups / sizeof *groups; i++)
		if (netlink_subscribe(network, groups[i]) != 0)
			return error_set(error, CODE_SYSTEM,
			                 "cannot watch for changes of the routing tables: %s",
			                 strerror(errno));
	return CODE_OK;
}

/* Looks up a routing table's number in a file whose lines each have a number and a name. Returns 0
 * if the name is not there. */
static uint32_t find_table_in(const char *path, const char *name)
{
	char line[LINE_BYTES], *rest;
	uint32_t found = 0;
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return 0;
	while (found == 0 && fgets(line, sizeof line, file) != NULL) {
		const unsigned long long number =
		    strtoull(line, &rest, strstr(line, "0x") == line ? 16 : 10);
		rest += strspn(rest, " \t");
		rest[strcspn(rest, " \t\r\n#")] = '\0';
		if (number <= UINT32_MAX && strcmp(rest, name) == 0)
			found = (uint32_t)number;
	}
	fclose(file);
	return found;
}

static uint32_t find_table(const char *name)
{
	static const char *const patterns[] = {
	    "/etc/iproute2/rt_tables", "/etc/iproute2/rt_tables.d/*.conf",
	    "/usr/share/iproute2/rt_tables", "/usr/share/iproute2/rt_tables.d/*.conf"};
	uint32_t number = 0;
	for (size_t i = 0; number == 0 && i < sizeof patterns / sizeof *patterns; i++) {
		glob_t files = {0};
		if (glob(patterns[i], 0, NULL, &files) == 0)
			for (size_t k = 0; number == 0 && k < files.gl_pathc; k++)
				number = find_table_in(files.gl_pathv[k], name);
		globfree(&files);
	}
	return number;
}

enum code routes_resolve(char text[ROUTE_TEXT_BYTES], struct error *error)
{
	struct route_entry entry;
	if (route_read(text, &entry, NULL) != CODE_OK || entry.table.number != 0)
		return CODE_OK;
	const uint32_t number = find_table(entry.table.name);
	if (number == 0)
		return error_set(
		    error, CODE_NOT_FOUND,
		    "routing table %s is not in /etc/iproute2/rt_tables; add it and reload",
		    entry.table.name);
	return route_number_table(text, number)
	           ? CODE_OK
	           : error_set(error, CODE_TOO_LARGE,
	                       "the route or rule is too long once the table name is replaced by "
	                       "its number; shorten it");
}

static unsigned find_interface(struct network *network, const char *device,
                               const struct address *gateway)
{
	unsigned index = 0;
	if (device[0] != '\0')
		return network_index(network, device);
	(void)netlink_link_to(network, gateway, 0, &index);
	return index;
}

unsigned routes_interface(struct network *network, const struct route_entry *entry)
{
	struct network_link link;
	unsigned index = 0;
	if (entry->is_rule || entry->action != ROUTE_UNICAST)
		return 0;
	if (entry->hop_count == 0)
		return find_interface(network, entry->device, &entry->gateway.address);
	for (unsigned i = 0; i < entry->hop_count; i++) {
		index =
		    find_interface(network, entry->hops[i].device, &entry->hops[i].gateway.address);
		if (index != 0 && network_link_of(network, index, &link) && link.state == LINK_DOWN)
			break;
	}
	return index;
}

static void put_address(struct nlmsghdr *message, uint16_t type, const struct address *address)
{
	if (address->family != 0)
		mnl_attr_put(message, type, address_bytes(address->family), address->bytes);
}

/* Without the keyword `scope`, the scope is the one that ip-route(8) chooses. */
static uint8_t scope_of(const struct route_entry *entry)
{
	static const uint8_t scopes[] = {[ROUTE_SCOPE_GLOBAL] = RT_SCOPE_UNIVERSE,
	                                 [ROUTE_SCOPE_LINK] = RT_SCOPE_LINK,
	                                 [ROUTE_SCOPE_HOST] = RT_SCOPE_HOST};
	if (entry->scope != ROUTE_SCOPE_AUTO)
		return scopes[entry->scope];
	if (entry->action == ROUTE_LOCAL)
		return RT_SCOPE_HOST;
	return entry->action == ROUTE_UNICAST && entry->gateway.address.family == 0 &&
	               entry->hop_count == 0
	           ? RT_SCOPE_LINK
	           : RT_SCOPE_UNIVERSE;
}

static void put_route(struct nlmsghdr *message, const struct route_entry *entry, unsigned index)
{
	struct rtmsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->rtm_family = (uint8_t)entry->family;
	body->rtm_dst_len = entry->to.prefix;
	body->rtm_protocol = ROLE_PROTOCOL;
	body->rtm_scope = scope_of(entry);
	body->rtm_type = actions[entry->action].of_route;
	body->rtm_flags = entry->is_on_link ? RTNH_F_ONLINK : 0;
	mnl_attr_put_u32(message, RTA_TABLE, entry->table.number);
	mnl_attr_put_u32(message, RTA_PRIORITY, entry->priority);
	put_address(message, RTA_DST, &entry->to.address);
	put_address(message, RTA_GATEWAY, &entry->gateway.address);
	put_address(message, RTA_PREFSRC, &entry->source.address);
	if (index != 0)
		mnl_attr_put_u32(message, RTA_OIF, index);
	if (entry->mtu == 0)
		return;
	struct nlattr *metrics = mnl_attr_nest_start(message, RTA_METRICS);
	mnl_attr_put_u32(message, RTAX_MTU, entry->mtu);
	mnl_attr_nest_end(message, metrics);
}

/* Adds the next hops to a request. Returns false if the interface of a next hop does not exist; the
 * request then names no interface for that hop. */
static bool put_hops(struct network *network, struct nlmsghdr *message,
                     const struct route_entry *entry)
{
	bool is_complete = true;
	struct nlattr *all = mnl_attr_nest_start(message, RTA_MULTIPATH);
	for (const struct route_hop *hop = entry->hops; hop < entry->hops + entry->hop_count;
	     hop++) {
		struct rtnexthop *head = mnl_nlmsg_put_extra_header(message, sizeof *head);
		head->rtnh_flags = hop->is_on_link ? RTNH_F_ONLINK : 0;
		head->rtnh_hops = (uint8_t)(hop->weight - 1);
		if (hop->device[0] != '\0') {
			head->rtnh_ifindex = (int)network_index(network, hop->device);
			is_complete &= head->rtnh_ifindex != 0;
		}
		put_address(message, RTA_GATEWAY, &hop->gateway.address);
		head->rtnh_len =
		    (uint16_t)((char *)mnl_nlmsg_get_payload_tail(message) - (char *)head);
	}
	mnl_attr_nest_end(message, all);
	return is_complete;
}

static void put_rule(struct nlmsghdr *message, const struct route_entry *entry)
{
	struct fib_rule_hdr *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->family = (uint8_t)entry->family;
	body->dst_len = entry->to.prefix;
	body->src_len = entry->from.prefix;
	body->action = actions[entry->action].of_rule;
	body->flags = entry->is_negated ? FIB_RULE_INVERT : 0;
	mnl_attr_put_u8(message, FRA_PROTOCOL, ROLE_PROTOCOL);
	mnl_attr_put_u32(message, FRA_PRIORITY, entry->priority);
	put_address(message, FRA_DST, &entry->to.address);
	put_address(message, FRA_SRC, &entry->from.address);
	if (entry->action == ROUTE_UNICAST)
		mnl_attr_put_u32(message, FRA_TABLE, entry->table.number);
	if (entry->incoming[0] != '\0')
		mnl_attr_put_strz(message, FRA_IIFNAME, entry->incoming);
	if (entry->device[0] != '\0')
		mnl_attr_put_strz(message, FRA_OIFNAME, entry->device);
	if (entry->mark.mask == 0)
		return;
	mnl_attr_put_u32(message, FRA_FWMARK, entry->mark.value);
	mnl_attr_put_u32(message, FRA_FWMASK, entry->mark.mask);
}

/* Adds or removes a route or rule. Returns 0 or an errno. A route whose interface was renamed is
 * removed from any interface. */
static int change(struct network *network, const struct route_entry *entry, bool adds)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	/* The kernel would treat table 0 as the main table, or as any table. */
	if (entry->table.number == 0)
		return ENOENT;
	message->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
	if (adds)
		message->nlmsg_flags |= entry->is_rule ? NLM_F_CREATE | NLM_F_EXCL : NLM_F_CREATE;
	if (entry->is_rule) {
		message->nlmsg_type = adds ? RTM_NEWRULE : RTM_DELRULE;
		put_rule(message, entry);
		return netlink_ask(network, message, NULL, NULL);
	}
	const bool has_device = entry->device[0] != '\0';
	const unsigned index = has_device ? network_index(network, entry->device) : 0;
	if (adds && has_device && index == 0)
		return ENODEV;
	message->nlmsg_type = adds ? RTM_NEWROUTE : RTM_DELROUTE;
	put_route(message, entry, index);
	if (entry->hop_count > 0 && !put_hops(network, message, entry) && adds)
		return ENODEV;
	return netlink_ask(network, message, NULL, NULL);
}

static const char *explain(int reason)
{
	static const struct {
		int reason;
		const char *text;
	} texts[] = {
	    {ENETUNREACH, "the gateway is not in a directly connected network"},
	    {EHOSTUNREACH, "the gateway is not in a directly connected network"},
	    {ENETDOWN, "the network interface is down"},
	    {ENODEV, "the network interface does not exist"},
	    {ENOENT, "the routing table does not exist on this host"},
	    {EINVAL, "the kernel refuses it; is the source address local?"},
	    {EPERM, "the daemon needs CAP_NET_ADMIN"},
	};
	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
		if (texts[i].reason == reason)
			return texts[i].text;
	return strerror(reason);
}

enum code routes_add(struct network *network, const struct route_entry *entry, bool *is_new,
                     struct error *error)
{
	const int reason = change(network, entry, true);
	*is_new = reason == 0;
	if (reason == 0 || reason == EEXIST)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot add the %s: %s",
	                 entry->is_rule ? "rule" : "route", explain(reason));
}

/* Succeeds on a kernel without the address family, or without rules, which cannot have the
 * entry. */
enum code routes_remove(struct network *network, const struct route_entry *entry, bool *was_present,
                        struct error *error)
{
	const int reason = change(network, entry, false);
	*was_present = reason == 0;
	if (reason == 0 || reason == ESRCH || reason == ENOENT || reason == EAFNOSUPPORT ||
	    reason == EOPNOTSUPP)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot remove the %s: %s",
	                 entry->is_rule ? "rule" : "route", explain(reason));
}

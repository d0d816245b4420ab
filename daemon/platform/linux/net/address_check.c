/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the IPv6 routes and the nftables rules of the host, to find those that interfere with the
 * address of a role.
 */
#include "daemon/platform/address_check.h"

#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/linux/net/netlink.h"

enum { REQUEST_BYTES = 64, ATTRIBUTES = 8, CHAIN_BYTES = 80 };

/* The attributes of a netlink message, indexed by type. All types needed here have small
 * numbers. */
struct attributes {
	const struct nlattr *of[ATTRIBUTES];
};

static int take_attribute(const struct nlattr *attribute, void *context)
{
	struct attributes *table = context;

	if (mnl_attr_get_type(attribute) < ATTRIBUTES)
		table->of[mnl_attr_get_type(attribute)] = attribute;
	return MNL_CB_OK;
}

static struct attributes nested_in(const struct nlattr *attribute)
{
	struct attributes table = {{NULL}};

	if (attribute != NULL)
		(void)mnl_attr_parse_nested(attribute, take_attribute, &table);
	return table;
}

static bool has_value(const struct nlattr *attribute, const void *value, size_t length)
{
	return attribute != NULL && mnl_attr_get_payload_len(attribute) == length &&
	       memcmp(mnl_attr_get_payload(attribute), value, length) == 0;
}

static const char *text_of(const struct nlattr *attribute)
{
	return attribute != NULL && mnl_attr_validate(attribute, MNL_TYPE_NUL_STRING) >= 0
	           ? mnl_attr_get_str(attribute)
	           : "";
}

/* --- routes */

struct route_search {
	const struct address *address;
	bool is_found;
};

static int take_route(const struct nlmsghdr *message, void *context)
{
	const struct rtmsg *body = mnl_nlmsg_get_payload(message);
	struct route_search *search = context;
	struct attributes route = {{NULL}};

	(void)mnl_attr_parse(message, sizeof *body, take_attribute, &route);
	if (body->rtm_protocol == OWN_PROTOCOL && body->rtm_table == RT_TABLE_MAIN &&
	    body->rtm_dst_len == ADDRESS_BYTES * 8 &&
	    has_value(route.of[RTA_DST], search->address->bytes, ADDRESS_BYTES) &&
	    has_value(route.of[RTA_PRIORITY], &BEHIND_ALL_OTHERS, sizeof BEHIND_ALL_OTHERS))
		search->is_found = true;
	return MNL_CB_OK;
}

enum code address_check_routes(struct network *network, const struct address *address,
                               struct error *error)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	struct rtmsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);

	if (address->family != AF_INET6)
		return CODE_OK;
	message->nlmsg_type = RTM_GETROUTE;
	message->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	body->rtm_family = AF_INET6;
	body->rtm_protocol = OWN_PROTOCOL;
	/* The daemon's own route exists for microseconds, so a route has to be seen twice. */
	for (int i = 0; i < 2; i++) {
		struct route_search search = {.address = address};

		if (netlink_ask(network, message, take_route, &search) != 0 || !search.is_found)
			return CODE_OK;
	}
	return error_set(error, CODE_EXISTS,
	                 "the daemon would mistake the route to this address with protocol %d for "
	                 "its own and delete it: give that route another protocol or metric",
	                 OWN_PROTOCOL);
}

/* --- rules */

/* Detects a redirect expression in a rule. ip6tables-nft stores its REDIRECT as a "target". */
static int take_expression(const struct nlattr *attribute, void *context)
{
	const struct attributes expression = nested_in(attribute);
	const struct attributes data = nested_in(expression.of[NFTA_EXPR_DATA]);
	const char *name = text_of(expression.of[NFTA_EXPR_NAME]);
	bool *redirects = context;

	if (strcmp(name, "redir") == 0 ||
	    (strcmp(name, "target") == 0 &&
	     strcmp(text_of(data.of[NFTA_TARGET_NAME]), "REDIRECT") == 0))
		*redirects = true;
	return MNL_CB_OK;
}

static int take_rule(const struct nlmsghdr *message, void *chain)
{
	const struct nfgenmsg *body = mnl_nlmsg_get_payload(message);
	struct attributes rule = {{NULL}};
	bool redirects = false;

	(void)mnl_attr_parse(message, sizeof *body, take_attribute, &rule);
	if (rule.of[NFTA_RULE_EXPRESSIONS] != NULL &&
	    (body->nfgen_family == NFPROTO_IPV6 || body->nfgen_family == NFPROTO_INET))
		(void)mnl_attr_parse_nested(rule.of[NFTA_RULE_EXPRESSIONS], take_expression,
		                            &redirects);
	if (redirects)
		(void)snprintf(chain, CHAIN_BYTES, "chain %.30s of table %.30s",
		               text_of(rule.of[NFTA_RULE_CHAIN]),
		               text_of(rule.of[NFTA_RULE_TABLE]));
	return MNL_CB_OK;
}

/* Names in `chain` a chain with an IPv6 redirect rule, or leaves it unchanged if there is none.
 * Returns 0 or an errno. */
static int find_redirect(char chain[CHAIN_BYTES])
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	struct network netfilter = {.requests = mnl_socket_open2(NETLINK_NETFILTER, SOCK_CLOEXEC)};

	if (netfilter.requests == NULL)
		return errno;
	message->nlmsg_type = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETRULE;
	message->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	(void)mnl_nlmsg_put_extra_header(message, sizeof(struct nfgenmsg));
	const int reason = netlink_ask(&netfilter, message, take_rule, chain);
	(void)mnl_socket_close(netfilter.requests);
	return reason;
}

/* A redirect rule uses the first address of the interface. The daemon keeps an IPv4 address behind
 * the host's own, but Linux always lists the newest IPv6 address first.
 * See tests/real/assumptions/ipv6-redirect-takes-the-newest-address.sh. */
enum code address_check_redirects(const struct address *address, struct error *error)
{
	char chain[CHAIN_BYTES] = "";

	if (address->family == AF_INET6 && find_redirect(chain) == EPERM)
		return error_set(error, CODE_DENIED,
		                 "cannot check the firewall for redirect rules without "
		                 "CAP_NET_ADMIN; an IPv6 redirect would send traffic to this "
		                 "virtual address instead of the host's own");
	if (chain[0] == '\0')
		return CODE_OK;
	return error_set(error, CODE_EXISTS,
	                 "firewall %s has a redirect, which for IPv6 sends traffic to this virtual "
	                 "address instead of the host's own while the role is here: use dnat",
	                 chain);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Deletes entries of netfilter's connection tracking table through ctnetlink. One socket lists the
 * table, and a second one deletes each entry that matches by its original tuple.
 */
#include "daemon/platform/conntrack.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <string.h>

#include "daemon/platform/linux/net/flow_targets.h"
#include "daemon/platform/linux/net/netlink.h"
#include "daemon/platform/linux/net/sockets.h"

enum { REQUEST_BYTES = 1024 };

struct sweep {
	const struct conntrack_filter *filter;
	struct network lister, deleter; /* only their request sockets are open */
	struct flow_targets *targets;   /* owned */
	size_t deleted;
	int reason; /* the errno of the last failed deletion, or 0 */
};

/* Reads a sysctl, because asking netlink would load kernel modules on a host that tracks
 * nothing. */
bool conntrack_has_entries(void)
{
	return netlink_read_sysctl("/proc/sys/net/netfilter/nf_conntrack_count") != 0;
}

struct sought {
	uint16_t type;
	const struct nlattr *found;
};

static int take_sought(const struct nlattr *attribute, void *context)
{
	struct sought *sought = context;
	if (mnl_attr_get_type(attribute) == sought->type)
		sought->found = attribute;
	return MNL_CB_OK;
}

/* Returns the nested attribute of this type, or NULL if there is none, like find_outer. `nest` may
 * be NULL. */
static const struct nlattr *find_inner(const struct nlattr *nest, uint16_t type)
{
	struct sought sought = {.type = type};
	if (nest != NULL)
		(void)mnl_attr_parse_nested(nest, take_sought, &sought);
	return sought.found;
}

static const struct nlattr *find_outer(const struct nlmsghdr *message, uint16_t type)
{
	struct sought sought = {.type = type};
	(void)mnl_attr_parse(message, sizeof(struct nfgenmsg), take_sought, &sought);
	return sought.found;
}

static bool holds(const struct nlattr *attribute, const void *bytes, size_t length)
{
	return attribute != NULL && mnl_attr_get_payload_len(attribute) == length &&
	       memcmp(mnl_attr_get_payload(attribute), bytes, length) == 0;
}

static bool matches(const struct conntrack_filter *filter, const struct nlmsghdr *message)
{
	static const uint8_t udp = IPPROTO_UDP;
	const struct nlattr *tuple = find_outer(message, CTA_TUPLE_ORIG);
	if (!holds(find_inner(find_inner(tuple, CTA_TUPLE_PROTO), CTA_PROTO_NUM), &udp, 1))
		return false;
	const struct nlattr *addresses = find_inner(tuple, CTA_TUPLE_IP);
	for (size_t i = 0; i < filter->count; i++) {
		const struct address *to = &filter->destinations[i];
		if (holds(find_inner(addresses,
		                     to->family == AF_INET ? CTA_IP_V4_DST : CTA_IP_V6_DST),
		          to->bytes, address_bytes(to->family)))
			return true;
	}
	return false;
}

/* Returns whether a flow has had no reply or its server has gone. Replies come from the server, so
 * the source of the reply tuple is the translated destination. */
static bool is_stale(struct sweep *sweep, const struct nlmsghdr *message)
{
	const struct nfgenmsg *body = mnl_nlmsg_get_payload(message);
	struct address server = {.family = body->nfgen_family};
	const struct nlattr *status = find_outer(message, CTA_STATUS);
	const struct nlattr *reply = find_outer(message, CTA_TUPLE_REPLY);
	const struct nlattr *port =
	    find_inner(find_inner(reply, CTA_TUPLE_PROTO), CTA_PROTO_SRC_PORT);
	const struct nlattr *source =
	    find_inner(find_inner(reply, CTA_TUPLE_IP),
	               server.family == AF_INET ? CTA_IP_V4_SRC : CTA_IP_V6_SRC);
	if (status == NULL || mnl_attr_validate(status, MNL_TYPE_U32) < 0 || port == NULL ||
	    mnl_attr_validate(port, MNL_TYPE_U16) < 0 || source == NULL ||
	    mnl_attr_get_payload_len(source) != address_bytes(server.family))
		return false;
	memcpy(server.bytes, mnl_attr_get_payload(source), address_bytes(server.family));
	return (ntohl(mnl_attr_get_u32(status)) & IPS_SEEN_REPLY) == 0 ||
	       flow_target_is_gone(sweep->targets, &server, ntohs(mnl_attr_get_u16(port)));
}

static struct nlmsghdr *begin(void *buffer, uint16_t type, uint16_t flags, uint8_t family)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	message->nlmsg_type = (uint16_t)(NFNL_SUBSYS_CTNETLINK << 8 | type);
	message->nlmsg_flags = NLM_F_REQUEST | flags;
	struct nfgenmsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->nfgen_family = family;
	return message;
}

/* Deletes a listed entry if it matches and is stale. A request without a tuple would flush the
 * whole table, so the request is sent only if all its parts fit. */
static int delete_if_matching(const struct nlmsghdr *message, void *context)
{
	static const uint16_t names[] = {CTA_TUPLE_ORIG, CTA_ZONE, CTA_ID};
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct sweep *sweep = context;
	const struct nfgenmsg *body = mnl_nlmsg_get_payload(message);
	if (!matches(sweep->filter, message) || !is_stale(sweep, message))
		return MNL_CB_OK;
	struct nlmsghdr *request =
	    begin(buffer, IPCTNL_MSG_CT_DELETE, NLM_F_ACK, body->nfgen_family);
	for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
		const struct nlattr *part = find_outer(message, names[i]);
		if (part != NULL &&
		    !mnl_attr_put_check(request, sizeof buffer, part->nla_type,
		                        mnl_attr_get_payload_len(part), mnl_attr_get_payload(part)))
			return MNL_CB_OK;
	}
	const int reason = netlink_ask(&sweep->deleter, request, NULL, NULL);
	sweep->deleted += reason == 0;
	if (reason != 0 && reason != ENOENT)
		sweep->reason = reason;
	return MNL_CB_OK;
}

static bool open_socket(struct network *network)
{
	network->requests = mnl_socket_open2(NETLINK_NETFILTER, SOCK_CLOEXEC);
	return network->requests != NULL &&
	       mnl_socket_bind(network->requests, 0, MNL_SOCKET_AUTOPID) == 0;
}

enum code conntrack_delete(const struct conntrack_filter *filter, size_t *deleted,
                           struct error *error)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct sweep sweep = {.filter = filter, .targets = flow_targets_open()};
	struct nlmsghdr *request = begin(buffer, IPCTNL_MSG_CT_GET, NLM_F_DUMP, AF_UNSPEC);
	const int reason =
	    sweep.targets != NULL && open_socket(&sweep.lister) && open_socket(&sweep.deleter)
		? netlink_ask(&sweep.lister, request, delete_if_matching, &sweep)
		: errno;
	if (sweep.lister.requests != NULL)
		mnl_socket_close(sweep.lister.requests);
	if (sweep.deleter.requests != NULL)
		mnl_socket_close(sweep.deleter.requests);
	flow_targets_close(sweep.targets);
	*deleted = sweep.deleted;
	if (reason == 0 && sweep.reason == 0)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot delete conntrack entries: %s",
	                 strerror(reason != 0 ? reason : sweep.reason));
}

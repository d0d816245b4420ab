/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Linux removes all IPv4 addresses of a network from an interface together with the first of them,
 * unless promote_secondaries is set. Knows nothing of whose addresses they are.
 */
#include <linux/if_addr.h>
#include <linux/ip.h>
#include <string.h>

#include "daemon/platform/linux/netlink.h"

enum { REQUEST_BYTES = 256, KEPT_MAX = 8 };

/* The secondary IPv4 addresses of an interface, as the kernel told them. */
struct secondaries {
	unsigned index, count;
	char messages[KEPT_MAX][REQUEST_BYTES] __attribute__((aligned(8))); /* of the first ones */
};

static int collect_secondary(const struct nlmsghdr *message, void *context)
{
	struct secondaries *all = context;
	const struct ifaddrmsg *body = mnl_nlmsg_get_payload(message);
	if (message->nlmsg_type != RTM_NEWADDR || body->ifa_index != all->index ||
	    (body->ifa_flags & IFA_F_SECONDARY) == 0)
		return MNL_CB_OK;
	if (all->count < KEPT_MAX && message->nlmsg_len <= REQUEST_BYTES)
		memcpy(all->messages[all->count], message, message->nlmsg_len);
	all->count++;
	return MNL_CB_OK;
}

static void list_secondaries(struct network *network, struct secondaries *all)
{
	(void)netlink_each_address(network, AF_INET, all->index, collect_secondary, all);
}

/* Brings back no address that this daemon added for a role: a /32 is never secondary. */
static int remove_and_restore(struct network *network, struct nlmsghdr *request, unsigned index,
                              struct netlink_loss *loss)
{
	struct secondaries before = {.index = index}, after = {.index = index};
	list_secondaries(network, &before);
	const int reason = netlink_ask(network, request, NULL, NULL);
	list_secondaries(network, &after);
	if (after.count >= before.count)
		return reason;
	loss->lost += before.count - after.count;
	for (unsigned i = 0; i < before.count && i < KEPT_MAX; i++) {
		struct nlmsghdr *message = (void *)before.messages[i];
		if (message->nlmsg_len == 0)
			continue;
		message->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL;
		loss->restored += netlink_ask(network, message, NULL, NULL) == 0;
	}
	return reason;
}

int netlink_remove_first(struct network *network, struct nlmsghdr *request, unsigned index,
                         struct netlink_loss *loss)
{
	/* The request may fail although the setting is on, so read it back. */
	(void)netlink_set(network, index, IPV4_DEVCONF_PROMOTE_SECONDARIES, 1);
	if (netlink_setting(network, index, IPV4_DEVCONF_PROMOTE_SECONDARIES) == 0)
		return remove_and_restore(network, request, index, loss);
	return netlink_ask(network, request, NULL, NULL);
}

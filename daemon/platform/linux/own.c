/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The host's own addresses, as opposed to those of roles: whether there are any.
 */
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "daemon/platform/linux/netlink.h"
#include "daemon/platform/linux/sockaddr.h"

struct own {
	unsigned index;
	const struct network_address *role; /* NULL: any will do */
	bool has; /* one, whose network has the role's address in it and all around it */
};

bool netlink_is_own(const struct ifaddrmsg *body, uint32_t flags)
{
	/* The scope of an IPv6 address tells those of its link, that of an IPv4 address is what its
	 * owner has made of it. */
	return body->ifa_scope < RT_SCOPE_LINK && (flags & IFA_F_DEPRECATED) == 0;
}

static bool is_around(const struct nlattr *local, uint8_t prefix,
                      const struct network_address *role)
{
	size_t width = address_bytes(role->address.family);
	if (local == NULL || mnl_attr_get_payload_len(local) != width || prefix > role->prefix)
		return false;
	const uint8_t *bytes = mnl_attr_get_payload(local);
	for (unsigned bit = 0; bit < prefix; bit++)
		if (((bytes[bit / 8] ^ role->address.bytes[bit / 8]) & 0x80 >> bit % 8) != 0)
			return false;
	return true;
}

static int look_for_own(const struct nlmsghdr *message, void *context)
{
	struct own *own = context;
	const struct ifaddrmsg *body = mnl_nlmsg_get_payload(message);
	const struct nlattr *table[IFA_MAX + 1] = {NULL};
	if (message->nlmsg_type != RTM_NEWADDR || body->ifa_index != own->index)
		return MNL_CB_OK;
	mnl_attr_parse(message, sizeof *body, netlink_take_ifa, table);
	uint32_t flags =
	    table[IFA_FLAGS] == NULL ? body->ifa_flags : mnl_attr_get_u32(table[IFA_FLAGS]);
	const struct nlattr *local =
	    table[IFA_LOCAL] != NULL ? table[IFA_LOCAL] : table[IFA_ADDRESS];
	if (netlink_is_own(body, flags) &&
	    (own->role == NULL || is_around(local, body->ifa_prefixlen, own->role)))
		own->has = true;
	return MNL_CB_OK;
}

static int look_for_any(const struct nlmsghdr *message, void *context)
{
	struct own *own = context;
	const struct ifaddrmsg *body = mnl_nlmsg_get_payload(message);
	own->has =
	    own->has || (message->nlmsg_type == RTM_NEWADDR && body->ifa_index == own->index);
	return MNL_CB_OK;
}

static int find_own(struct network *network, uint8_t family, mnl_cb_t each, struct own *own)
{
	return netlink_each_address(network, family, own->index, each, own);
}

enum code network_has_own(struct network *network, unsigned index, uint8_t family, bool *has,
                          struct error *error)
{
	struct own own = {.index = index};
	int reason = find_own(network, family, look_for_own, &own);
	*has = own.has;
	if (reason == 0)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot look up the host's own addresses: %s",
	                 strerror(reason));
}

bool netlink_has_address(struct network *network, unsigned index)
{
	struct own own = {.index = index};
	return find_own(network, AF_INET, look_for_any, &own) != 0 ||
	       find_own(network, AF_INET6, look_for_any, &own) != 0 || own.has;
}

int netlink_is_among_own(struct network *network, const struct network_address *address, bool *is)
{
	struct network_address shared = *address;
	memset(shared.station, 0, sizeof shared.station);
	struct own own = {.index = netlink_place(network, &shared), .role = address};
	const int reason = find_own(network, address->address.family, look_for_own, &own);
	*is = own.has;
	return reason;
}

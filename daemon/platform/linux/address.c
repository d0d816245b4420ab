/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Adds, removes and finds addresses on interfaces. Every operation is idempotent, so one whose
 * answer was lost can be repeated.
 *
 * A role's IPv4 address is a /32 of scope "host". It is therefore never the primary address of the
 * host's network, which would be the source of its connections and whose removal would take the
 * host's own address along, and no route without a source selects it. If the host has no address in
 * that network, a route of lowest priority leads there. A role's IPv6 address is deprecated, to the
 * same effect.
 */
#include <errno.h>
#include <linux/if_addr.h>
#include <linux/ip.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "daemon/platform/linux/netlink.h"
#include "daemon/platform/linux/sockets.h"

/* The host's own addresses, as opposed to those of roles. */

struct own {
	unsigned index;
	const struct network_address *role; /* NULL: any will do */
	bool has; /* one, whose network has the role's address in it and all around it */
};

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

enum code network_has_own(struct network *network, unsigned index, uint8_t family, bool *has,
                          struct error *error)
{
	struct own own = {.index = index};
	int reason = netlink_each_address(network, family, index, look_for_own, &own);
	*has = own.has;
	if (reason == 0)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot look up the host's own addresses: %s",
	                 strerror(reason));
}

int netlink_is_among_own(struct network *network, const struct network_address *address, bool *is)
{
	struct network_address shared = *address;
	memset(shared.station, 0, sizeof shared.station);
	struct own own = {.index = netlink_place(network, &shared), .role = address};
	const int reason =
	    netlink_each_address(network, address->address.family, own.index, look_for_own, &own);
	*is = own.has;
	return reason;
}

/* Unless promote_secondaries is set, Linux removes all IPv4 addresses of a network from an
 * interface together with the first. */

enum { REQUEST_BYTES = 256, KEPT_MAX = 8 };

/* The secondary IPv4 addresses of an interface. */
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

enum { FOUND_MAX = 8, SINGLE_BITS = 32 /* of IPv4 */ };

enum { LOOPBACK_INDEX = 1 }; /* in every network namespace (Linux, net/core/dev.c) */
static const uint32_t FOREVER = UINT32_MAX;

/* Entries of the kernel's table with one address. */
struct search {
	const struct address *address;
	unsigned index; /* 0: on any interface */
	unsigned count;
	struct {
		unsigned index;
		uint8_t prefix;
		uint32_t flags;
	} found[FOUND_MAX];
};

static struct nlmsghdr *begin_address(void *buffer, uint16_t type, uint16_t flags,
                                      const struct network_address *address, unsigned index)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	message->nlmsg_type = type;
	message->nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags);
	struct ifaddrmsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->ifa_family = address->address.family;
	body->ifa_prefixlen = address->prefix;
	body->ifa_index = index;
	body->ifa_scope = address->address.family == AF_INET ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
	size_t width = address_bytes(address->address.family);
	mnl_attr_put(message, IFA_LOCAL, width, address->address.bytes);
	mnl_attr_put(message, IFA_ADDRESS, width, address->address.bytes);
	return message;
}

static enum code failure(const struct network_address *address, const char *what, int reason,
                         struct error *error)
{
	char text[ADDRESS_TEXT_BYTES];
	address_format(&address->address, text);
	enum code code = CODE_SYSTEM;
	const char *advice = "";
	if (reason == EPERM) {
		code = CODE_DENIED;
		advice = " (the daemon needs CAP_NET_ADMIN)";
	} else if (reason == EACCES) {
		code = CODE_DENIED;
		advice = " (is IPv6 switched off there by disable_ipv6?)";
	} else if (reason == ETIMEDOUT) {
		code = CODE_TIMEOUT;
	} else if (reason == ENODEV || reason == ENXIO) {
		code = CODE_NOT_FOUND;
	}
	return error_set(error, code, "cannot %s %s/%u on interface %s: %s%s", what, text,
	                 address->prefix, address->interface, strerror(reason), advice);
}

static int collect(const struct nlmsghdr *message, void *context)
{
	struct search *search = context;
	const struct ifaddrmsg *body = mnl_nlmsg_get_payload(message);
	const struct nlattr *table[IFA_MAX + 1] = {NULL};
	if (message->nlmsg_type != RTM_NEWADDR || body->ifa_family != search->address->family ||
	    (search->index != 0 && body->ifa_index != search->index))
		return MNL_CB_OK;
	mnl_attr_parse(message, sizeof *body, netlink_take_ifa, table);
	const struct nlattr *local =
	    table[IFA_LOCAL] != NULL ? table[IFA_LOCAL] : table[IFA_ADDRESS];
	size_t width = address_bytes(body->ifa_family);
	if (local == NULL || mnl_attr_get_payload_len(local) != width ||
	    memcmp(mnl_attr_get_payload(local), search->address->bytes, width) != 0)
		return MNL_CB_OK;
	if (search->count < FOUND_MAX) {
		search->found[search->count].index = body->ifa_index;
		search->found[search->count].prefix = body->ifa_prefixlen;
		search->found[search->count].flags =
		    table[IFA_FLAGS] == NULL ? body->ifa_flags : mnl_attr_get_u32(table[IFA_FLAGS]);
		search->count++;
	}
	return MNL_CB_OK;
}

static int look_up(struct network *network, struct search *search)
{
	search->count = 0;
	return netlink_each_address(network, search->address->family, search->index, collect,
	                            search);
}

static enum code interface_missing(const struct network_address *address, struct error *error)
{
	return error_set(error, CODE_NOT_FOUND, "interface %s does not exist", address->interface);
}

/* The form in which the kernel has it. */
static struct network_address form_of(const struct network_address *address)
{
	struct network_address form = *address;
	if (form.address.family == AF_INET)
		form.prefix = SINGLE_BITS;
	return form;
}

/* The kernel looks at the end of an address only when it is not preferred for ever. */
static void put_lifetimes(struct nlmsghdr *message, const struct network_address *address,
                          uint32_t seconds)
{
	struct ifa_cacheinfo lifetimes = {.ifa_valid = seconds};
	if (seconds == NETWORK_FOR_EVER)
		lifetimes.ifa_valid = FOREVER;
	lifetimes.ifa_prefered = address->address.family == AF_INET6 ? 0 : lifetimes.ifa_valid;
	mnl_attr_put(message, IFA_CACHEINFO, sizeof lifetimes, &lifetimes);
}

/* A way to the network of an IPv4 address, where the host has none by an address of its own. One
 * that is not needed must not be there: it may be for a smaller network than the host's, and then
 * the host would prefer it, and talk from the address of the role. */
static int set_route(struct network *network, const struct network_address *address, unsigned index,
                     bool is_new)
{
	bool has_way = false;
	int reason = netlink_is_among_own(network, address, &has_way);
	/* A new address has no route yet that would have to go. */
	if (reason != 0 || (is_new && has_way))
		return reason;
	return netlink_set_route(network, address, index, !has_way);
}

/* Adds what is not there, or changes what is. */
static int put_address(struct network *network, struct nlmsghdr *message, bool *is_new)
{
	message->nlmsg_flags |= NLM_F_EXCL;
	int reason = netlink_ask(network, message, NULL, NULL);
	*is_new = reason == 0;
	if (reason != EEXIST)
		return reason;
	message->nlmsg_flags = (uint16_t)((message->nlmsg_flags & ~NLM_F_EXCL) | NLM_F_REPLACE);
	reason = netlink_ask(network, message, NULL, NULL);
	return reason == EEXIST ? 0 : reason;
}

/*
 * The lease ensures that no other node has the address; duplicate address detection would only
 * delay the takeover by a second.
 *
 * Addresses of one network share the kernel's route to it, and one that ends would take along one
 * that a router has announced to this host for longer: then the address does without. Another
 * address of ours ends about as soon, and shares.
 */
static uint32_t flags_of_new(struct network *network, const struct network_address *address,
                             unsigned index, uint32_t seconds)
{
	enum { ABOUT_AS_SOON = 10 };
	bool has_way = false;
	/* On another interface than the host's own route, that of the kernel would compete with it.
	 */
	if (network_has_subinterface(address) &&
	    netlink_is_among_own(network, address, &has_way) == 0 && has_way)
		return IFA_F_NODAD | IFA_F_NOPREFIXROUTE;
	if (seconds != NETWORK_FOR_EVER && address->prefix < 128 &&
	    netlink_on_link_for(network, address, index) > 2 * seconds + ABOUT_AS_SOON)
		return IFA_F_NODAD | IFA_F_NOPREFIXROUTE;
	return IFA_F_NODAD;
}

enum code network_add(struct network *network, const struct network_address *address,
                      uint32_t seconds, struct error *error)
{
	unsigned index = 0;
	enum code code = netlink_make_place(network, address, &index, error);
	if (code != CODE_OK)
		return code;
	if (index == 0)
		return interface_missing(address, error);
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	const struct network_address form = form_of(address);
	struct nlmsghdr *message =
	    begin_address(buffer, RTM_NEWADDR, NLM_F_ACK | NLM_F_CREATE, &form, index);
	bool is_new = false;
	if (form.address.family == AF_INET6)
		mnl_attr_put_u32(message, IFA_FLAGS, flags_of_new(network, &form, index, seconds));
	put_lifetimes(message, &form, seconds);
	int reason = put_address(network, message, &is_new);
	if (reason == ENODEV)
		return interface_missing(address, error);
	if (reason != 0)
		return failure(address, "add", reason, error);
	reason = form.address.family == AF_INET ? set_route(network, address, index, is_new) : 0;
	return reason == 0 ? CODE_OK : failure(address, "add a route for", reason, error);
}

bool network_expires(void)
{
	return true;
}

/* One that is there for ever stays so: to give it an end would give one to the host's own
 * route as well (Linux 6.18 does, and one in the past). */
static int extend_one(struct network *network, const struct network_address *address,
                      const struct search *search, unsigned i, uint32_t seconds)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct network_address found = *address;
	uint32_t flags = search->found[i].flags;
	bool is_for_ever = (flags & IFA_F_PERMANENT) != 0;
	if (is_for_ever && (address->address.family == AF_INET6 || seconds == NETWORK_FOR_EVER))
		return 0;
	found.prefix = search->found[i].prefix;
	struct nlmsghdr *message = begin_address(buffer, RTM_NEWADDR, NLM_F_ACK | NLM_F_REPLACE,
	                                         &found, search->found[i].index);
	mnl_attr_put_u32(message, IFA_FLAGS, flags & (IFA_F_NODAD | IFA_F_NOPREFIXROUTE));
	put_lifetimes(message, &found, seconds);
	return netlink_ask(network, message, NULL, NULL);
}

/* What is asked for would add the address if it were not there; that it is, is looked up right
 * before. */
enum code network_extend(struct network *network, const struct network_address *address,
                         uint32_t seconds, struct error *error)
{
	struct search search = {.address = &address->address};
	int reason = look_up(network, &search);
	if (reason == 0 && search.count == 0)
		return error_set(error, CODE_NOT_FOUND, "the address is not on this host");
	for (unsigned i = 0; reason == 0 && i < search.count; i++)
		reason = extend_one(network, address, &search, i, seconds);
	return reason == 0 ? CODE_OK : failure(address, "extend", reason, error);
}

/* Removing a primary address would take the others of its network along, including the host's own.
 * This file adds no primary, but an administrator may have. It is removed regardless: another node
 * may be about to take it. */
static int remove_one(struct network *network, const struct network_address *address,
                      const struct search *search, unsigned i, struct netlink_loss *loss)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct network_address found = *address;
	unsigned index = search->found[i].index;
	found.prefix = search->found[i].prefix;
	struct nlmsghdr *request = begin_address(buffer, RTM_DELADDR, NLM_F_ACK, &found, index);
	const bool is_first = found.address.family == AF_INET && found.prefix < SINGLE_BITS &&
	                      (search->found[i].flags & IFA_F_SECONDARY) == 0;
	int reason = is_first ? netlink_remove_first(network, request, index, loss)
	                      : netlink_ask(network, request, NULL, NULL);
	return reason == EADDRNOTAVAIL || reason == ENODEV ? 0 : reason;
}

static enum code report_loss(const struct network_address *address, struct netlink_loss loss,
                             struct error *error)
{
	char text[ADDRESS_TEXT_BYTES];
	address_format(&address->address, text);
	return error_set(
	    error, CODE_DAMAGED,
	    "promote_secondaries cannot be set, so removing %s affected other addresses "
	    "of this host: %u of %u are restored; check its addresses and routes",
	    text, loss.restored, loss.lost);
}

enum code network_remove(struct network *network, const struct network_address *address,
                         struct error *error)
{
	struct search search = {.address = &address->address};
	struct netlink_loss loss = {0};
	int reason;
	do {
		reason = look_up(network, &search);
		for (unsigned i = 0; reason == 0 && i < search.count; i++)
			reason = remove_one(network, address, &search, i, &loss);
	} while (reason == 0 && search.count == FOUND_MAX);
	if (reason == 0 && network_has_subinterface(address))
		reason = netlink_silence(network, address);
	if (reason != 0)
		return failure(address, "remove", reason, error);
	return loss.lost == 0 ? CODE_OK : report_loss(address, loss, error);
}

enum code network_present(struct network *network, const struct network_address *address,
                          bool *present, struct error *error)
{
	struct search search = {.address = &address->address};
	int reason = look_up(network, &search);
	*present = search.count > 0;
	if (reason == 0 && !*present) {
		bool is_silent = true;
		reason = netlink_is_silent(network, address, &is_silent);
		*present = !is_silent;
	}
	return reason == 0 ? CODE_OK : failure(address, "look for", reason, error);
}

enum code network_is_in_place(struct network *network, const struct network_address *address,
                              bool *stands, struct error *error)
{
	const struct network_address form = form_of(address);
	struct search search = {.address = &address->address,
	                        .index = netlink_place(network, address)};
	*stands = false;
	if (search.index == 0)
		return CODE_OK;
	int reason = look_up(network, &search);
	for (unsigned i = 0; i < search.count; i++)
		*stands = *stands || search.found[i].prefix == form.prefix;
	return reason == 0 ? CODE_OK : failure(address, "look for", reason, error);
}

/* An IPv4 address on the loopback interface has its whole network in the table "local", which is
 * asked first. IPv6 has only the address itself there. */
static void report_swallowed(const struct address *address, unsigned index, uint8_t prefix,
                             struct network_place *place)
{
	char text[ADDRESS_TEXT_BYTES];
	struct address around = *address;
	if (index != LOOPBACK_INDEX || address->family != AF_INET || prefix >= SINGLE_BITS)
		return;
	for (unsigned bit = prefix; bit < SINGLE_BITS; bit++)
		around.bytes[bit / 8] &= (uint8_t) ~(0x80 >> bit % 8);
	address_format(&around, text);
	snprintf(place->swallowed, sizeof place->swallowed, "%s/%u", text, (unsigned)prefix);
}

enum code network_find(struct network *network, const struct address *address,
                       struct network_place *place, struct error *error)
{
	char name[IF_NAMESIZE], text[ADDRESS_TEXT_BYTES];
	memset(place, 0, sizeof *place);
	address_format(address, text);
	struct search search = {.address = address};
	int reason = look_up(network, &search);
	if (reason != 0)
		return error_set(error, CODE_SYSTEM, "cannot look for %s: %s", text,
		                 strerror(reason));
	if (search.count == 0 || if_indextoname(search.found[0].index, name) == NULL)
		return error_set(error, CODE_NOT_FOUND, "%s is not on this host", text);
	snprintf(place->interface, sizeof place->interface, "%s", name);
	report_swallowed(address, search.found[0].index, search.found[0].prefix, place);
	return CODE_OK;
}

/* Settings that suppress answers to neighbours. Each counts as the larger of what the interface has
 * and what "all" has. An IPv4 address of a role has scope "host": with arp_ignore 3 the
 * kernel answers for no such address, with 8 for none at all, and 4 to 7 are reserved. Answers from
 * an interface of its own may leave by the one below it, which rp_filter 1 refuses. (Linux,
 * ip-sysctl.) */
static const struct obstacle {
	const char *name;
	unsigned number;
	uint32_t from, to;
	bool is_for_apart;
	const char *expected;
} obstacles[] = {
    {"arp_ignore", IPV4_DEVCONF_ARP_IGNORE, 3, UINT32_MAX, false, "expected 0, 1 or 2"},
    {"rp_filter", IPV4_DEVCONF_RP_FILTER, 1, 1, true, "expected 0 or 2"},
};

enum code network_answers(struct network *network, const struct network_address *address,
                          char why[NETWORK_WHY_BYTES])
{
	const unsigned own = netlink_place(network, address);
	const unsigned index = own != 0 ? own : network_index(network, address->interface);
	why[0] = '\0';
	if (address->address.family != AF_INET || index == 0)
		return CODE_OK;
	for (size_t i = 0; i < sizeof obstacles / sizeof *obstacles; i++) {
		const struct obstacle *at = &obstacles[i];
		char path[sizeof "/proc/sys/net/ipv4/conf/all/" + 32];
		snprintf(path, sizeof path, "/proc/sys/net/ipv4/conf/all/%s", at->name);
		/* What there is not yet gets no such setting of its own. */
		const bool is_made = !at->is_for_apart || own != 0;
		const uint32_t here = is_made ? netlink_setting(network, index, at->number) : 0;
		const uint32_t all = netlink_read_sysctl(path), value = all > here ? all : here;
		if (value < at->from || value > at->to ||
		    (at->is_for_apart && !network_has_subinterface(address)))
			continue;
		snprintf(why, NETWORK_WHY_BYTES, "net.ipv4.conf.%s.%s is %u; %s",
		         all > here ? "all" : address->interface, at->name, value, at->expected);
		return CODE_UNSUPPORTED;
	}
	return CODE_OK;
}

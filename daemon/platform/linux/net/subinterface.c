/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Subinterfaces of an address: a VLAN interface, and on it or on the interface itself a macvlan
 * with its own MAC address. They are found by their properties, not their names, so that one
 * process can remove what another left.
 *
 * A subinterface has no other address. The kernel must not add a link-local address or one from a
 * router advertisement: each node would have the same address, and the host would use it as the
 * source of its own connections.
 *
 * A host answers ARP for its addresses on all interfaces, and uses them as senders in its requests.
 * The macvlan's parent would do both with its own MAC address, so it is set to answer only for its
 * own addresses (arp_ignore) and to use only those as senders (arp_announce). The previous settings
 * are kept in the macvlan's description, and restored when the last macvlan is switched off.
 *
 * Switching a macvlan off silences it in a fraction of a millisecond. Deleting it takes about
 * twenty milliseconds, which a release cannot wait for.
 */
#include <errno.h>
#include <linux/if.h>
#include <linux/if_link.h>
#include <linux/ip.h>
#include <linux/rtnetlink.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/platform/linux/net/netlink.h"

enum { UPPER_NOTE_BYTES = 64, UPPER_KIND_BYTES = 16 };

/* An interface on top of another interface, such as a VLAN or macvlan. */
struct upper {
	unsigned index; /* 0 if there is no such interface */
	unsigned below; /* the index of the parent interface */
	uint32_t flags; /* IFF_ constants */
	uint16_t vlan;
	uint8_t mac[MAC_ADDRESS_BYTES];
	/* the link kind, such as "macvlan", and the interface's description */
	char kind[UPPER_KIND_BYTES], note[UPPER_NOTE_BYTES];
};

struct upper_search {
	const char *kind; /* the link kind to search for; NULL for any */
	bool (*fits)(const struct upper_search *search, const struct upper *link);
	const struct network_address *address;
	unsigned index;     /* the interface index that `fits` compares with */
	struct upper found; /* the first interface that fits */
};

/* --- netlink messages about upper links */

enum { REQUEST_BYTES = 512 };

/* The link kinds, as the kernel names them. */
static const char UPPER_VLAN[] = "vlan", UPPER_MACVLAN[] = "macvlan";

static void take_text(const struct nlattr *attribute, char *out, size_t size)
{
	if (mnl_attr_validate(attribute, MNL_TYPE_STRING) >= 0)
		snprintf(out, size, "%.*s", (int)mnl_attr_get_payload_len(attribute),
		         mnl_attr_get_str(attribute));
}

static int take_data(const struct nlattr *attribute, void *context)
{
	struct upper *link = context;
	if (mnl_attr_get_type(attribute) == IFLA_VLAN_ID && strcmp(link->kind, UPPER_VLAN) == 0 &&
	    mnl_attr_get_payload_len(attribute) == sizeof(uint16_t))
		link->vlan = mnl_attr_get_u16(attribute);
	return MNL_CB_OK;
}

/* Parses a link's info attributes, in which the kind comes before the data. */
static int take_info(const struct nlattr *attribute, void *context)
{
	struct upper *link = context;
	if (mnl_attr_get_type(attribute) == IFLA_INFO_KIND)
		take_text(attribute, link->kind, sizeof link->kind);
	else if (mnl_attr_get_type(attribute) == IFLA_INFO_DATA)
		mnl_attr_parse_nested(attribute, take_data, context);
	return MNL_CB_OK;
}

static int take_attribute(const struct nlattr *attribute, void *context)
{
	struct upper *link = context;
	const size_t length = mnl_attr_get_payload_len(attribute);
	switch (mnl_attr_get_type(attribute)) {
	case IFLA_LINK:
		if (length == sizeof(uint32_t))
			link->below = mnl_attr_get_u32(attribute);
		break;
	case IFLA_ADDRESS:
		if (length == MAC_ADDRESS_BYTES)
			memcpy(link->mac, mnl_attr_get_payload(attribute), MAC_ADDRESS_BYTES);
		break;
	case IFLA_IFALIAS:
		take_text(attribute, link->note, sizeof link->note);
		break;
	case IFLA_LINKINFO:
		mnl_attr_parse_nested(attribute, take_info, context);
		break;
	default:
		break;
	}
	return MNL_CB_OK;
}

static int try_link(const struct nlmsghdr *message, void *context)
{
	struct upper_search *search = context;
	const struct ifinfomsg *body = mnl_nlmsg_get_payload(message);
	struct upper link = {.index = (unsigned)body->ifi_index, .flags = body->ifi_flags};
	if (message->nlmsg_type != RTM_NEWLINK || search->found.index != 0)
		return MNL_CB_OK;
	mnl_attr_parse(message, sizeof *body, take_attribute, &link);
	if ((search->kind == NULL || strcmp(link.kind, search->kind) == 0) &&
	    search->fits(search, &link))
		search->found = link;
	return MNL_CB_OK;
}

/* Starts the nested attribute for the link kind; the caller ends it. */
static struct nlattr *upper_put_kind(struct nlmsghdr *message, const char *kind)
{
	struct nlattr *info = mnl_attr_nest_start(message, IFLA_LINKINFO);
	mnl_attr_put_strz(message, IFLA_INFO_KIND, kind);
	return info;
}

/* Writes the header of a message about the interface `index`; 0 means all interfaces, or a new
 * one. */
static struct nlmsghdr *upper_begin(void *buffer, uint16_t type, uint16_t flags, unsigned index)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	message->nlmsg_type = type;
	message->nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags);
	struct ifinfomsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->ifi_index = (int)index;
	return message;
}

/* Finds the first upper interface that fits the search. Returns 0 or an errno. Blocks as
 * netlink_ask does. */
static int upper_find(struct network *network, struct upper_search *search)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message = upper_begin(buffer, RTM_GETLINK, NLM_F_DUMP, 0);
	/* Without this filter the kernel describes all interfaces, of which a host with containers
	 * has many. */
	if (search->kind != NULL)
		mnl_attr_nest_end(message, upper_put_kind(message, search->kind));
	memset(&search->found, 0, sizeof search->found);
	return netlink_ask(network, message, try_link, search);
}

static int upper_switch(struct network *network, unsigned index, bool is_up)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message = upper_begin(buffer, RTM_SETLINK, NLM_F_ACK, index);
	struct ifinfomsg *body = mnl_nlmsg_get_payload(message);
	body->ifi_change = IFF_UP;
	body->ifi_flags = is_up ? IFF_UP : 0;
	return netlink_ask(network, message, NULL, NULL);
}

/* Creates the address's VLAN interface, which is down at first. Returns 0 or an errno. */
static int upper_make_vlan(struct network *network, const struct network_address *address,
                           unsigned below)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8))), name[CONFIG_INTERFACE_BYTES + 8];
	snprintf(name, sizeof name, "%s.%u", address->interface, (unsigned)address->vlan);
	if (strlen(name) >= IFNAMSIZ)
		snprintf(name, sizeof name, "vlan%u.%u", (unsigned)address->vlan, below % 100000);
	struct nlmsghdr *message =
	    upper_begin(buffer, RTM_NEWLINK, NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, 0);
	mnl_attr_put_strz(message, IFLA_IFNAME, name);
	mnl_attr_put_u32(message, IFLA_LINK, below);
	struct nlattr *info = upper_put_kind(message, UPPER_VLAN);
	struct nlattr *data = mnl_attr_nest_start(message, IFLA_INFO_DATA);
	mnl_attr_put_u16(message, IFLA_VLAN_ID, address->vlan);
	mnl_attr_nest_end(message, data);
	mnl_attr_nest_end(message, info);
	return netlink_ask(network, message, NULL, NULL);
}

/* Creates the address's macvlan, which is down at first. It is in bridge mode, so that this host's
 * other macvlans in that mode reach it too. Returns 0 or an errno. */
static int upper_make_macvlan(struct network *network, const struct network_address *address,
                              unsigned below)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8))), name[IFNAMSIZ];
	const uint8_t *mac = address->mac;
	snprintf(name, sizeof name, "vip-%02x%02x%02x%02x", mac[2], mac[3], mac[4], mac[5]);
	struct nlmsghdr *message =
	    upper_begin(buffer, RTM_NEWLINK, NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, 0);
	mnl_attr_put_strz(message, IFLA_IFNAME, name);
	mnl_attr_put_u32(message, IFLA_LINK, below);
	mnl_attr_put(message, IFLA_ADDRESS, MAC_ADDRESS_BYTES, mac);
	struct nlattr *info = upper_put_kind(message, UPPER_MACVLAN);
	struct nlattr *data = mnl_attr_nest_start(message, IFLA_INFO_DATA);
	mnl_attr_put_u32(message, IFLA_MACVLAN_MODE, MACVLAN_MODE_BRIDGE);
	mnl_attr_nest_end(message, data);
	mnl_attr_nest_end(message, info);
	return netlink_ask(network, message, NULL, NULL);
}

enum { IGNORE_OTHERS = 1, ANNOUNCE_BEST = 2 };

static const char OURS[] = "failoverd";
static const char NOTE[] = "failoverd arp_ignore %u arp_announce %u";

bool netlink_has_mac(const struct network_address *address)
{
	static const uint8_t none[MAC_ADDRESS_BYTES];
	return memcmp(address->mac, none, sizeof none) != 0;
}

bool network_has_subinterface(const struct network_address *address)
{
	return address->vlan != 0 || netlink_has_mac(address);
}

static bool is_its_macvlan(const struct upper_search *search, const struct upper *link)
{
	return memcmp(link->mac, search->address->mac, MAC_ADDRESS_BYTES) == 0;
}

static bool is_its_vlan(const struct upper_search *search, const struct upper *link)
{
	return link->below == search->index && link->vlan == search->address->vlan;
}

static bool is_above(const struct upper_search *search, const struct upper *link)
{
	return link->below == search->index;
}

/* Returns whether the link is one of our subinterfaces on the searched interface, and carries an
 * address now. */
static bool is_in_use_above(const struct upper_search *search, const struct upper *link)
{
	return is_above(search, link) && (link->flags & IFF_UP) != 0 &&
	       strncmp(link->note, OURS, strlen(OURS)) == 0;
}

static unsigned bottom_of(struct network *network, const struct network_address *address)
{
	return address->index != 0 ? address->index : network_index(network, address->interface);
}

static int find_vlan(struct network *network, const struct network_address *address,
                     struct upper *vlan)
{
	struct upper_search search = {.kind = UPPER_VLAN, .fits = is_its_vlan, .address = address};
	search.index = bottom_of(network, address);
	const int reason = search.index == 0 ? 0 : upper_find(network, &search);
	*vlan = search.found;
	return reason;
}

static int find_macvlan(struct network *network, const struct network_address *address,
                        struct upper *macvlan)
{
	struct upper_search search = {
	    .kind = UPPER_MACVLAN, .fits = is_its_macvlan, .address = address};
	const int reason = upper_find(network, &search);
	*macvlan = search.found;
	return reason;
}

static bool is_this(const struct upper_search *search, const struct upper *link)
{
	return link->index == search->index;
}

/* Returns the real parent for a macvlan on this interface. A macvlan on another macvlan really sits
 * on that macvlan's parent (see Linux's macvlan driver). */
static unsigned real_one(struct network *network, unsigned index)
{
	struct upper_search search = {.kind = UPPER_MACVLAN, .fits = is_this, .index = index};
	return upper_find(network, &search) == 0 && search.found.index != 0 ? search.found.below
	                                                                    : index;
}

unsigned netlink_place(struct network *network, const struct network_address *address)
{
	struct upper vlan, own;
	unsigned place = bottom_of(network, address);
	if (place != 0 && address->vlan != 0)
		place = find_vlan(network, address, &vlan) == 0 ? vlan.index : 0;
	if (place == 0 || !netlink_has_mac(address))
		return place;
	if (find_macvlan(network, address, &own) != 0 || (own.flags & IFF_UP) == 0 ||
	    own.below != real_one(network, place))
		return 0;
	return own.index;
}

/* --- creating */

/* The settings of a subinterface, which keep it from using the host's other addresses in ARP.
 * Strict rp_filter is off, because a host that asks for the subinterface's address is reached
 * through another interface. */
static const struct {
	unsigned number;
	uint32_t value;
} quiet[] = {
    {IPV4_DEVCONF_ARP_IGNORE, IGNORE_OTHERS},
    {IPV4_DEVCONF_ARP_ANNOUNCE, ANNOUNCE_BEST},
    {IPV4_DEVCONF_RP_FILTER, 0},
};

/* Sets a subinterface's description, and keeps it from acquiring or answering for other addresses.
 * Call this before the subinterface is up. */
static int make_quiet(struct network *network, unsigned index, const char *note)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message = upper_begin(buffer, RTM_SETLINK, NLM_F_ACK, index);
	mnl_attr_put_strz(message, IFLA_IFALIAS, note);
	int reason = netlink_ask(network, message, NULL, NULL);
	message = upper_begin(buffer, RTM_SETLINK, NLM_F_ACK, index);
	struct nlattr *families = mnl_attr_nest_start(message, IFLA_AF_SPEC);
	struct nlattr *six = mnl_attr_nest_start(message, AF_INET6);
	mnl_attr_put_u8(message, IFLA_INET6_ADDR_GEN_MODE, IN6_ADDR_GEN_MODE_NONE);
	mnl_attr_nest_end(message, six);
	mnl_attr_nest_end(message, families);
	/* This fails on a host without IPv6, which has no link-local addresses anyway. */
	(void)netlink_ask(network, message, NULL, NULL);
	for (size_t i = 0; reason == 0 && i < sizeof quiet / sizeof *quiet; i++)
		reason = netlink_set(network, index, quiet[i].number, quiet[i].value);
	return reason == 0 ? netlink_ignore_routers(index) : reason;
}

/* Describes the parent's ARP settings: as saved by a macvlan that is in use on it, or else the
 * current settings. */
static void describe(struct network *network, unsigned below, char note[UPPER_NOTE_BYTES])
{
	struct upper_search search = {
	    .kind = UPPER_MACVLAN, .fits = is_in_use_above, .index = below};
	if (upper_find(network, &search) == 0 && search.found.index != 0)
		snprintf(note, UPPER_NOTE_BYTES, "%s", search.found.note);
	else
		snprintf(note, UPPER_NOTE_BYTES, NOTE,
		         netlink_setting(network, below, IPV4_DEVCONF_ARP_IGNORE),
		         netlink_setting(network, below, IPV4_DEVCONF_ARP_ANNOUNCE));
}

static int raise_setting(struct network *network, unsigned index, unsigned number, uint32_t least)
{
	if (netlink_setting(network, index, number) >= least)
		return 0;
	return netlink_set(network, index, number, least);
}

static void put_back(struct network *network, const struct upper *gone)
{
	struct upper_search search = {
	    .kind = UPPER_MACVLAN, .fits = is_in_use_above, .index = gone->below};
	unsigned ignore, announce;
	if (sscanf(gone->note, NOTE, &ignore, &announce) != 2 ||
	    upper_find(network, &search) != 0 || search.found.index != 0)
		return;
	/* A setting that was changed meanwhile is left alone. */
	if (netlink_setting(network, gone->below, IPV4_DEVCONF_ARP_IGNORE) == IGNORE_OTHERS)
		(void)netlink_set(network, gone->below, IPV4_DEVCONF_ARP_IGNORE, ignore);
	if (netlink_setting(network, gone->below, IPV4_DEVCONF_ARP_ANNOUNCE) == ANNOUNCE_BEST)
		(void)netlink_set(network, gone->below, IPV4_DEVCONF_ARP_ANNOUNCE, announce);
}

static int remove_link(struct network *network, const struct upper *link)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message = upper_begin(buffer, RTM_DELLINK, NLM_F_ACK, link->index);
	const int reason = netlink_ask(network, message, NULL, NULL);
	if (reason != 0 && reason != ENODEV)
		return reason;
	put_back(network, link);
	return 0;
}

/* Finds or creates the address's VLAN interface. A VLAN interface that the daemon did not create is
 * used as it is. */
static int have_vlan(struct network *network, const struct network_address *address,
                     unsigned *place)
{
	struct upper vlan;
	const unsigned below = *place;
	int reason = find_vlan(network, address, &vlan);
	*place = vlan.index;
	if (reason != 0 || (vlan.index != 0 && strcmp(vlan.note, OURS) != 0))
		return reason;
	if (vlan.index == 0) {
		reason = upper_make_vlan(network, address, below);
		if (reason == 0)
			reason = find_vlan(network, address, &vlan);
		if (reason == 0)
			reason = make_quiet(network, vlan.index, OURS);
	}
	*place = vlan.index;
	return reason == 0 ? upper_switch(network, vlan.index, true) : reason;
}

static int have_macvlan(struct network *network, const struct network_address *address,
                        unsigned *place)
{
	struct upper own;
	char note[UPPER_NOTE_BYTES];
	const unsigned below = real_one(network, *place);
	int reason = find_macvlan(network, address, &own);
	/* Recreate the macvlan if its parent was renamed or recreated. */
	if (reason == 0 && own.index != 0 && own.below != below) {
		reason = remove_link(network, &own);
		own.index = 0;
	}
	if (reason == 0 && own.index == 0) {
		reason = upper_make_macvlan(network, address, *place);
		if (reason == 0)
			reason = find_macvlan(network, address, &own);
	}
	*place = own.index;
	if (reason == 0 && (own.flags & IFF_UP) == 0) {
		describe(network, below, note);
		reason = make_quiet(network, own.index, note);
	}
	if (reason == 0)
		reason = raise_setting(network, below, IPV4_DEVCONF_ARP_IGNORE, IGNORE_OTHERS);
	if (reason == 0)
		reason = raise_setting(network, below, IPV4_DEVCONF_ARP_ANNOUNCE, ANNOUNCE_BEST);
	return reason == 0 ? upper_switch(network, own.index, true) : reason;
}

static const struct {
	int reason;
	const char *text;
} advice[] = {
    {EOPNOTSUPP, "the kernel has no module for this kind of interface"},
    {EBUSY, "the parent interface is a port of a bridge or bond, or has macvlans of another mode"},
    {EPERM, "the daemon needs CAP_NET_ADMIN"},
    {EROFS,
     "cannot turn off router advertisements on the new interface: /proc/sys/net/ipv6 is read-only"},
    {EACCES,
     "cannot turn off router advertisements on the new interface: /proc/sys/net/ipv6 is read-only"},
};

static enum code failure(const struct network_address *address, const char *kind, int reason,
                         struct error *error)
{
	const char *text = strerror(reason);
	for (size_t i = 0; i < sizeof advice / sizeof *advice; i++)
		if (advice[i].reason == reason)
			text = advice[i].text;
	return error_set(error, reason == EPERM ? CODE_DENIED : CODE_SYSTEM,
	                 "cannot create a %s interface on top of %s: %s", kind, address->interface,
	                 text);
}

enum code netlink_make_place(struct network *network, const struct network_address *address,
                             unsigned *place, struct error *error)
{
	int reason = 0;
	*place = bottom_of(network, address);
	if (*place == 0)
		return CODE_OK;
	if (address->vlan != 0)
		reason = have_vlan(network, address, place);
	if (reason != 0)
		return failure(address, UPPER_VLAN, reason, error);
	if (netlink_has_mac(address))
		reason = have_macvlan(network, address, place);
	return reason == 0 ? CODE_OK : failure(address, UPPER_MACVLAN, reason, error);
}

/* --- removing */

struct any_address {
	unsigned index;
	bool is_found;
};

static int find_any_address(const struct nlmsghdr *message, void *context)
{
	struct any_address *any = context;
	const struct ifaddrmsg *body = mnl_nlmsg_get_payload(message);
	any->is_found |= message->nlmsg_type == RTM_NEWADDR && body->ifa_index == any->index;
	return MNL_CB_OK;
}

/* Whether the interface has an address; true if that cannot be read. */
static bool has_address(struct network *network, unsigned index)
{
	struct any_address any = {.index = index};
	return netlink_each_address(network, AF_INET, index, find_any_address, &any) != 0 ||
	       netlink_each_address(network, AF_INET6, index, find_any_address, &any) != 0 ||
	       any.is_found;
}

static bool is_our_vlan(const struct upper_search *search, const struct upper *link)
{
	return link->vlan == search->address->vlan && strcmp(link->note, OURS) == 0 &&
	       link->index > search->index;
}

/* Returns whether a VLAN interface has no addresses and no upper interfaces. Other role addresses
 * may be in the same VLAN. */
static bool is_idle(struct network *network, unsigned index)
{
	struct upper_search above = {.fits = is_above, .index = index};
	return upper_find(network, &above) == 0 && above.found.index == 0 &&
	       !has_address(network, index);
}

/* Finds an unused VLAN interface that the daemon created. Its index is 0 if there is none. */
static int find_idle_vlan(struct network *network, const struct network_address *address,
                          struct upper *vlan)
{
	struct upper_search search = {.kind = UPPER_VLAN, .fits = is_our_vlan, .address = address};
	int reason = upper_find(network, &search);
	while (reason == 0 && search.found.index != 0 && !is_idle(network, search.found.index)) {
		search.index = search.found.index;
		reason = upper_find(network, &search);
	}
	*vlan = search.found;
	return reason;
}

static int find_left(struct network *network, const struct network_address *address,
                     struct upper *link)
{
	int reason = 0;
	memset(link, 0, sizeof *link);
	if (netlink_has_mac(address))
		reason = find_macvlan(network, address, link);
	if (reason == 0 && link->index == 0 && address->vlan != 0)
		reason = find_idle_vlan(network, address, link);
	return reason;
}

enum code network_clear(struct network *network, const struct network_address *address,
                        struct error *error)
{
	struct upper link;
	int reason = find_left(network, address, &link);
	while (reason == 0 && link.index != 0) {
		reason = remove_link(network, &link);
		if (reason == 0)
			reason = find_left(network, address, &link);
	}
	if (reason == 0)
		return CODE_OK;
	return error_set(error, reason == EPERM ? CODE_DENIED : CODE_SYSTEM,
	                 "cannot remove a VLAN or macvlan interface on top of %s: %s",
	                 address->interface, strerror(reason));
}

int netlink_silence(struct network *network, const struct network_address *address)
{
	struct upper own;
	int reason = netlink_has_mac(address) ? find_macvlan(network, address, &own) : 0;
	if (!netlink_has_mac(address) || reason != 0 || own.index == 0 || (own.flags & IFF_UP) == 0)
		return reason;
	reason = upper_switch(network, own.index, false);
	if (reason == 0)
		put_back(network, &own);
	return reason == ENODEV ? 0 : reason;
}

int netlink_is_silent(struct network *network, const struct network_address *address, bool *is)
{
	struct upper own = {.index = 0};
	const int reason = netlink_has_mac(address) ? find_macvlan(network, address, &own) : 0;
	*is = (own.flags & IFF_UP) == 0;
	return reason;
}

/* --- checking whether a subinterface can be created */

/* Returns whether the kernel knows this link kind. It sends an incomplete request, which is refused
 * either as incomplete or because the kind is unknown. */
static bool is_kind_known(struct network *network, const char *kind)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message =
	    upper_begin(buffer, RTM_NEWLINK, NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, 0);
	mnl_attr_nest_end(message, upper_put_kind(message, kind));
	return netlink_ask(network, message, NULL, NULL) != EOPNOTSUPP;
}

enum code network_can_make_subinterface(struct network *network,
                                        const struct network_address *address, struct error *error)
{
	char path[CONFIG_INTERFACE_BYTES + 32];
	snprintf(path, sizeof path, "/sys/class/net/%s/phy80211", address->interface);
	if (address->vlan != 0 && !is_kind_known(network, UPPER_VLAN))
		return failure(address, UPPER_VLAN, EOPNOTSUPP, error);
	if (!netlink_has_mac(address))
		return CODE_OK;
	if (!is_kind_known(network, UPPER_MACVLAN))
		return failure(address, UPPER_MACVLAN, EOPNOTSUPP, error);
	if (access(path, F_OK) == 0)
		return error_set(
		    error, CODE_UNSUPPORTED,
		    "interface %s is wireless, so it cannot carry a virtual MAC address",
		    address->interface);
	return CODE_OK;
}

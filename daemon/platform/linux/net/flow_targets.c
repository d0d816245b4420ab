/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A server on this host has gone if no socket has its port. A neighbour has gone if it does not
 * answer address resolution, or if the bridge has no port for its MAC address. The bridge forgets a
 * container at once, whereas the neighbour cache needs up to a minute. Nothing is known about a
 * server behind a router.
 */
#include "daemon/platform/linux/net/flow_targets.h"

#include <errno.h>
#include <linux/neighbour.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "daemon/platform/linux/net/netlink.h"
#include "daemon/platform/linux/net/sockets.h"

enum { REQUEST_BYTES = 128, LINE_BYTES = 256, KNOWN_MAX = 64, DEFAULT_VLAN = 1 };

enum whereabouts { TARGET_LOCAL, TARGET_ELSEWHERE, TARGET_GONE };

struct flow_targets {
	struct network *network; /* owned */
	unsigned count;          /* results cached so far; a new result replaces the oldest */
	struct {
		struct address address;
		enum whereabouts whereabouts;
	} known[KNOWN_MAX];
	bool has_read_ports, knows_ports;
	uint8_t bound[(UINT16_MAX + 1) / 8]; /* a bit for each UDP port */
};

/* --- servers of this host */

static bool read_ports(struct flow_targets *targets, const char *path)
{
	char line[LINE_BYTES];
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return false;
	/* A line begins with "NUMBER: ADDRESS:PORT". */
	while (fgets(line, sizeof line, file) != NULL) {
		const char *colon = strchr(line, ':');
		if (colon == NULL || (colon = strchr(colon + 1, ':')) == NULL)
			continue;
		const uint16_t port = (uint16_t)strtoul(colon + 1, NULL, 16);
		targets->bound[port / 8] |= (uint8_t)(1U << port % 8);
	}
	fclose(file);
	return true;
}

static bool is_closed(struct flow_targets *targets, uint16_t port)
{
	if (!targets->has_read_ports) {
		targets->has_read_ports = true;
		targets->knows_ports = read_ports(targets, "/proc/self/net/udp");
		(void)read_ports(targets, "/proc/self/net/udp6");
	}
	return targets->knows_ports && (targets->bound[port / 8] >> port % 8 & 1) == 0;
}

/* --- neighbours */

struct entry {
	uint16_t state;
	bool has_mac;
	uint8_t mac[MAC_ADDRESS_BYTES];
};

static int take_mac(const struct nlattr *attribute, void *context)
{
	struct entry *entry = context;
	if (mnl_attr_get_type(attribute) == NDA_LLADDR &&
	    mnl_attr_get_payload_len(attribute) == MAC_ADDRESS_BYTES) {
		entry->has_mac = true;
		memcpy(entry->mac, mnl_attr_get_payload(attribute), MAC_ADDRESS_BYTES);
	}
	return MNL_CB_OK;
}

/* Reads a neighbour entry, and stops: the reply is a single message without an end marker. */
static int take_entry(const struct nlmsghdr *message, void *context)
{
	const struct ndmsg *body = mnl_nlmsg_get_payload(message);
	if (mnl_nlmsg_get_payload_len(message) >= sizeof *body) {
		((struct entry *)context)->state = body->ndm_state;
		(void)mnl_attr_parse(message, sizeof *body, take_mac, context);
	}
	return MNL_CB_STOP;
}

static struct nlmsghdr *begin(void *buffer, uint8_t family, unsigned index)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	message->nlmsg_type = RTM_GETNEIGH;
	message->nlmsg_flags = NLM_F_REQUEST;
	struct ndmsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->ndm_family = family;
	body->ndm_ifindex = (int)index;
	return message;
}

/* Returns whether the bridge has no forwarding entry for the MAC address. An interface that is not
 * a bridge replies with another error than ENOENT. */
static bool bridge_lacks(struct network *network, unsigned bridge, const uint8_t *mac,
                         uint16_t vlan)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct entry entry;
	struct nlmsghdr *message = begin(buffer, AF_BRIDGE, 0);
	mnl_attr_put_u32(message, NDA_MASTER, bridge);
	mnl_attr_put(message, NDA_LLADDR, MAC_ADDRESS_BYTES, mac);
	if (vlan != 0)
		mnl_attr_put_u16(message, NDA_VLAN, vlan);
	return netlink_ask(network, message, take_entry, &entry) == ENOENT;
}

/* Returns whether a neighbour is known to be absent. A steady sender keeps an absent neighbour's
 * cache entry incomplete. A missing entry proves nothing: after a takeover, conntrackd supplies
 * flows that have not passed this host yet. */
static bool neighbour_is_gone(struct network *network, const struct address *address,
                              unsigned index)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct entry entry = {.state = NUD_NONE};
	struct nlmsghdr *message = begin(buffer, address->family, index);
	mnl_attr_put(message, NDA_DST, address_bytes(address->family), address->bytes);
	if (netlink_ask(network, message, take_entry, &entry) != 0)
		return false;
	return (entry.state & (NUD_INCOMPLETE | NUD_FAILED)) != 0 ||
	       (entry.has_mac && bridge_lacks(network, index, entry.mac, 0) &&
	        bridge_lacks(network, index, entry.mac, DEFAULT_VLAN));
}

/* Determines where a target is. A target without a route does not count as gone: it may have a
 * route in the table that a rule selects for its clients. */
static enum whereabouts search_for(struct network *network, const struct address *address)
{
	unsigned index = 0;
	if (netlink_is_local(network, address, 0))
		return TARGET_LOCAL;
	(void)netlink_link_to(network, address, 0, &index);
	return index != 0 && neighbour_is_gone(network, address, index) ? TARGET_GONE
	                                                                : TARGET_ELSEWHERE;
}

static enum whereabouts find(struct flow_targets *targets, const struct address *address)
{
	for (unsigned i = 0; i < targets->count && i < KNOWN_MAX; i++)
		if (memcmp(&targets->known[i].address, address, sizeof *address) == 0)
			return targets->known[i].whereabouts;
	const unsigned place = targets->count++ % KNOWN_MAX;
	targets->known[place].address = *address;
	targets->known[place].whereabouts = search_for(targets->network, address);
	return targets->known[place].whereabouts;
}

bool flow_target_is_gone(struct flow_targets *targets, const struct address *address, uint16_t port)
{
	const enum whereabouts whereabouts = find(targets, address);
	return whereabouts == TARGET_LOCAL ? is_closed(targets, port) : whereabouts == TARGET_GONE;
}

struct flow_targets *flow_targets_open(void)
{
	struct flow_targets *targets = calloc(1, sizeof *targets);
	if (targets != NULL && network_open_unsubscribed(&targets->network, NULL) == CODE_OK)
		return targets;
	free(targets);
	return NULL;
}

void flow_targets_close(struct flow_targets *targets)
{
	if (targets != NULL)
		network_close(targets->network);
	free(targets);
}

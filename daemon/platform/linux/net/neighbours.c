/* SPDX-License-Identifier: Apache-2.0 */
/*
 * ARP requests and neighbour solicitations on a packet socket. The kernel's cache only supplies
 * whom to ask: it calls a dead neighbour reachable for up to 45 seconds.
 */
#include "daemon/platform/neighbours.h"

#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/neighbour.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/platform/linux/net/announce.h"
#include "daemon/platform/linux/net/netlink.h"
#include "daemon/platform/linux/net/sockets.h"
#include "daemon/platform/linux/process/guard_channel.h"

/* Offsets in an Ethernet frame (RFC 826; RFC 4861, section 4.4). */
enum {
	ARP_OPERATION = ETH_HLEN + 6,
	ARP_SENDER = ETH_HLEN + 14,
	IPV6_NEXT_HEADER = ETH_HLEN + 6,
	ND_TYPE = ETH_HLEN + 40,
	ND_TARGET = ETH_HLEN + 48,
	HEAD_BYTES = ND_TARGET + ADDRESS_BYTES,
};

/* A read takes so many frames at once, and gives up after so many batches. */
enum { BATCH = 8, BATCHES_MAX = 32 };

struct neighbours {
	struct network *network;
	uint8_t family;
	int fd; /* -1 until the first survey that finds the interface */
	struct asker asker;
};

struct neighbours *neighbours_open(struct network *network, uint8_t family)
{
	struct neighbours *made = malloc(sizeof *made);

	if (made != nullptr)
		*made = (struct neighbours){.network = network, .family = family, .fd = -1};
	return made;
}

void neighbours_close(struct neighbours *neighbours)
{
	if (neighbours != nullptr && neighbours->fd >= 0)
		(void)close(neighbours->fd);
	free(neighbours);
}

/* --- the survey */

struct survey {
	uint8_t family;
	unsigned index;
	struct neighbourhood *found;
};

static int take_own(const struct nlmsghdr *message, void *context)
{
	const struct survey *survey = context;
	struct netlink_address address;

	if (survey->found->own.family == 0 && netlink_read_address(message, &address) &&
	    address.index == survey->index && address.is_own &&
	    (address.flags & (IFA_F_TENTATIVE | IFA_F_TEMPORARY)) == 0)
		survey->found->own = address.local;
	return MNL_CB_OK;
}

static int take_destination(const struct nlattr *attribute, void *context)
{
	struct address *address = context;

	if (mnl_attr_get_type(attribute) != NDA_DST ||
	    mnl_attr_get_payload_len(attribute) != address_bytes(address->family))
		return MNL_CB_OK;
	memcpy(address->bytes, mnl_attr_get_payload(attribute), address_bytes(address->family));
	return MNL_CB_STOP;
}

static int take_neighbour(const struct nlmsghdr *message, void *context)
{
	const struct survey *survey = context;
	const struct ndmsg *body = mnl_nlmsg_get_payload(message);
	struct address address = {.family = survey->family};

	if (message->nlmsg_type == RTM_NEWNEIGH &&
	    mnl_nlmsg_get_payload_len(message) >= sizeof *body &&
	    (unsigned)body->ndm_ifindex == survey->index &&
	    (body->ndm_state & (NUD_REACHABLE | NUD_STALE | NUD_DELAY | NUD_PROBE)) != 0 &&
	    mnl_attr_parse(message, sizeof *body, take_destination, &address) == MNL_CB_STOP)
		neighbourhood_add(survey->found, &address, body->ndm_state != NUD_STALE);
	return MNL_CB_OK;
}

static void list_cache(struct network *network, struct survey *survey)
{
	alignas(8) char buffer[NLMSG_SPACE(sizeof(struct ndmsg) + 8)];
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	struct ndmsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);

	message->nlmsg_type = RTM_GETNEIGH;
	message->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	body->ndm_family = survey->family;
	mnl_attr_put_u32(message, NDA_IFINDEX, survey->index);
	(void)netlink_ask(network, message, take_neighbour, survey);
}

/* Looks up the route to an address that is reserved for documentation (RFC 5737, RFC 3849), which
 * is far cheaper than listing the routes of a router. Nothing is sent. */
static void find_gateway(struct network *network, const struct survey *survey)
{
	static const struct address ipv4 = {ADDRESS_IPV4, {203, 0, 113, 253}};
	static const struct address ipv6 = {ADDRESS_IPV6, {0x20, 0x01, 0x0d, 0xb8, 0xff, 0xfd}};
	const struct address beyond = survey->family == ADDRESS_IPV4 ? ipv4 : ipv6;
	struct netlink_neighbour hop = {beyond, survey->index};

	if (netlink_next_hop(network, nullptr, &hop) && hop.index == survey->index &&
	    !address_is_same(&hop.address, &beyond))
		survey->found->gateway = hop.address;
}

/* Makes the socket receive the replies to this host on the interface. An announcement goes to all
 * hosts, and does not show that its sender hears this one. */
static bool listen_on(struct neighbours *neighbours, const struct network_link *link)
{
	static const uint8_t arp_reply[] = {0, 2}, icmpv6 = 58, advertisement = 136;
	const uint16_t protocol = neighbours->family == ADDRESS_IPV4 ? ETH_P_ARP : ETH_P_IPV6;
	const struct sockaddr_ll at = {.sll_family = AF_PACKET,
	                               .sll_protocol = htons(protocol),
	                               .sll_ifindex = (int)link->index};
	struct filter filter;

	if (neighbours->fd < 0)
		neighbours->fd = guard_channel_packet_socket(neighbours->network->guard, protocol);
	filter_begin(&filter);
	if (protocol == ETH_P_ARP) {
		filter_require(&filter, ARP_OPERATION, arp_reply, sizeof arp_reply);
	} else {
		filter_require(&filter, IPV6_NEXT_HEADER, &icmpv6, 1);
		filter_require(&filter, ND_TYPE, &advertisement, 1);
	}
	filter_require(&filter, FILTER_WORD_BYTES, link->mac + FILTER_WORD_BYTES,
	               ETH_ALEN - FILTER_WORD_BYTES);
	filter_load_at(&filter, 0);
	return neighbours->fd >= 0 && filter_pass_if(&filter, link->mac) &&
	       filter_attach_strict(&filter, neighbours->fd, nullptr) == CODE_OK &&
	       bind(neighbours->fd, (const struct sockaddr *)&at, sizeof at) == 0;
}

bool neighbours_survey(struct neighbours *neighbours, const char *interface,
                       struct neighbourhood *found)
{
	struct network *network = neighbours->network;
	struct asker *asker = &neighbours->asker;
	struct survey survey = {neighbours->family, network_index(network, interface), found};
	struct network_link link = {.index = survey.index};

	*found = (struct neighbourhood){};
	if (!announce_find_mac(network, survey.index, link.mac) ||
	    netlink_each_address(network, survey.family, survey.index, take_own, &survey) != 0 ||
	    (survey.family == ADDRESS_IPV4 && found->own.family == 0))
		return false;
	if ((asker->index != link.index || memcmp(asker->mac, link.mac, ETH_ALEN) != 0) &&
	    !listen_on(neighbours, &link))
		return false;
	*asker = (struct asker){.index = link.index, .source = found->own};
	memcpy(asker->mac, link.mac, ETH_ALEN);
	find_gateway(network, &survey);
	list_cache(network, &survey);
	return true;
}

bool neighbours_is_near(struct neighbours *neighbours, const struct address *address)
{
	const unsigned index = neighbours->asker.index;
	unsigned link = 0;

	return netlink_link_to(neighbours->network, address,
	                       address_is_link_local(address) ? index : 0, &link) == 0 &&
	       link == index;
}

/* --- questions and answers */

/* A frame that the interface or a filter on it drops is as lost to clients as one that the switch
 * drops. */
bool neighbours_ask(struct neighbours *neighbours, const struct address *address)
{
	const int reason = announce_ask(neighbours->fd, &neighbours->asker, address);

	return reason == 0 || reason == ENOBUFS;
}

void neighbours_read(struct neighbours *neighbours,
                     void (*heard)(void *context, const struct address *address), void *context)
{
	const size_t at = neighbours->family == ADDRESS_IPV4 ? ARP_SENDER : ND_TARGET;
	const size_t width = address_bytes(neighbours->family);
	uint8_t heads[BATCH][HEAD_BYTES];
	struct iovec parts[BATCH];
	struct mmsghdr frames[BATCH];
	int count = BATCH;

	for (unsigned i = 0; i < BATCH; i++) {
		parts[i] = (struct iovec){heads[i], HEAD_BYTES};
		frames[i] = (struct mmsghdr){.msg_hdr = {.msg_iov = &parts[i], .msg_iovlen = 1}};
	}
	for (unsigned batch = 0; batch < BATCHES_MAX && count == BATCH; batch++) {
		count = recvmmsg(neighbours->fd, frames, BATCH, MSG_DONTWAIT, nullptr);
		for (int i = 0; i < count; i++) {
			struct address address = {.family = neighbours->family};

			if (frames[i].msg_len < at + width)
				continue;
			memcpy(address.bytes, heads[i] + at, width);
			heard(context, &address);
		}
	}
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The ear for other stations that say an address is theirs. All addresses of a family share one
 * socket, on all interfaces; its filter lets through only what names one of them. Knows nothing of
 * what is done about a rival.
 */
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "daemon/platform/linux/announce.h"
#include "daemon/platform/linux/filter.h"
#include "daemon/platform/linux/watch.h"

/* Offsets in an Ethernet frame (RFC 826; RFC 4861, section 4.4). */
enum {
	SOURCE_MAC = ETH_ALEN,
	ARP_SENDER_MAC = ETH_HLEN + 8,
	ARP_SENDER_IP = ETH_HLEN + 14,
	IPV6_NEXT_HEADER = ETH_HLEN + 6,
	ND_TYPE = ETH_HLEN + 40,
	ND_TARGET = ETH_HLEN + 48,
	HEAD_BYTES = ND_TARGET + 16,
};

/* Read in one turn of the loop. */
enum { SIGNS_MAX = 64 };
/* More than a socket has room for, as systems are set up. */
enum { STALE_MAX = 4096 };

/* Where a frame of a family names the address that it claims, and the station that claims it. */
static const struct claim_layout {
	uint16_t protocol;
	uint8_t address, address_bytes, station;
} ARP = {ETH_P_ARP, ARP_SENDER_IP, 4, ARP_SENDER_MAC}, ND = {ETH_P_IPV6, ND_TARGET, 16, SOURCE_MAC};

struct network_rivals {
	struct network *network; /* borrowed, as is the next */
	const struct network_address *address;
	struct rival_hooks hooks;
	struct network_rivals *next; /* of the same family */
	bool has_heard;              /* and has not told yet */
	uint8_t station[ETH_ALEN];
};

struct sign {
	unsigned index; /* of the interface */
	uint8_t head[HEAD_BYTES];
};

static const struct claim_layout *layout_of(const struct network_rivals *rivals)
{
	return rivals->address->address.family == AF_INET ? &ARP : &ND;
}

/* --- hearing */

/* Of two interfaces at one switch each answers for the addresses of the other. Asked only when
 * somebody else seems to speak. */
static bool is_own_station(const struct network *network, const uint8_t station[ETH_ALEN])
{
	struct if_nameindex *all = if_nameindex();
	bool is_own = false;
	const struct if_nameindex *at = all;
	for (; at != NULL && at->if_index != 0 && !is_own; at++) {
		struct ifreq request;
		memset(&request, 0, sizeof request);
		snprintf(request.ifr_name, sizeof request.ifr_name, "%s", at->if_name);
		is_own = ioctl(network->control, SIOCGIFHWADDR, &request) == 0 &&
		         memcmp(request.ifr_hwaddr.sa_data, station, ETH_ALEN) == 0;
	}
	if (all != NULL)
		if_freenameindex(all);
	return is_own;
}

static unsigned read_signs(int fd, const struct claim_layout *layout, struct sign signs[SIGNS_MAX])
{
	unsigned count = 0;
	for (unsigned i = 0; i < SIGNS_MAX; i++) {
		struct sockaddr_ll from;
		socklen_t length = sizeof from;
		const ssize_t got = recvfrom(fd, signs[count].head, HEAD_BYTES, MSG_DONTWAIT,
		                             (struct sockaddr *)&from, &length);
		if (got < 0)
			break;
		if (got >= layout->address + layout->address_bytes &&
		    from.sll_pkttype != PACKET_OUTGOING)
			signs[count++].index = (unsigned)from.sll_ifindex;
	}
	return count;
}

/* The interface and its link address are looked up as they are at this moment. */
static void judge(struct network_rivals *rivals, const struct sign *signs, unsigned count)
{
	const struct claim_layout *layout = layout_of(rivals);
	struct link link = {0};
	if (!rivals->hooks.cares(rivals->hooks.context))
		return;
	for (const struct sign *sign = signs; sign < signs + count; sign++) {
		const uint8_t *said = sign->head + layout->station;
		if (memcmp(sign->head + layout->address, rivals->address->address.bytes,
		           layout->address_bytes) != 0)
			continue;
		if (link.index == 0 &&
		    announce_find_link(rivals->network, rivals->address, &link, NULL) != CODE_OK)
			return;
		if (sign->index == link.index && memcmp(said, link.station, ETH_ALEN) != 0 &&
		    !is_own_station(rivals->network, said)) {
			memcpy(rivals->station, said, ETH_ALEN);
			rivals->has_heard = true;
		}
	}
}

static struct network_rivals *find_untold(const struct network_frames *frames)
{
	struct network_rivals *rivals = frames->rivals;
	while (rivals != NULL && !rivals->has_heard)
		rivals = rivals->next;
	return rivals;
}

/* A hook may open and close others, so the list is searched anew after each. */
static void on_readable(void *context)
{
	const struct network_frames *frames = context;
	struct sign signs[SIGNS_MAX];
	const unsigned count = read_signs(frames->fd, layout_of(frames->rivals), signs);
	struct network_rivals *rivals;
	for (rivals = frames->rivals; rivals != NULL; rivals = rivals->next)
		judge(rivals, signs, count);
	while ((rivals = find_untold(frames)) != NULL) {
		uint8_t station[ETH_ALEN];
		memcpy(station, rivals->station, ETH_ALEN);
		rivals->has_heard = false;
		rivals->hooks.heard(rivals->hooks.context, station);
	}
}

/* --- opening and closing */

/* Of an IPv6 address the kernel compares the last four bytes, which keeps the program short. */
static enum code attach_filter(const struct network_frames *frames,
                               const struct claim_layout *layout, struct error *error)
{
	static const uint8_t icmpv6 = 58, advertisement = 136;
	const unsigned last = layout->address_bytes - FILTER_WORD_BYTES;
	struct filter filter;
	filter_begin(&filter);
	if (layout == &ND) {
		filter_require(&filter, IPV6_NEXT_HEADER, &icmpv6, 1);
		filter_require(&filter, ND_TYPE, &advertisement, 1);
	}
	filter_look_at(&filter, layout->address + last);
	for (const struct network_rivals *each = frames->rivals; each != NULL; each = each->next)
		if (!filter_pass_if(&filter, each->address->address.bytes + last))
			return error_set(error, CODE_TOO_LARGE, "too many addresses to watch");
	return filter_attach_strict(&filter, frames->fd, error);
}

/* Bound only after the filter stands, so that it never receives anything else. What it still has
 * from an earlier time, or from an earlier worker, is no news. */
static enum code begin(struct network_frames *frames, uv_loop_t *loop, struct error *error)
{
	const struct sockaddr_ll at = {.sll_family = AF_PACKET,
	                               .sll_protocol = htons(layout_of(frames->rivals)->protocol)};
	char byte;
	for (unsigned i = 0; i < STALE_MAX && recv(frames->fd, &byte, 1, MSG_DONTWAIT) >= 0; i++)
		;
	if (bind(frames->fd, (const struct sockaddr *)&at, sizeof at) != 0)
		return error_set(error, CODE_SYSTEM, "%s", strerror(errno));
	const int failed = watch_open(&frames->watch, loop, frames->fd, on_readable, frames);
	return failed == 0 ? CODE_OK : error_set(error, CODE_SYSTEM, "%s", uv_strerror(failed));
}

enum code network_rivals_open(struct network_rivals **rivals, struct network *network,
                              uv_loop_t *loop, const struct network_address *address,
                              const struct rival_hooks *hooks, struct error *error)
{
	struct network_frames *frames = announce_frames(network, &address->address);
	struct link link;
	enum code code = announce_find_link(network, address, &link, error);
	if (code == CODE_OK && link.type != ARPHRD_ETHER)
		code = error_set(error, CODE_UNSUPPORTED, "interface %s is not Ethernet",
		                 address->interface);
	if (code == CODE_OK)
		code = announce_open(network, frames, error);
	if (code != CODE_OK)
		return code;
	struct network_rivals *made = malloc(sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	*made = (struct network_rivals){
	    .network = network, .address = address, .hooks = *hooks, .next = frames->rivals};
	frames->rivals = made;
	code = attach_filter(frames, layout_of(made), error);
	if (code == CODE_OK && frames->watch == NULL)
		code = begin(frames, loop, error);
	if (code != CODE_OK) {
		network_rivals_close(made);
		(void)error_wrap(error, "cannot watch for address conflicts");
		return code;
	}
	*rivals = made;
	return CODE_OK;
}

/* While others remain, the filter keeps the address until the next is opened: nobody judges what it
 * lets through. */
void network_rivals_close(struct network_rivals *rivals)
{
	if (rivals == NULL)
		return;
	struct network_frames *frames = announce_frames(rivals->network, &rivals->address->address);
	struct network_rivals **link = &frames->rivals;
	while (*link != rivals)
		link = &(*link)->next;
	*link = rivals->next;
	if (frames->rivals == NULL) {
		(void)attach_filter(frames, layout_of(rivals), NULL);
		watch_close(frames->watch);
		frames->watch = NULL;
	}
	free(rivals);
}

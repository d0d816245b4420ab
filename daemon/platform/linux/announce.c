/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The frames by which neighbours learn where an address is now, and the question whether somebody
 * else has it. Knows no schedule: when to speak is decided above.
 */
#include "daemon/platform/linux/announce.h"

#include <errno.h>
#include <fcntl.h>

#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "config/print.h"
#include "daemon/platform/linux/frame.h"
#include "daemon/platform/linux/guard_channel.h"
#include "daemon/platform/linux/netlink.h"
#include "daemon/platform/linux/sockaddr.h"

enum code announce_find_link(struct network *network, const struct network_address *address,
                             struct link *link, struct error *error)
{
	struct ifreq request;
	memset(&request, 0, sizeof request);
	link->index = netlink_place(network, address);
	request.ifr_ifindex = (int)link->index;
	const bool is_named = ioctl(network->control, SIOCGIFNAME, &request) == 0;
	memcpy(link->name, request.ifr_name, sizeof link->name);
	/* Its name may have become another one's meanwhile. */
	if (!is_named || ioctl(network->control, SIOCGIFHWADDR, &request) != 0 ||
	    network_index(network, link->name) != link->index)
		return error_set(error, CODE_NOT_FOUND, "interface %s does not exist",
		                 address->interface);
	link->type = request.ifr_hwaddr.sa_family;
	memcpy(link->station, request.ifr_hwaddr.sa_data, sizeof link->station);
	return CODE_OK;
}

/* A router that calls itself a host in an advertisement is dropped as a router by its neighbours.
 */
static bool routes(const char *interface)
{
	char path[96], value = '0';
	snprintf(path, sizeof path, "/proc/sys/net/ipv6/conf/%s/forwarding", interface);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	bool is_router = read(fd, &value, 1) == 1 && value != '0';
	close(fd);
	return is_router;
}

void network_share(struct network *network, struct guard_channel *guard)
{
	network->guard = guard;
}

enum code announce_open(struct network *network, struct network_frames *frames, struct error *error)
{
	if (frames->fd >= 0)
		return CODE_OK;
	frames->fd = guard_channel_packet_socket(network->guard,
	                                         frames == &network->arp ? ETH_P_ARP : ETH_P_IPV6);
	if (frames->fd >= 0)
		return CODE_OK;
	return error_set(error, errno == EPERM ? CODE_DENIED : CODE_SYSTEM,
	                 "cannot announce addresses: %s%s", strerror(errno),
	                 errno == EPERM ? " (the daemon needs CAP_NET_RAW)" : "");
}

struct network_frames *announce_frames(struct network *network, const struct address *address)
{
	return address->family == AF_INET ? &network->arp : &network->ipv6;
}

static int send_frame(int fd, const struct link *link, const struct frame *frame)
{
	struct sockaddr_ll to = {
	    .sll_family = AF_PACKET, .sll_ifindex = (int)link->index, .sll_halen = ETH_ALEN};
	memcpy(to.sll_addr, frame->bytes, ETH_ALEN);
	ssize_t sent = sendto(fd, frame->bytes, frame->length, MSG_DONTWAIT,
	                      (const struct sockaddr *)&to, sizeof to);
	return sent == (ssize_t)frame->length ? 0 : errno;
}

/* The question comes last: until its answer is there, the address has been told to be here. */
static void make_frames(struct frame frames[ANNOUNCEMENT_FRAMES], const struct link *link,
                        const struct network_address *address)
{
	const uint8_t *bytes = address->address.bytes;
	if (address->address.family == AF_INET) {
		frame_arp(frames, link->station, bytes);
		frame_arp_probe(&frames[ANNOUNCEMENT_FORMS], link->station, bytes);
	} else {
		frame_advertisement(frames, link->station, bytes, routes(link->name));
		frame_solicitation(&frames[ANNOUNCEMENT_FORMS], link->station, bytes);
	}
}

enum code network_announce(struct network *network, const struct network_address *address,
                           struct error *error)
{
	struct link link;
	enum code code = announce_find_link(network, address, &link, error);
	if (code != CODE_OK || link.type == ARPHRD_LOOPBACK)
		return code;
	if (link.type != ARPHRD_ETHER)
		return error_set(
		    error, CODE_UNSUPPORTED,
		    "interface %s is not Ethernet: addresses cannot be announced on it",
		    address->interface);
	struct network_frames *out = announce_frames(network, &address->address);
	code = announce_open(network, out, error);
	if (code != CODE_OK)
		return code;
	struct frame frames[ANNOUNCEMENT_FRAMES];
	make_frames(frames, &link, address);
	int reason = 0;
	for (int i = 0; i < ANNOUNCEMENT_FRAMES; i++) {
		int failed = send_frame(out->fd, &link, &frames[i]);
		reason = failed != 0 ? failed : reason;
	}
	if (reason == 0)
		return CODE_OK;
	char text[ADDRESS_TEXT_BYTES];
	address_format(&address->address, text);
	return error_set(error, CODE_SYSTEM, "announcement of %s on %s was lost: %s", text,
	                 address->interface, strerror(reason));
}

/* The address from which the kernel itself would ask. Unlike a list of the interface's addresses,
 * this does not wait for the kernel's network lock. Nothing is sent. */
static bool find_sender(const struct link *link, const struct address *to, uint8_t sender[4])
{
	enum { DISCARD_PORT = 9 };
	struct sockaddr_storage peer;
	struct sockaddr_in own;
	socklen_t length = sizeof own;
	const socklen_t peer_length = sockaddr_fill(to, DISCARD_PORT, &peer);
	const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return false;
	const bool is_found =
	    setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, link->name, sizeof link->name) == 0 &&
	    connect(fd, (const struct sockaddr *)&peer, peer_length) == 0 &&
	    getsockname(fd, (struct sockaddr *)&own, &length) == 0;
	close(fd);
	if (!is_found || own.sin_addr.s_addr == INADDR_ANY)
		return false;
	memcpy(sender, &own.sin_addr, sizeof own.sin_addr);
	/* If somebody has put the address on this host, the request would announce it. */
	return memcmp(sender, to->bytes, sizeof own.sin_addr) != 0;
}

/* No ARP probe: a host that is adding the address takes one for a conflict and gives the address up
 * (RFC 5227, section 2.1.1), and the packet gate lets none leave a host without a claim. */
enum code network_inquire(struct network *network, const struct network_address *address)
{
	struct link link;
	struct frame frame;
	uint8_t sender[4];
	struct network_frames *out = announce_frames(network, &address->address);
	enum code code = announce_find_link(network, address, &link, NULL);
	if (code == CODE_OK)
		code = link.type == ARPHRD_ETHER ? announce_open(network, out, NULL)
		                                 : CODE_UNSUPPORTED;
	if (code != CODE_OK)
		return code;
	if (address->address.family != AF_INET)
		frame_solicitation(&frame, link.station, address->address.bytes);
	else if (find_sender(&link, &address->address, sender))
		frame_arp_request(&frame, link.station, address->address.bytes, sender);
	else
		return CODE_NOT_FOUND;
	return send_frame(out->fd, &link, &frame) == 0 ? CODE_OK : CODE_SYSTEM;
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * ICMP echo, ARP and neighbour solicitation on raw sockets. Unprivileged methods are not enough:
 * many hosts let no group open an ICMP socket, and the kernel's neighbour cache calls a dead
 * gateway reachable for up to 45 seconds. Received packets are only compared with what is expected.
 */
#include "daemon/platform/linux/net/ping.h"

#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/base/internet_checksum.h"
#include "daemon/platform/linux/net/netlink.h"
#include "daemon/platform/linux/net/sockets.h"
#include "daemon/platform/ping.h"
#include "daemon/platform/platform.h"

enum {
	ECHO4 = 8,
	ECHO4_REPLY = 0,
	ECHO6 = 128,
	ECHO6_REPLY = 129,
	SOLICITATION = 135,
	ADVERTISEMENT = 136,
	FLAG_SOLICITED = 0x40,
	HEAD_BYTES = 8, /* the size of an ICMP header; the token or the target follows */
	TOKEN_BYTES = 8,
	ECHO_BYTES = HEAD_BYTES + TOKEN_BYTES,
	ARP_SENDER = ETH_HLEN + 14,
	PACKET_BYTES = 128,
};

/* --- sockets */

static const struct {
	int family, protocol;
} kinds[PING_SOCKETS] = {[PING_ICMP] = {AF_INET, IPPROTO_ICMP},
                         [PING_ICMPV6] = {AF_INET6, IPPROTO_ICMPV6},
                         [PING_ARP] = {AF_PACKET, 0}};

/* No configured command can match, because its first word is an absolute path. */
bool ping_is_command(const char *const *words)
{
	const char *const ours[] = {COMMAND_SELF, "internal", "probe", "--", "ping"};
	for (size_t i = 0; i < sizeof ours / sizeof *ours; i++)
		if (words[i] == NULL || strcmp(words[i], ours[i]) != 0)
			return false;
	return true;
}

/* Restricts a packet socket to ARP replies. The filter is locked, so the socket can never be made
 * to read other traffic. */
static bool hear_arp_replies(int fd)
{
	static const uint8_t reply[] = {0x08, 0x06, 0, 1, 0x08, 0, ETH_ALEN, 4, 0, 2};
	const struct sockaddr_ll at = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ARP)};
	const int yes = 1;
	struct filter filter;
	filter_begin(&filter);
	filter_require(&filter, 2 * ETH_ALEN, reply, sizeof reply - FILTER_WORD_BYTES);
	filter_load_at(&filter, 2 * ETH_ALEN + sizeof reply - FILTER_WORD_BYTES);
	(void)filter_pass_if(&filter, reply + sizeof reply - FILTER_WORD_BYTES);
	return filter_attach_strict(&filter, fd, NULL) == CODE_OK &&
	       setsockopt(fd, SOL_SOCKET, SO_LOCK_FILTER, &yes, sizeof yes) == 0 &&
	       bind(fd, (const struct sockaddr *)&at, sizeof at) == 0;
}

int ping_open_socket(unsigned kind)
{
	const int fd = socket(kinds[kind].family, SOCK_RAW | SOCK_CLOEXEC, kinds[kind].protocol);
	if (fd < 0 || kind != PING_ARP || hear_arp_replies(fd))
		return fd;
	(void)close(fd);
	return -1;
}

static int option_of(int fd, int name)
{
	int value = -1;
	socklen_t length = sizeof value;
	return getsockopt(fd, SOL_SOCKET, name, &value, &length) == 0 ? value : -1;
}

static int inherited(unsigned kind)
{
	const int fd = PING_FIRST_FD + (int)kind;
	return option_of(fd, SO_TYPE) == SOCK_RAW && option_of(fd, SO_DOMAIN) == kinds[kind].family
	           ? fd
	           : -1;
}

struct ping {
	const struct ping_targets *targets;
	struct network *network; /* owned, together with its ARP socket */
	struct pollfd sockets[PING_SOCKETS];
	int reasons[PING_SOCKETS];  /* the errno for each socket that could not be opened */
	uint8_t token[TOKEN_BYTES]; /* distinguishes our echoes from those of other runs */
};

/* Uses the inherited sockets. If the probe was run by hand, or by a daemon without CAP_NET_RAW, it
 * opens whichever sockets it can. */
static void open_sockets(struct ping *ping)
{
	for (unsigned i = 0; i < PING_SOCKETS; i++)
		ping->sockets[i] = (struct pollfd){.fd = inherited(i), .events = POLLIN};
	for (unsigned i = 0; i < PING_SOCKETS; i++) {
		int *fd = &ping->sockets[i].fd;
		if (*fd < 0)
			*fd = ping_open_socket(i);
		if (*fd < 0 && i != PING_ARP)
			*fd = socket(kinds[i].family, SOCK_DGRAM | SOCK_CLOEXEC, kinds[i].protocol);
		ping->reasons[i] = errno;
	}
}

/* --- requests; each returns 0 or an errno */

static int send_to(int fd, const struct address *to, unsigned index, const uint8_t *message,
                   size_t length)
{
	struct sockaddr_storage peer;
	const socklen_t size = sockaddr_fill(to, 0, &peer);
	if (to->family == ADDRESS_IPV6)
		((struct sockaddr_in6 *)&peer)->sin6_scope_id = index;
	return sendto(fd, message, length, MSG_DONTWAIT, (struct sockaddr *)&peer, size) < 0 ? errno
	                                                                                     : 0;
}

/* Sends an echo request over the interface `index`, or any interface if it is 0. The kernel fills
 * in the ICMPv6 checksum. */
static int send_echo(const struct ping *ping, const struct address *to, unsigned index)
{
	const bool is_ipv4 = to->family == ADDRESS_IPV4;
	const unsigned kind = is_ipv4 ? PING_ICMP : PING_ICMPV6;
	const int fd = ping->sockets[kind].fd;
	const uint32_t interface = htonl(index);
	uint8_t message[ECHO_BYTES] = {is_ipv4 ? ECHO4 : ECHO6};
	if (fd < 0)
		return ping->reasons[kind];
	/* the identifier, by which NAT distinguishes senders */
	memcpy(message + 4, ping->token, 2);
	memcpy(message + HEAD_BYTES, ping->token, TOKEN_BYTES);
	internet_checksum_put(message + 2, internet_sum(message, sizeof message));
	if (setsockopt(fd, is_ipv4 ? IPPROTO_IP : IPPROTO_IPV6,
	               is_ipv4 ? IP_UNICAST_IF : IPV6_UNICAST_IF, &interface,
	               sizeof interface) != 0)
		return errno;
	return send_to(fd, to, index, message, sizeof message);
}

/* Sends a neighbour solicitation (RFC 4861, section 4.3). */
static bool solicit(const struct ping *ping, const struct address *target, unsigned index)
{
	enum { OPTION = HEAD_BYTES + ADDRESS_BYTES };
	const int fd = ping->sockets[PING_ICMPV6].fd, hops = 255;
	struct address group = {ADDRESS_IPV6, {0xff, 0x02, [11] = 1, [12] = 0xff}};
	uint8_t message[OPTION + 2 + MAC_ADDRESS_BYTES] = {SOLICITATION, [OPTION] = 1, 1};
	struct network_link link;
	if (!network_link_of(ping->network, index, &link))
		return false;
	memcpy(group.bytes + 13, target->bytes + 13, 3);
	memcpy(message + HEAD_BYTES, target->bytes, ADDRESS_BYTES);
	memcpy(message + OPTION + 2, link.mac, MAC_ADDRESS_BYTES);
	return setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof hops) == 0 &&
	       send_to(fd, &group, index, message, sizeof message) == 0;
}

/* Sends an echo request, and an ARP request or solicitation if the target is a neighbour. A target
 * behind a gateway gets no ARP request: with proxy ARP the gateway would answer for a dead host. */
static int ask(const struct ping *ping, const struct ping_target *target)
{
	const struct address *to = &target->address;
	const bool is_bound = target->interface[0] != '\0';
	const unsigned index = is_bound ? network_index(ping->network, target->interface) : 0;
	if (is_bound && index == 0)
		return ENODEV;
	struct network_address neighbour = {.address = *to};
	/* Check the route first: without a route over that interface, IPv6 may send the echo over
	 * another. */
	int reason = netlink_link_to(ping->network, to, index, &neighbour.index);
	if (reason == 0)
		reason = send_echo(ping, to, index);
	if (neighbour.index == 0)
		return reason;
	const bool has_asked = to->family == ADDRESS_IPV4
	                           ? network_inquire(ping->network, &neighbour) == CODE_OK
	                           : solicit(ping, to, neighbour.index);
	return has_asked ? 0 : reason;
}

static enum code ask_all(const struct ping *ping, struct error *error)
{
	enum code code = CODE_SYSTEM;
	char text[PING_TARGET_BYTES];
	/* Iterate backwards, so that the error names the first target. */
	for (unsigned i = ping->targets->count; i-- > 0;) {
		const struct ping_target *target = &ping->targets->items[i];
		const int reason = ask(ping, target);
		ping_target_format(target, text);
		if (reason == 0)
			code = CODE_OK;
		else if (reason == EACCES && ping->sockets[PING_ARP].fd < 0)
			(void)error_set(error, CODE_DENIED,
			                "cannot ping %s: socket: %s; it needs CAP_NET_RAW, or a "
			                "group in the sysctl net.ipv4.ping_group_range",
			                text, strerror(EPERM));
		else
			(void)error_set(error, CODE_SYSTEM, "cannot ping %s: %s", text,
			                reason == ENODEV ? "no such interface" : strerror(reason));
	}
	return code == CODE_OK ? CODE_OK : error->code;
}

/* --- answers */

static bool is_target(const struct ping *ping, uint8_t family, const uint8_t *bytes)
{
	for (unsigned i = 0; i < ping->targets->count; i++) {
		const struct address *address = &ping->targets->items[i].address;
		if (address->family == family &&
		    memcmp(address->bytes, bytes, address_bytes(family)) == 0)
			return true;
	}
	return false;
}

static bool is_echo(const struct ping *ping, const uint8_t *message, uint8_t type)
{
	return message[0] == type && memcmp(message + HEAD_BYTES, ping->token, TOKEN_BYTES) == 0;
}

/* Reads a packet, and returns whether it is a reply to this host: an unsolicited packet does not
 * show that the target hears us. The missing part of a short packet reads as zeros. */
static bool read_answer(const struct ping *ping, unsigned kind)
{
	uint8_t packet[PACKET_BYTES] = {0};
	struct sockaddr_storage from = {0};
	socklen_t size = sizeof from;
	if (recvfrom(ping->sockets[kind].fd, packet, sizeof packet, MSG_DONTWAIT,
	             (struct sockaddr *)&from, &size) < 0)
		return false;
	if (kind == PING_ARP)
		return ((struct sockaddr_ll *)&from)->sll_pkttype == PACKET_HOST &&
		       is_target(ping, ADDRESS_IPV4, packet + ARP_SENDER);
	/* Only a raw socket passes on the IPv4 header; without one, the first byte is 0. */
	if (kind == PING_ICMP)
		return is_echo(ping, packet + (packet[0] & 0xf) * 4, ECHO4_REPLY);
	return is_echo(ping, packet, ECHO6_REPLY) ||
	       (packet[0] == ADVERTISEMENT && (packet[4] & FLAG_SOLICITED) != 0 &&
	        is_target(ping, ADDRESS_IPV6, packet + HEAD_BYTES));
}

static bool await_answer(struct ping *ping)
{
	const struct instant began = platform_now();
	for (int64_t ms = 0; ms < PING_AGAIN_MS;
	     ms = instant_since(platform_now(), began).ns / 1000000) {
		(void)poll(ping->sockets, PING_SOCKETS, PING_AGAIN_MS - (int)ms);
		for (unsigned i = 0; i < PING_SOCKETS; i++)
			if (ping->sockets[i].revents != 0 && read_answer(ping, i))
				return true;
	}
	return false;
}

static enum code ask_until(struct ping *ping, struct span limit, struct error *error)
{
	const struct instant began = platform_now();
	const uint64_t token = (uint64_t)began.ns ^ (uint64_t)getpid() << 40;
	memcpy(ping->token, &token, sizeof token);
	while (instant_since(platform_now(), began).ns < limit.ns) {
		const enum code code = ask_all(ping, error);
		if (code != CODE_OK || await_answer(ping))
			return code;
	}
	return CODE_TIMEOUT;
}

enum code platform_ping(const struct ping_targets *targets, struct span limit, struct error *error)
{
	struct ping ping = {.targets = targets};
	open_sockets(&ping);
	enum code code = network_open_unsubscribed(&ping.network, error);
	if (code != CODE_OK)
		return code;
	ping.network->arp.fd = ping.sockets[PING_ARP].fd;
	code = ask_until(&ping, limit, error);
	network_close(ping.network);
	return code;
}

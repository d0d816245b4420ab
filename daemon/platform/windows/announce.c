/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gratuitous ARP and neighbour advertisements. Programs cannot send frames on Windows, but they can
 * have it send an ARP request with a chosen source address, and every receiver updates its entry
 * for the sender (RFC 826). For IPv6 they can send the advertisement itself (RFC 4861 section
 * 7.2.6). Conflicts cannot be detected.
 */
#include "daemon/platform/windows/network.h"

#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "daemon/platform/windows/sockets.h"
#include "daemon/platform/windows/system.h"

enum { BITS_V4 = 32 };

/* A pending request: Windows waits some seconds for an answer that we do not need. */
struct question {
	const struct ip_api *api; /* that of the system, which stays */
	MIB_IPNET_ROW2 about;
	SOCKADDR_INET sender;
};

static DWORD WINAPI ask(void *context)
{
	struct question *question = context;
	(void)question->api->resolve(&question->about, &question->sender);
	free(question);
	return 0;
}

/* The first other address of its network: usually a router, or unused. */
static struct address neighbour_of(const struct network_address *address)
{
	struct address neighbour = address->address;
	for (unsigned bit = address->prefix; bit < BITS_V4; bit++)
		neighbour.bytes[bit / 8] &= (uint8_t) ~(0x80 >> bit % 8);
	neighbour.bytes[3] |= 1;
	if (memcmp(neighbour.bytes, address->address.bytes, ADDRESS_BYTES_V4) == 0)
		neighbour.bytes[3] ^= 3; /* the second one */
	return neighbour;
}

static enum code announce_v4(const struct network *network, const struct network_address *address,
                             unsigned index, struct error *error)
{
	if (network->api->resolve == NULL || address->prefix >= BITS_V4 - 1)
		return error_set(error, CODE_UNSUPPORTED,
		                 "this system cannot announce an IPv4 address%s: neighbours find "
		                 "out when they ask again",
		                 network->api->resolve == NULL ? "" : " without a network");
	struct question *question = calloc(1, sizeof *question);
	if (question == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const struct address neighbour = neighbour_of(address);
	question->api = network->api;
	question->about.InterfaceIndex = index;
	(void)sockaddr_fill(&neighbour, 0, &question->about.Address);
	(void)sockaddr_fill(&address->address, 0, &question->sender);
	if (QueueUserWorkItem(ask, question, WT_EXECUTELONGFUNCTION))
		return CODE_OK;
	free(question);
	return system_failure(error, GetLastError(), "cannot start a thread for an announcement");
}

struct advertisement {
	uint8_t type, code;
	uint16_t checksum; /* filled in by the system */
	uint8_t flags, reserved[3];
	uint8_t target[ADDRESS_BYTES];
	uint8_t option, option_length; /* in units of 8 bytes */
	uint8_t station[STATION_BYTES];
};

static bool is_router(const struct network *network, unsigned index)
{
	MIB_IPINTERFACE_ROW row;
	memset(&row, 0, sizeof row);
	row.Family = AF_INET6;
	row.InterfaceIndex = index;
	return network->api->get_interface != NULL &&
	       network->api->get_interface(&row) == NO_ERROR && row.ForwardingEnabled;
}

static struct advertisement make_advertisement(const struct network *network,
                                               const struct network_address *address,
                                               const struct network_link *link)
{
	enum { ADVERTISEMENT = 136, ROUTER = 0x80, OVERRIDE = 0x20, TARGET_STATION = 2 };
	struct advertisement made = {
	    .type = ADVERTISEMENT, .flags = OVERRIDE, .option = TARGET_STATION, .option_length = 1};
	if (is_router(network, link->index))
		made.flags |= ROUTER;
	memcpy(made.target, address->address.bytes, sizeof made.target);
	memcpy(made.station, link->station, sizeof made.station);
	return made;
}

static bool set_option(SOCKET to, int name, DWORD value)
{
	return setsockopt(to, IPPROTO_IPV6, name, (const char *)&value, sizeof value) == 0;
}

static int send_advertisement(SOCKET by, const struct network_address *address,
                              const struct advertisement *what, unsigned index)
{
	static const uint8_t all_nodes[ADDRESS_BYTES] = {0xff, 0x02, [15] = 1};
	const DWORD hops = 255; /* or it is ignored as one from afar */
	SOCKADDR_INET from, to;
	memset(&to, 0, sizeof to);
	to.Ipv6.sin6_family = AF_INET6;
	to.Ipv6.sin6_scope_id = index;
	memcpy(&to.Ipv6.sin6_addr, all_nodes, sizeof all_nodes);
	const int length = sockaddr_fill(&address->address, 0, &from);
	const bool is_sent = set_option(by, IPV6_MULTICAST_HOPS, hops) &&
	                     set_option(by, IPV6_MULTICAST_IF, index) &&
	                     bind(by, (const struct sockaddr *)&from, length) == 0 &&
	                     sendto(by, (const char *)what, sizeof *what, 0,
	                            (const struct sockaddr *)&to, sizeof to.Ipv6) > 0;
	return is_sent ? 0 : WSAGetLastError();
}

static enum code announce_v6(const struct network *network, const struct network_address *address,
                             const struct network_link *link, struct error *error)
{
	const struct advertisement what = make_advertisement(network, address, link);
	const SOCKET by = socket(AF_INET6, SOCK_RAW, IPPROTO_ICMPV6);
	const int failed = by == INVALID_SOCKET
	                       ? WSAGetLastError()
	                       : send_advertisement(by, address, &what, link->index);
	if (by != INVALID_SOCKET)
		(void)closesocket(by);
	if (failed == 0)
		return CODE_OK;
	char text[ADDRESS_TEXT_BYTES];
	address_format(&address->address, text);
	return system_failure(error, (uint32_t)failed, "announcement of %s on %s was lost", text,
	                      address->interface);
}

enum code network_announce(struct network *network, const struct network_address *address,
                           struct error *error)
{
	static const uint8_t none[STATION_BYTES];
	struct network_link link;
	const unsigned index =
	    address->index != 0 ? address->index : network_index(network, address->interface);
	if (!network_link_of(network, index, &link))
		return error_set(error, CODE_NOT_FOUND, "interface %s does not exist",
		                 address->interface);
	if (memcmp(link.station, none, sizeof none) == 0)
		return CODE_OK; /* no neighbours ask there */
	return address->address.family == ADDRESS_IPV4
	           ? announce_v4(network, address, index, error)
	           : announce_v6(network, address, &link, error);
}

enum code network_inquire(struct network *network, const struct network_address *address)
{
	(void)network;
	(void)address;
	return CODE_UNSUPPORTED; /* the answer could not be heard */
}

enum code network_conflicts_open(struct network_conflicts **rivals, struct network *network,
                                 uv_loop_t *loop, const struct network_address *address,
                                 const struct rival_hooks *hooks, struct error *error)
{
	(void)rivals;
	(void)network;
	(void)loop;
	(void)address;
	(void)hooks;
	return error_set(error, CODE_UNSUPPORTED,
	                 "programs cannot detect address conflicts on Windows; it logs "
	                 "them itself (event 4199 of Tcpip)");
}

void network_conflicts_close(struct network_conflicts *rivals)
{
	(void)rivals; /* there are none */
}

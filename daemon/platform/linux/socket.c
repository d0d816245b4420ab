/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Datagram sockets and the filter that keeps strangers from waking the daemon. Knows no datagram's
 * meaning.
 */
#include "daemon/platform/datagrams.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "config/print.h"
#include "daemon/platform/linux/filter.h"
#include "daemon/platform/linux/sockaddr.h"

enum {
	/* A burst of junk must not push out heartbeats: room for some thousand datagrams. */
	RECEIVE_BYTES = 4 << 20,
	/* For what one address sends: some hundred. There may be 60 such sockets. */
	RECEIVE_BYTES_OF_ONE = 512 << 10,
	UDP_HEADER_BYTES = 8,
	/* Of the source in the headers of IPv4 (RFC 791) and IPv6 (RFC 8200). */
	SOURCE_OFFSET_V4 = 12,
	SOURCE_OFFSET_V6 = 8,
};

static bool set_option(int fd, int level, int name, int value)
{
	return setsockopt(fd, level, name, &value, sizeof value) == 0;
}

/* Options whose failure leaves a worse socket, not a useless one, are not checked. */
static bool set_options(int fd, int family, int receive_bytes)
{
	if (!set_option(fd, SOL_SOCKET, SO_RCVBUFFORCE, receive_bytes))
		set_option(fd, SOL_SOCKET, SO_RCVBUF, receive_bytes);
	/* Packet sizes learned from unsigned ICMP are ignored: a stranger could shrink them. */
	if (family == AF_INET) {
		set_option(fd, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_INTERFACE);
		return set_option(fd, IPPROTO_IP, IP_FREEBIND, 1);
	}
	set_option(fd, IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_INTERFACE);
	return set_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1) &&
	       set_option(fd, IPPROTO_IPV6, IPV6_FREEBIND, 1);
}

/* The class selector in front is the priority of the queue of this host, too. The lower two bits of
 * the byte are for congestion. A process that may not choose (RFC 2474) sends as usual. */
static void ask_for_class(int fd, int family, uint8_t dscp)
{
	if (family == AF_INET)
		set_option(fd, IPPROTO_IP, IP_TOS, dscp << 2);
	else
		set_option(fd, IPPROTO_IPV6, IPV6_TCLASS, dscp << 2);
	/* After the byte, which sets a priority of its own. More than 6 is not for everybody. */
	set_option(fd, SOL_SOCKET, SO_PRIORITY, dscp / 8 > 6 ? 6 : dscp / 8);
}

static enum code bind_error(const struct address *address, uint16_t port, struct error *error)
{
	char text[ADDRESS_TEXT_BYTES];
	address_format(address, text);
	if (errno == EADDRINUSE)
		return error_set(error, CODE_EXISTS,
		                 "UDP port %u of %s is in use by another process", port, text);
	return error_set(error, errno == EACCES || errno == EPERM ? CODE_DENIED : CODE_SYSTEM,
	                 "cannot listen on UDP port %u of %s: %s", port, text, strerror(errno));
}

static enum code make_socket(int family, int receive_bytes, int *fd, struct error *error)
{
	int made = socket(family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (made >= 0 && set_options(made, family, receive_bytes)) {
		*fd = made;
		return CODE_OK;
	}
	enum code code =
	    error_set(error, CODE_SYSTEM, "cannot make a UDP socket: %s", strerror(errno));
	if (made >= 0)
		close(made);
	return code;
}

static enum code hand_over(uv_udp_t *udp, int fd, int family, uint8_t dscp, struct error *error)
{
	ask_for_class(fd, family, dscp);
	int failed = uv_udp_open(udp, fd);
	if (failed != 0) {
		close(fd);
		return error_set(error, CODE_SYSTEM, "listen for datagrams: %s",
		                 uv_strerror(failed));
	}
	/* libuv sets this; it would let any local user bind the same port and take our heartbeats.
	 */
	set_option(fd, SOL_SOCKET, SO_REUSEADDR, 0);
	return CODE_OK;
}

enum code platform_udp_open(uv_udp_t *udp, const struct address *address, uint16_t port,
                            uint8_t dscp, struct error *error)
{
	int fd = -1;
	enum code code = make_socket(address->family, RECEIVE_BYTES, &fd, error);
	if (code != CODE_OK)
		return code;
	struct sockaddr_storage at;
	socklen_t length = sockaddr_fill(address, port, &at);
	if (bind(fd, (const struct sockaddr *)&at, length) != 0) {
		code = bind_error(address, port, error);
		close(fd);
		return code;
	}
	return hand_over(udp, fd, address->family, dscp, error);
}

/* `first` was bound without SO_REUSEPORT, which found out whether another process has the port. */
enum code platform_udp_join(uv_udp_t *udp, const uv_udp_t *first, uint8_t dscp, struct error *error)
{
	uv_os_fd_t beside;
	struct sockaddr_storage at;
	socklen_t length = sizeof at;
	if (uv_fileno((const uv_handle_t *)first, &beside) != 0 ||
	    getsockname(beside, (struct sockaddr *)&at, &length) != 0)
		return error_set(error, CODE_SYSTEM, "only an open socket can be joined");
	int fd = -1;
	enum code code = make_socket(at.ss_family, RECEIVE_BYTES_OF_ONE, &fd, error);
	if (code != CODE_OK)
		return code;
	if (!set_option(beside, SOL_SOCKET, SO_REUSEPORT, 1) ||
	    !set_option(fd, SOL_SOCKET, SO_REUSEPORT, 1) ||
	    bind(fd, (const struct sockaddr *)&at, length) != 0) {
		code =
		    error_set(error, CODE_SYSTEM, "cannot share a UDP port: %s", strerror(errno));
		close(fd);
		return code;
	}
	return hand_over(udp, fd, at.ss_family, dscp, error);
}

enum code platform_udp_sort(const uv_udp_t *first, const struct address *sources, size_t count,
                            struct error *error)
{
	uv_os_fd_t fd;
	struct filter filter;
	if (uv_fileno((const uv_handle_t *)first, &fd) != 0)
		return error_set(error, CODE_SYSTEM, "only what arrives at open sockets is sorted");
	filter_begin(&filter);
	for (size_t i = 0; i < count; i++) {
		int offset = sources[i].family == AF_INET ? SOURCE_OFFSET_V4 : SOURCE_OFFSET_V6;
		/* The sockets are numbered in the order in which they were bound. */
		filter_choose(&filter, (uint32_t)(SKF_NET_OFF + offset), sources[i].bytes,
		              address_bytes(sources[i].family), (uint32_t)i + 1);
	}
	return filter_attach_choice(&filter, fd, error);
}

enum code platform_udp_filter(const uv_udp_t *udp, const struct datagram_match *matches,
                              size_t count, size_t longest, struct error *error)
{
	if (count > DATAGRAM_MATCHES_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "%zu matches for a socket filter; at most %d", count,
		                 DATAGRAM_MATCHES_MAX);
	uv_os_fd_t fd;
	struct filter filter;
	if (uv_fileno((const uv_handle_t *)udp, &fd) != 0)
		return error_set(error, CODE_SYSTEM, "a socket filter needs an open socket");
	filter_begin(&filter);
	filter_at_most(&filter, UDP_HEADER_BYTES + (uint32_t)longest);
	for (size_t i = 0; i < count; i++)
		filter_require(&filter, UDP_HEADER_BYTES + (uint32_t)matches[i].offset,
		               matches[i].bytes, matches[i].length);
	return filter_attach(&filter, fd, error);
}

int platform_udp_read(struct udp_reader *reader)
{
	return uv_udp_recv_start(&reader->udp, reader->lend, reader->received);
}

void platform_udp_closed(struct udp_reader *reader)
{
	(void)reader;
}

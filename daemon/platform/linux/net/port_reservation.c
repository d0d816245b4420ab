/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A reservation is a socket on the wildcard address that drops all datagrams. It has SO_REUSEPORT,
 * so Linux admits further sockets to its port only if the same user owns them. The daemon's sockets
 * are bound to their addresses, and so get the datagrams. systemd keeps the reservation in the file
 * descriptor store of failoverd-port.service.
 *
 * A socket unit cannot do this. Root owns its sockets, so the daemon could not add the socket for
 * each peer that protects heartbeats from a flood, and a datagram would start a stopped daemon.
 */
#include "daemon/platform/port_reservation.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/platform/linux/net/sockets.h"
#include "daemon/platform/linux/process/guard_channel.h"

/* Binds a reservation socket and passes it to the service manager. Returns 0 or an errno. */
static int reserve(int manager, uint8_t family, uint16_t port)
{
	const int fd = socket(family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	char request[] = "FDSTORE=1";
	struct filter nothing;

	if (fd < 0)
		return errno == EAFNOSUPPORT ? 0 : errno;
	filter_begin(&nothing);
	(void)filter_attach_strict(&nothing, fd, NULL);
	if (family == AF_INET6)
		(void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &(int){1}, sizeof(int));
	int reason = port_bind_shared(fd, &(struct address){.family = family}, port);
	if (reason == 0 && !descriptor_send(manager, request, sizeof request - 1, fd))
		reason = errno;
	(void)close(fd);
	return reason;
}

enum code platform_reserve_port(uint16_t port, struct error *error)
{
	const int manager = guard_host_connect_manager();

	if (manager < 0)
		return error_set(
		    error, CODE_UNSUPPORTED,
		    "cannot reserve the UDP port outside systemd: start failoverd-port.service");
	const int ipv4 = reserve(manager, AF_INET, port), ipv6 = reserve(manager, AF_INET6, port);
	(void)close(manager);
	if (ipv4 == 0 && ipv6 == 0)
		return CODE_OK;
	return error_set(error, CODE_SYSTEM, "cannot reserve UDP port %u: %s", port,
	                 strerror(ipv4 != 0 ? ipv4 : ipv6));
}

/* Does nothing: failoverd-port.service has reserved the port. */
void platform_request_port(uint16_t port)
{
	(void)port;
}

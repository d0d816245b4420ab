/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Connects reach.h to the servers of MariaDB and Redis. They treat a connection according to the
 * socket from which they take it, so the first socket of each port becomes its gateway.
 *
 * FAILOVERD_REACH names the list of addresses. FAILOVERD_PORTS has the ports, each between blanks
 * and after a letter that reach.py explains.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "reach.h"

/* These replace the functions of the C library. */
#pragma GCC visibility push(default)
int own_bind(int socket, const union address *address, socklen_t length) __asm__("bind");
int own_listen(int socket, int backlog) __asm__("listen");
int own_accept(int socket, union address *from, socklen_t *length) __asm__("accept");
int own_accept4(int socket, union address *from, socklen_t *length, int flags) __asm__("accept4");
int own_connect(int socket, const union address *address, socklen_t length) __asm__("connect");
#pragma GCC visibility pop

__attribute__((constructor)) static void begin(void)
{
	const char *path = getenv("FAILOVERD_REACH");

	if (path != NULL)
		reach_begin(path);
}

static bool has_use(char letter, unsigned port)
{
	const char *ports = getenv("FAILOVERD_PORTS");
	char word[16];

	(void)snprintf(word, sizeof word, " %c%u ", letter, port);
	return ports != NULL && strstr(ports, word) != NULL;
}

static bool is_managed(unsigned port)
{
	return has_use('c', port) || has_use('n', port);
}

/* The server's settings may name an address of the role, which a replica does not have. */
int own_bind(int socket, const union address *address, socklen_t length)
{
	if (is_managed(reach_port(address)))
		reach_free_bind(socket);
	return (int)syscall(SYS_bind, socket, address, length);
}

/* The other places follow at the first connection, when the server has made all its sockets. */
int own_listen(int socket, int backlog)
{
	union address own = {0};

	if (syscall(SYS_listen, socket, backlog) != 0 ||
	    getsockname(socket, &own.any, &(socklen_t){sizeof own}) != 0)
		return -1;
	const unsigned port = reach_port(&own);
	const struct port_use use = {
	    .port = port, .serves_clients = has_use('c', port), .is_guarded = has_use('g', port)};

	if (!is_managed(port))
		return 0;
	reach_note(&own);
	return reach_add_gateway(socket, backlog, use) ? 0 : -1;
}

/* The servers' listening sockets do not block, so the server sees no connection at all. */
int own_accept4(int socket, union address *from, socklen_t *length, int flags)
{
	bool is_stranger = false;
	const int link = reach_accept(socket, from, length, flags, &is_stranger);

	if (!is_stranger)
		return link;
	(void)close(link);
	errno = EAGAIN;
	return -1;
}

int own_accept(int socket, union address *from, socklen_t *length)
{
	return own_accept4(socket, from, length, 0);
}

/* The kernel might choose a source address that the peer does not know. If the socket is bound
 * already, or this host lacks the address, the binding fails and changes nothing. */
int own_connect(int socket, const union address *address, socklen_t length)
{
	union address source;

	if (reach_port(address) != 0 && reach_source(address, &source))
		(void)syscall(SYS_bind, socket, &source, sizeof source.v6);
	return (int)syscall(SYS_connect, socket, address, length);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lets a server listen at the addresses of its role and for its peers, besides its own bindings.
 *
 * These addresses come and go while the server runs, but it watches only the sockets that it has
 * made at its start. So one socket for each port, the gateway, is replaced with an epoll set, which
 * has that socket and the added ones, and a connection is taken from whichever is ready.
 *
 * reach.py writes the list of addresses, which is read again at each connection. Any thread may
 * call these functions, and none of them waits for the network.
 */
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

union address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
	struct sockaddr_un local;
};

struct port_use {
	unsigned port;
	bool serves_clients; /* the port is added at the role's addresses too */
	bool is_guarded;     /* even the server's own sockets admit only the peers */
};

/* Returns the port, or 0 if the address is not one of IP. */
unsigned reach_port(const union address *address);
/* Names the file with the list. No socket is added before this call. */
void reach_begin(const char *path);
/* Lets a socket be bound to an address that the host does not have. */
void reach_free_bind(int socket);
/* Records that the server listens at this address by itself. */
void reach_note(const union address *address);
/* Makes a listening socket the gateway of a port that has none. Returns false with errno. */
bool reach_add_gateway(int socket, int backlog, struct port_use use);
/* Applies the list. Returns a text if another program has one of its places, or else NULL. The
 * server must have made all its own sockets. */
const char *reach_follow(void);
/* Like accept4(2), for any socket. *is_stranger is set if the connection must not be served. */
int reach_accept(int socket, union address *from, socklen_t *length, int flags, bool *is_stranger);
/* Returns whether `peer` is a node, and this node has an address from which to connect to it. */
bool reach_source(const union address *peer, union address *source);

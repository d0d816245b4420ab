/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A library that drivers preload into a server that has no access rules by address: see reach.py.
 *
 * FAILOVERD_GUARDED lists the places at which only nodes may connect, each as " ADDRESS/PORT " or
 * " any/PORT ". FAILOVERD_PEERS names a file with a line "ADDRESS SOURCE" for each address that may
 * connect there. SOURCE is the address from which this server connects to it, or is empty.
 * FAILOVERD_FLOATING lists the role's addresses, each between blanks.
 */
#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PEERS_BYTES = 8192, KEY_BYTES = INET6_ADDRSTRLEN + 16 };

union place {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/* The C library declares these functions with transparent unions, which ISO C does not have. */
int reach_bind(int link, const struct sockaddr *place, socklen_t size) __asm__("bind");
int reach_connect(int link, const struct sockaddr *place, socklen_t size) __asm__("connect");
int reach_accept(int listener, struct sockaddr *place, socklen_t *size,
                 int flags) __asm__("accept4");

/* Writes the address as text, and returns the port. Returns 0 if the place is not on IP. */
static unsigned describe(const union place *place, char text[INET6_ADDRSTRLEN])
{
	const int family = place->any.sa_family;
	const void *address =
	    family == AF_INET ? (const void *)&place->v4.sin_addr : &place->v6.sin6_addr;
	if (inet_ntop(family, address, text, INET6_ADDRSTRLEN) == NULL)
		return 0;
	return ntohs(family == AF_INET ? place->v4.sin_port : place->v6.sin6_port);
}

/* Returns the SOURCE for this place, which is stored in `peers`, or NULL if it is no peer. The file
 * is read each time, because the nodes of a role change while the server runs. */
static const char *find_peer(const union place *place, char peers[PEERS_BYTES])
{
	char address[INET6_ADDRSTRLEN], key[KEY_BYTES];
	const char *path = getenv("FAILOVERD_PEERS");
	if (path == NULL || describe(place, address) == 0)
		return NULL;
	const int file = open(path, O_RDONLY | O_CLOEXEC);
	if (file < 0)
		return NULL;
	const ssize_t count = read(file, peers + 1, PEERS_BYTES - 2);
	(void)close(file);
	peers[0] = '\n';
	peers[count > 0 ? count + 1 : 1] = '\0';
	(void)snprintf(key, sizeof key, "\n%s ", address);
	char *line = strstr(peers, key);
	if (line == NULL)
		return NULL;
	line += strlen(key);
	line[strcspn(line, "\n")] = '\0';
	return line;
}

static bool is_admitted(int link)
{
	char address[INET6_ADDRSTRLEN], here[KEY_BYTES], anywhere[KEY_BYTES], peers[PEERS_BYTES];
	const char *guarded = getenv("FAILOVERD_GUARDED");
	union place place = {0};
	socklen_t size = sizeof place;
	if (getsockname(link, &place.any, &size) != 0)
		return false;
	const unsigned port = describe(&place, address);
	if (guarded == NULL || port == 0)
		return true;
	(void)snprintf(here, sizeof here, " %s/%u ", address, port);
	(void)snprintf(anywhere, sizeof anywhere, " any/%u ", port);
	if (strstr(guarded, here) == NULL && strstr(guarded, anywhere) == NULL)
		return true;
	size = sizeof place;
	return getpeername(link, &place.any, &size) == 0 && find_peer(&place, peers) != NULL;
}

/* The servers' listening sockets do not block, so the server sees no connection at all. */
int reach_accept(int listener, struct sockaddr *place, socklen_t *size, int flags)
{
	__extension__ int (*next)(int, struct sockaddr *, socklen_t *, int) =
	    dlsym(RTLD_NEXT, "accept4");
	const int link = next(listener, place, size, flags);
	if (link < 0 || is_admitted(link))
		return link;
	(void)close(link);
	errno = EAGAIN;
	return -1;
}

/* A replica does not have the role's addresses yet. */
int reach_bind(int link, const struct sockaddr *place, socklen_t size)
{
	__extension__ int (*next)(int, const struct sockaddr *, socklen_t) =
	    dlsym(RTLD_NEXT, "bind");
	char address[INET6_ADDRSTRLEN] = "", key[KEY_BYTES];
	const char *floating = getenv("FAILOVERD_FLOATING");
	const int on = 1;
	union place own = {0};
	memcpy(&own, place, size < sizeof own ? size : sizeof own);
	(void)describe(&own, address);
	(void)snprintf(key, sizeof key, " %s ", address);
	if (floating != NULL && strstr(floating, key) != NULL)
		(void)setsockopt(link, IPPROTO_IP, IP_FREEBIND, &on, sizeof on);
	return next(link, place, size);
}

/* The kernel might choose a source address that the peer does not know. If the socket is bound
 * already, or this host lacks the address, the binding fails and changes nothing. */
int reach_connect(int link, const struct sockaddr *place, socklen_t size)
{
	__extension__ int (*next)(int, const struct sockaddr *, socklen_t) =
	    dlsym(RTLD_NEXT, "connect");
	__extension__ int (*plain_bind)(int, const struct sockaddr *, socklen_t) =
	    dlsym(RTLD_NEXT, "bind");
	char peers[PEERS_BYTES];
	union place peer = {0}, own = {0};
	memcpy(&peer, place, size < sizeof peer ? size : sizeof peer);
	const int family = own.any.sa_family = peer.any.sa_family;
	void *address = family == AF_INET ? (void *)&own.v4.sin_addr : &own.v6.sin6_addr;
	const char *source = find_peer(&peer, peers);
	if (source != NULL && inet_pton(family, source, address) == 1)
		(void)plain_bind(link, &own.any, sizeof own);
	return next(link, place, size);
}

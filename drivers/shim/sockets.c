/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lets the server listen at the addresses of its role and for its peers, besides listen_addresses.
 *
 * These addresses come and go while the server runs, but the postmaster watches only the sockets
 * that it has made at its start. So its first local socket is replaced with an epoll set, which has
 * that socket and the added ones, and accept() takes the connection from whichever is ready.
 *
 * The driver lists the addresses in the file `addresses` of the directory FAILOVERD_SHIM, each
 * after the letter of its `enum use`. The file is read again after each connection.
 */
#include "shim.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

enum { PLACES_MAX = 512, LIST_BYTES = 8192 };

enum use {
	USE_NONE,
	USE_SERVER = 's',  /* the server listens here by itself */
	USE_CLIENTS = 'c', /* listen here for everybody */
	USE_PEERS = 'n',   /* listen here for the peers */
	USE_SOURCE = 'p',  /* a peer connects from here */
};

union address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
	struct sockaddr_un local;
};

struct place {
	enum use use;
	bool is_listed;
	int socket; /* -1 unless this library listens here */
	union address address;
};

static struct place places[PLACES_MAX];
static int set = -1, local_socket = -1, queue_length;
static char directory[PATH_MAX], list[LIST_BYTES];

/* These replace the functions of the C library. */
#pragma GCC visibility push(default)
int shim_bind(int socket, const union address *address, socklen_t length) __asm__("bind");
int shim_listen(int socket, int backlog) __asm__("listen");
int shim_accept(int socket, union address *from, socklen_t *length) __asm__("accept");
#pragma GCC visibility pop

static bool is_starting_postmaster(void)
{
	return &IsUnderPostmaster != NULL && !IsUnderPostmaster && set < 0 &&
	       getenv("FAILOVERD_SHIM") != NULL;
}

static bool has_server_port(const union address *address)
{
	return (address->any.sa_family == AF_INET || address->any.sa_family == AF_INET6) &&
	       ntohs(address->v4.sin_port) == PostPortNumber;
}

static bool is_same_host(const union address *a, const union address *b)
{
	return a->any.sa_family == b->any.sa_family &&
	       (a->any.sa_family == AF_INET
	            ? a->v4.sin_addr.s_addr == b->v4.sin_addr.s_addr
	            : IN6_ARE_ADDR_EQUAL(&a->v6.sin6_addr, &b->v6.sin6_addr));
}

static struct place *find(enum use use, const union address *address)
{
	for (struct place *place = places; place < places + PLACES_MAX; place++)
		if (place->use == use &&
		    (address == NULL || is_same_host(&place->address, address)))
			return place;
	return NULL;
}

static struct place *add(enum use use, const union address *address)
{
	struct place *place = find(USE_NONE, NULL);

	if (place != NULL)
		*place = (struct place){.use = use, .socket = -1, .address = *address};
	return place;
}

static bool turn_on(int socket, int level, int option)
{
	return setsockopt(socket, level, option, &(int){1}, sizeof(int)) == 0;
}

static bool watch(int socket)
{
	struct epoll_event event = {.events = EPOLLIN, .data.fd = socket};

	return epoll_ctl(set, EPOLL_CTL_ADD, socket, &event) == 0;
}

/* Returns a listening socket, or -1 with errno. The host need not have the address. */
static int listen_at(const union address *address)
{
	const int made = socket(address->any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (made < 0 ||
	    (turn_on(made, SOL_SOCKET, SO_REUSEADDR) && turn_on(made, IPPROTO_IP, IP_FREEBIND) &&
	     syscall(SYS_bind, made, address, sizeof address->v6) == 0 &&
	     syscall(SYS_listen, made, queue_length) == 0 && watch(made)))
		return made;
	const int cause = errno;
	(void)close(made);
	errno = cause;
	return -1;
}

static bool parse(const char *text, union address *address)
{
	const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
	struct addrinfo *found;

	if (getaddrinfo(text, NULL, &hints, &found) != 0)
		return false;
	memcpy(address, found->ai_addr, found->ai_addrlen);
	address->v4.sin_port = htons((uint16_t)PostPortNumber);
	freeaddrinfo(found);
	return true;
}

/* Marks the place that a line names, and adds it if it is new. `level` is that of the report if
 * another program listens there. */
static void follow_line(const char *line, int level)
{
	const enum use use = (enum use)line[0];
	union address address = {0};
	char text[128];

	if (use == USE_NONE || !parse(line + 1, &address))
		return;
	const union address wildcard = {.v6.sin6_family = address.any.sa_family};
	struct place *place = find(use, &address);

	if (place == NULL && (place = add(use, &address)) == NULL)
		return;
	place->is_listed = true;
	if (use == USE_SOURCE || place->socket >= 0 || find(USE_SERVER, &address) != NULL ||
	    find(USE_SERVER, &wildcard) != NULL || (place->socket = listen_at(&address)) >= 0)
		return;
	const int cause = errno;
	(void)snprintf(text, sizeof text, "port %d cannot be used: %s", PostPortNumber,
	               strerror(cause));
	shim_report(cause == EADDRINUSE ? level : PG_WARNING, line + 1, text);
}

static int open_file(const char *name, int flags)
{
	char path[sizeof directory + NAME_MAX];

	(void)snprintf(path, sizeof path, "%s/%s", directory, name);
	return open(path, flags | O_CLOEXEC, 0600);
}

static void follow_list(int level)
{
	char text[LIST_BYTES] = "";
	const int file = open_file("addresses", O_RDONLY);

	if (file < 0)
		return;
	const ssize_t length = read(file, text, sizeof text - 1);
	(void)close(file);
	if (length < 0 || strcmp(text, list) == 0)
		return;
	memcpy(list, text, sizeof list);
	for (char *rest = text; rest != NULL;)
		follow_line(strsep(&rest, "\n"), level);
	for (struct place *place = places; place < places + PLACES_MAX; place++) {
		if (place->use != USE_NONE && place->use != USE_SERVER && !place->is_listed) {
			if (place->socket >= 0)
				(void)close(place->socket);
			place->use = USE_NONE;
		}
		place->is_listed = false;
	}
}

/* A child of the postmaster closes the set, but does not know what is in it. */
static void close_in_child(void)
{
	if (set < 0)
		return;
	for (const struct place *place = places; place < places + PLACES_MAX; place++)
		if (place->use != USE_NONE && place->socket >= 0)
			(void)close(place->socket);
	(void)close(local_socket);
	set = -1;
}

/* Keeps the library out of the programs that the server runs. The driver has put it last. */
static void leave_environment(void)
{
	const char *all = getenv("LD_PRELOAD"), *last = all != NULL ? strrchr(all, ':') : NULL;
	char *others = last != NULL ? strndup(all, (size_t)(last - all)) : NULL;

	(void)(others != NULL ? setenv("LD_PRELOAD", others, 1) : unsetenv("LD_PRELOAD"));
	(void)unsetenv("FAILOVERD_SHIM");
	free(others);
}

/* Starts the library's work. The postmaster has loaded its modules and made its TCP sockets, and
 * has started no session yet. The file `shim` then tells the driver which server is protected. */
static bool begin(int socket, int backlog)
{
	const int made = epoll_create1(0);

	local_socket = fcntl(socket, F_DUPFD_CLOEXEC, 0);
	if (made < 0 || local_socket < 0 || dup2(made, socket) < 0 || close(made) != 0)
		return false;
	set = socket;
	queue_length = backlog;
	(void)snprintf(directory, sizeof directory, "%s", getenv("FAILOVERD_SHIM"));
	if (!watch(local_socket) || pthread_atfork(NULL, NULL, close_in_child) != 0)
		return false;
	commits_protect(getenv("FAILOVERD_SHIM_ASYNC") != NULL);
	leave_environment();
	follow_list(PG_FATAL);
	const int mark = open_file("shim", O_WRONLY | O_CREAT | O_TRUNC);
	return mark >= 0 && dprintf(mark, "%d %lld", MyProcPid, (long long)MyStartTime) > 0 &&
	       close(mark) == 0;
}

/* All nodes may have the same listen_addresses, so the host need not have each address. */
int shim_bind(int socket, const union address *address, socklen_t length)
{
	if (is_starting_postmaster() && has_server_port(address))
		(void)turn_on(socket, IPPROTO_IP, IP_FREEBIND);
	return (int)syscall(SYS_bind, socket, address, length);
}

int shim_listen(int socket, int backlog)
{
	union address own = {0};
	const int result = (int)syscall(SYS_listen, socket, backlog);

	if (result != 0 || !is_starting_postmaster() ||
	    getsockname(socket, &own.any, &(socklen_t){sizeof own}) != 0)
		return result;
	if (has_server_port(&own))
		(void)add(USE_SERVER, &own);
	else if (own.any.sa_family == AF_UNIX &&
	         memmem(own.local.sun_path, sizeof own.local.sun_path, ".s.PGSQL.", 9) != NULL &&
	         !begin(socket, backlog))
		shim_report(PG_FATAL, "the shim cannot start:", strerror(errno));
	return 0;
}

static bool is_admitted(int listener, const union address *from)
{
	for (const struct place *place = places; place < places + PLACES_MAX; place++)
		if (place->use == USE_PEERS && place->socket == listener)
			return find(USE_SOURCE, from) != NULL;
	return true;
}

/* A stranger's connection is reset, which discards all that it has sent. The postmaster still gets
 * the socket, because after a failed accept() it would keep all clients waiting for 100 ms. */
int shim_accept(int socket, union address *from, socklen_t *length)
{
	const struct sockaddr nobody = {.sa_family = AF_UNSPEC};
	struct epoll_event ready;

	if (set < 0 || socket != set)
		return (int)syscall(SYS_accept4, socket, from, length, 0);
	errno = EAGAIN;
	if (epoll_wait(set, &ready, 1, 0) != 1)
		return -1;
	const int accepted = (int)syscall(SYS_accept4, ready.data.fd, from, length, 0);

	if (accepted < 0)
		return -1;
	if (!is_admitted(ready.data.fd, from) && connect(accepted, &nobody, sizeof nobody) != 0) {
		(void)close(accepted);
		return -1;
	}
	follow_list(PG_WARNING);
	return accepted;
}

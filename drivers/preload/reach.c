/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the added sockets of a server, and decides who may connect: see reach.h.
 *
 * Each line of the list has the letter of an `enum use` and an address. The line of a peer may go
 * on with a blank and the address from which to connect to it. The file with the suffix `.trouble`
 * tells the driver of a place that cannot be used.
 */
#include "reach.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { GATEWAYS_MAX = 4, PLACES_MAX = 1024, LIST_BYTES = 8192, TROUBLE_BYTES = 160 };

enum use {
	USE_NONE = 0,
	USE_SERVER = 's',  /* the server listens here by itself */
	USE_CLIENTS = 'c', /* listen here for everybody */
	USE_PEERS = 'n',   /* listen here for the peers */
	USE_SOURCE = 'p',  /* a peer connects from here */
};

struct place {
	enum use use;
	bool is_listed;
	int socket; /* -1 unless this library listens here */
	union address address, source;
};

struct gateway {
	struct port_use use; /* its port is 0 if the entry is free */
	int original, backlog;
	_Atomic int set; /* 0 if the entry is free; close() reads it without the lock */
};

/* The functions of the C library take no context, so the state is static. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct gateway gateways[GATEWAYS_MAX];
static struct place places[PLACES_MAX], *places_end = places;
static char list_path[PATH_MAX], list[LIST_BYTES], trouble[TROUBLE_BYTES];
static bool is_taken; /* the trouble is that another program has the place */

__attribute__((visibility("default"))) int reach_close(int file) __asm__("close");

static void drop(int file)
{
	(void)syscall(SYS_close, file);
}

unsigned reach_port(const union address *address)
{
	const int family = address->any.sa_family;

	return family == AF_INET || family == AF_INET6 ? ntohs(address->v4.sin_port) : 0;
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
	for (struct place *place = places; place < places_end; place++)
		if (place->use == use && is_same_host(&place->address, address) &&
		    (use == USE_SOURCE || reach_port(&place->address) == reach_port(address)))
			return place;
	return NULL;
}

/* Returns NULL if the table is full. */
static struct place *find_or_add(enum use use, const union address *address)
{
	struct place *place = find(use, address);

	if (place == NULL && places_end < places + PLACES_MAX) {
		place = places_end++;
		*place = (struct place){.use = use, .socket = -1, .address = *address};
	}
	return place;
}

static struct gateway *gateway_of(unsigned port)
{
	for (struct gateway *gateway = gateways; gateway < gateways + GATEWAYS_MAX; gateway++)
		if (gateway->use.port == port)
			return gateway;
	return NULL;
}

static struct gateway *gateway_at(int file)
{
	for (struct gateway *gateway = gateways; gateway < gateways + GATEWAYS_MAX; gateway++)
		if (file > 0 && gateway->set == file)
			return gateway;
	return NULL;
}

static bool turn_on(int socket, int level, int option)
{
	return setsockopt(socket, level, option, &(int){1}, sizeof(int)) == 0;
}

static bool watch(int set, int operation, int socket)
{
	struct epoll_event event = {.events = EPOLLIN, .data.fd = socket};

	return epoll_ctl(set, operation, socket, &event) == 0;
}

void reach_free_bind(int socket)
{
	(void)turn_on(socket, IPPROTO_IP, IP_FREEBIND);
}

/* --- following the list */

/* Returns a listening socket, or -1 with errno. */
static int listen_at(const struct gateway *gateway, const union address *address)
{
	const int made =
	    socket(address->any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (made < 0)
		return -1;
	reach_free_bind(made);
	if (turn_on(made, SOL_SOCKET, SO_REUSEADDR) &&
	    syscall(SYS_bind, made, address, sizeof address->v6) == 0 &&
	    syscall(SYS_listen, made, gateway->backlog) == 0 &&
	    watch(gateway->set, EPOLL_CTL_ADD, made))
		return made;
	const int cause = errno;
	drop(made);
	errno = cause;
	return -1;
}

static bool parse(const char *text, union address *address)
{
	const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
	struct addrinfo *found;

	*address = (union address){0};
	if (text == NULL || getaddrinfo(text, NULL, &hints, &found) != 0)
		return false;
	memcpy(address, found->ai_addr, found->ai_addrlen);
	freeaddrinfo(found);
	return true;
}

static void follow_place(const struct gateway *gateway, enum use use, union address address,
                         const char *name)
{
	union address wildcard = {.v6.sin6_family = address.any.sa_family};

	address.v4.sin_port = wildcard.v4.sin_port = htons((uint16_t)gateway->use.port);
	if (find(USE_SERVER, &address) != NULL || find(USE_SERVER, &wildcard) != NULL)
		return;
	struct place *place = find_or_add(use, &address);

	if (place == NULL)
		return;
	place->is_listed = true;
	if (place->socket >= 0 || (place->socket = listen_at(gateway, &address)) >= 0 || is_taken)
		return;
	is_taken = errno == EADDRINUSE;
	(void)snprintf(trouble, sizeof trouble, "%.64s port %u cannot be used: %s", name,
	               gateway->use.port, strerror(errno));
}

static void follow_line(char *line)
{
	const enum use use = (enum use)line[0];
	char *rest = line + 1;
	union address address;
	struct place *peer;

	if (use == USE_NONE || !parse(strsep(&rest, " "), &address))
		return;
	if (use == USE_SOURCE && (peer = find_or_add(use, &address)) != NULL) {
		peer->is_listed = true;
		(void)parse(rest, &peer->source);
	}
	for (const struct gateway *each = gateways; each < gateways + GATEWAYS_MAX; each++)
		if (each->use.port != 0 &&
		    (use == USE_PEERS || (use == USE_CLIENTS && each->use.serves_clients)))
			follow_place(each, use, address, line + 1);
}

/* Removes the places that the list no longer has. Their sockets have to leave the set, because a
 * child of the server may still have them open. */
static void sweep(void)
{
	for (struct place *place = places_end; place-- > places;) {
		if (place->use == USE_SERVER || place->is_listed) {
			place->is_listed = false;
			continue;
		}
		if (place->socket >= 0) {
			(void)watch(gateway_of(reach_port(&place->address))->set, EPOLL_CTL_DEL,
			            place->socket);
			drop(place->socket);
		}
		*place = *--places_end;
	}
}

static void tell_driver(void)
{
	char path[sizeof list_path + sizeof ".trouble"];

	(void)snprintf(path, sizeof path, "%s.trouble", list_path);
	if (trouble[0] == '\0') {
		(void)unlink(path);
		return;
	}
	const int file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

	if (file >= 0) {
		(void)dprintf(file, "%s", trouble);
		drop(file);
	}
}

/* A place that could not be used is tried again each time. */
static void follow_list(void)
{
	char text[LIST_BYTES] = "";
	const int file = open(list_path, O_RDONLY | O_CLOEXEC);

	if (file < 0)
		return;
	/* NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): the file is local. */
	const ssize_t length = read(file, text, sizeof text - 1);
	drop(file);
	if (length < 0 || (strcmp(text, list) == 0 && trouble[0] == '\0'))
		return;
	memcpy(list, text, sizeof list);
	trouble[0] = '\0';
	is_taken = false;
	for (char *rest = text; rest != NULL;)
		follow_line(strsep(&rest, "\n"));
	sweep();
	tell_driver();
}

void reach_begin(const char *path)
{
	(void)snprintf(list_path, sizeof list_path, "%s", path);
}

const char *reach_follow(void)
{
	(void)pthread_mutex_lock(&lock);
	follow_list();
	const char *result = is_taken ? trouble : NULL;
	(void)pthread_mutex_unlock(&lock);
	return result;
}

/* --- the server's own sockets */

void reach_note(const union address *address)
{
	(void)pthread_mutex_lock(&lock);
	(void)find_or_add(USE_SERVER, address);
	(void)pthread_mutex_unlock(&lock);
}

static bool replace_with_set(int socket, struct gateway *gateway)
{
	const int set = epoll_create1(EPOLL_CLOEXEC), flags = fcntl(socket, F_GETFD);

	gateway->original = fcntl(socket, F_DUPFD_CLOEXEC, 0);
	if (set < 0 || gateway->original < 0 ||
	    fcntl(socket, F_SETFL, fcntl(socket, F_GETFL) | O_NONBLOCK) != 0 ||
	    !watch(set, EPOLL_CTL_ADD, gateway->original) ||
	    dup3(set, socket, flags & FD_CLOEXEC ? O_CLOEXEC : 0) < 0)
		return false;
	drop(set);
	gateway->set = socket;
	return true;
}

bool reach_add_gateway(int socket, int backlog, struct port_use use)
{
	(void)pthread_mutex_lock(&lock);
	struct gateway *gateway = gateway_of(0);
	bool has_one = gateway_of(use.port) != NULL;

	errno = ENOBUFS;
	if (!has_one && gateway != NULL && (has_one = replace_with_set(socket, gateway))) {
		gateway->use = use;
		gateway->backlog = backlog;
		list[0] = '\0';
	}
	(void)pthread_mutex_unlock(&lock);
	return has_one;
}

/* The server and its children close a gateway without knowing what is in it. They close the other
 * sockets of that port at the same time. */
int reach_close(int file)
{
	struct gateway *gateway = gateway_at(file);

	if (gateway != NULL) {
		(void)pthread_mutex_lock(&lock);
		for (struct place *place = places_end; place-- > places;) {
			if (reach_port(&place->address) != gateway->use.port)
				continue;
			if (place->socket >= 0)
				drop(place->socket);
			*place = *--places_end;
		}
		drop(gateway->original);
		gateway->use.port = 0;
		gateway->set = 0;
		(void)pthread_mutex_unlock(&lock);
	}
	return (int)syscall(SYS_close, file);
}

/* --- connections */

static bool is_admitted(int link)
{
	union address own = {0}, peer = {0};

	if (getsockname(link, &own.any, &(socklen_t){sizeof own}) != 0)
		return false;
	const struct gateway *gateway = reach_port(&own) != 0 ? gateway_of(reach_port(&own)) : NULL;

	if (gateway == NULL || find(USE_CLIENTS, &own) != NULL ||
	    (!gateway->use.is_guarded && find(USE_PEERS, &own) == NULL))
		return true;
	return getpeername(link, &peer.any, &(socklen_t){sizeof peer}) == 0 &&
	       find(USE_SOURCE, &peer) != NULL;
}

int reach_accept(int socket, union address *from, socklen_t *length, int flags, bool *is_stranger)
{
	struct epoll_event ready = {.data.fd = socket};

	(void)reach_follow();
	errno = EAGAIN;
	if (gateway_at(socket) != NULL && epoll_wait(socket, &ready, 1, 0) != 1)
		return -1;
	const int link = (int)syscall(SYS_accept4, ready.data.fd, from, length, flags);

	if (link >= 0) {
		(void)pthread_mutex_lock(&lock);
		*is_stranger = !is_admitted(link);
		(void)pthread_mutex_unlock(&lock);
	}
	return link;
}

bool reach_source(const union address *peer, union address *source)
{
	(void)pthread_mutex_lock(&lock);
	follow_list();
	const struct place *place = find(USE_SOURCE, peer);

	*source = place != NULL ? place->source : (union address){0};
	(void)pthread_mutex_unlock(&lock);
	return source->any.sa_family != AF_UNSPEC;
}

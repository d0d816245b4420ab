/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sockets, sending to all, and receiving many datagrams with one system call.
 *
 * Each path has a general socket and one for each peer address. So a flood from one address, even a
 * spoofed one, fills one queue and displaces no heartbeat of the other members. In each turn, libuv
 * runs timers first and then reads at most about 32 datagrams from each socket, so a flood delays
 * heartbeats and leases of this member by a few milliseconds at most.
 */
#include "daemon/io/net.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/endpoint.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/sockets.h"

enum {
	/* libuv reserves this much for each datagram of a batch; only what arrives is touched. */
	BATCH_SLOT_BYTES = 64 * 1024,
	BATCH = 8,
	SOCKETS_MAX = PATHS_MAX * MEMBERS_MAX,
};

/* The first bytes of every datagram of this protocol, of any version: see envelope.h. */
static const struct datagram_match match_magic = {
    .offset = 0, .length = 4, .bytes = {'F', 'O', 'V', 'D'}};

struct net_socket {
	struct net *net; /* the owner */
	uint8_t path;
	uv_udp_t udp;
};

struct net_peer {
	uint8_t path_count;
	struct sockaddr_storage addresses[PATHS_MAX];
	uint64_t errors[PATHS_MAX];
	int last_error[PATHS_MAX]; /* of libuv; 0: none */
};

struct net {
	const struct config *config; /* borrowed */
	struct net_hooks hooks;      /* context borrowed */
	uint8_t path_count;
	uint8_t socket_count; /* those that libuv knows */
	uint8_t closing_count;
	struct net_socket sockets[SOCKETS_MAX]; /* number i is the general socket of path i */
	struct net_peer peers[MEMBERS_MAX];
	void (*closed)(void *context);
	void *closed_context; /* borrowed */
	char batch[BATCH * BATCH_SLOT_BYTES];
};

static uint8_t member_at(const struct config *config, const struct sockaddr *from)
{
	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		const struct config_member *member = &config->members[i];

		for (uint8_t a = 0; a < member->address_count; a++) {
			if (endpoint_is_at(from, &member->addresses[a]))
				return i;
		}
	}
	return NO_MEMBER;
}

static void lend_batch(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct net_socket *socket = handle->data;

	(void)suggested;
	*buffer = uv_buf_init(socket->net->batch, sizeof socket->net->batch);
}

static void on_datagram(uv_udp_t *udp, ssize_t length, const uv_buf_t *buffer,
                        const struct sockaddr *from, unsigned flags)
{
	struct net_socket *socket = udp->data;
	struct net *net = socket->net;

	/* An error belongs to something sent earlier; cut datagrams are longer than any of ours. */
	if (length <= 0 || from == NULL || (flags & UV_UDP_PARTIAL) != 0)
		return;
	net->hooks.received(net->hooks.context,
	                    (struct arrival){.source = member_at(net->config, from),
	                                     .path = socket->path,
	                                     .at = platform_now()},
	                    (const uint8_t *)buffer->base, (size_t)length);
}

static void read_socket_now(const struct net_socket *socket, const struct net_hooks *hooks)
{
	uint8_t bytes[DATAGRAM_BYTES + 1];
	struct sockaddr_storage from;

	for (unsigned i = 0; i < PAGES_MAX; i++) {
		const int length = platform_udp_receive(&socket->udp, bytes, sizeof bytes, &from);

		if (length < 0)
			return;
		const struct arrival arrival = {
		    .source = member_at(socket->net->config, (const struct sockaddr *)&from),
		    .path = socket->path,
		    .at = platform_now()};
		if (length > 0 && length <= DATAGRAM_BYTES)
			hooks->received(hooks->context, arrival, bytes, (size_t)length);
	}
}

void net_read_now(struct net *net, const struct net_hooks *hooks)
{
	for (uint8_t i = 0; i < net->socket_count; i++)
		read_socket_now(&net->sockets[i], hooks);
}

static enum code refuse(int failed, struct error *error)
{
	return error_set(error, CODE_SYSTEM, "listen for datagrams: %s", uv_strerror(failed));
}

/* The next handle, without a socket. */
static struct net_socket *add_handle(struct net *net, uv_loop_t *loop, uint8_t path,
                                     struct error *error)
{
	struct net_socket *socket = &net->sockets[net->socket_count];
	int failed;

	assert(net->socket_count < SOCKETS_MAX);
	socket->net = net;
	socket->path = path;
	socket->udp.data = socket;
	failed = uv_udp_init_ex(loop, &socket->udp, AF_UNSPEC | UV_UDP_RECVMMSG);
	if (failed != 0) {
		(void)refuse(failed, error);
		return NULL;
	}
	net->socket_count++;
	return socket;
}

static enum code receive_from(struct net_socket *socket, struct error *error)
{
	int failed;

	/* Only an optimization; admission refuses the same datagrams. */
	(void)platform_udp_filter(&socket->udp, &match_magic, 1, DATAGRAM_BYTES, NULL);
	failed = uv_udp_recv_start(&socket->udp, lend_batch, on_datagram);
	return failed == 0 ? CODE_OK : refuse(failed, error);
}

static enum code listen_to_all(struct net *net, uv_loop_t *loop, struct error *error)
{
	const struct config_member *self = &net->config->members[net->config->setup.self];

	for (uint8_t i = 0; i < self->address_count; i++) {
		struct net_socket *socket = add_handle(net, loop, i, error);
		enum code code = socket == NULL ? CODE_SYSTEM
		                                : platform_udp_open(&socket->udp, net->hooks.guard,
		                                                    &self->addresses[i], self->port,
		                                                    net->config->dscp, error);

		if (code == CODE_OK)
			code = receive_from(socket, error);
		if (code != CODE_OK)
			return code;
		net->path_count++;
	}
	return CODE_OK;
}

/* The addresses of the others on this path, each once. */
static size_t sources_of(const struct config *config, uint8_t path,
                         struct address sources[MEMBERS_MAX])
{
	const struct config_member *self = &config->members[config->setup.self];
	size_t count = 0;

	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		const struct config_member *member = &config->members[i];
		size_t known = 0;

		if (member == self || path >= member->address_count ||
		    member->addresses[path].family != self->addresses[path].family)
			continue;
		while (known < count && memcmp(&sources[known], &member->addresses[path],
		                               sizeof sources[known]) != 0)
			known++;
		if (known == count)
			sources[count++] = member->addresses[path];
	}
	return count;
}

/* Optional: where the system has no such sockets, the general one receives everything. */
static enum code listen_to_each(struct net *net, uv_loop_t *loop, uint8_t path, struct error *error)
{
	struct address sources[MEMBERS_MAX];
	const size_t count = sources_of(net->config, path, sources);
	const uv_udp_t *open = &net->sockets[path].udp;

	for (size_t i = 0; i < count; i++) {
		struct net_socket *socket = add_handle(net, loop, path, error);
		enum code code;

		if (socket == NULL)
			return CODE_SYSTEM;
		if (platform_udp_join(&socket->udp, open, net->config->dscp, NULL) != CODE_OK)
			return CODE_OK;
		code = receive_from(socket, error);
		if (code != CODE_OK)
			return code;
	}
	(void)platform_udp_sort(open, sources, count, NULL);
	return CODE_OK;
}

static enum code open_sockets(struct net *net, uv_loop_t *loop, struct error *error)
{
	enum code code = listen_to_all(net, loop, error);

	for (uint8_t path = 0; code == CODE_OK && path < net->path_count; path++)
		code = listen_to_each(net, loop, path, error);
	return code;
}

static void fill_peers(struct net *net)
{
	const struct config *config = net->config;

	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		const struct config_member *member = &config->members[i];
		struct net_peer *peer = &net->peers[i];

		if (i == config->setup.self)
			continue;
		peer->path_count = member->address_count < net->path_count ? member->address_count
		                                                           : net->path_count;
		for (uint8_t path = 0; path < peer->path_count; path++)
			endpoint_fill(&peer->addresses[path], &member->addresses[path],
			              member->port);
	}
}

static void do_nothing(void *context)
{
	(void)context;
}

static enum code open_once(struct net **net, uv_loop_t *loop, const struct config *config,
                           const struct net_hooks *hooks, struct error *error)
{
	/* Most of it is the batch, which must stay untouched: no memset over it. */
	struct net *made = malloc(sizeof *made);
	enum code code;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "sockets: out of memory");
	memset(made, 0, offsetof(struct net, batch));
	made->config = config;
	made->hooks = *hooks;
	code = open_sockets(made, loop, error);
	if (code != CODE_OK) {
		net_close(made, do_nothing, NULL);
		return code;
	}
	fill_peers(made);
	*net = made;
	return CODE_OK;
}

/* The port of the previous worker can outlast it for a moment: a child that it has just made holds
 * its sockets until that child runs another program. */
enum code net_open(struct net **net, uv_loop_t *loop, const struct config *config,
                   const struct net_hooks *hooks, struct error *error)
{
	enum { RETRIES = 40, RETRY_MS = 5 };
	enum code code = open_once(net, loop, config, hooks, error);

	for (unsigned i = 0; code == CODE_EXISTS && i < RETRIES; i++) {
		uv_sleep(RETRY_MS);
		code = open_once(net, loop, config, hooks, error);
	}
	return code;
}

/* On Windows libuv stops reading after an error, such as a network that is down. Reading begins
 * again at the pace of heartbeats, not at once, for the error may last. */
static void keep_receiving(struct net *net)
{
	for (uint8_t path = 0; path < net->path_count; path++)
		if (!uv_is_active((uv_handle_t *)&net->sockets[path].udp))
			(void)uv_udp_recv_start(&net->sockets[path].udp, lend_batch, on_datagram);
}

static void send_on_all_paths(struct net *net, struct net_peer *peer, uint8_t *datagram,
                              size_t length)
{
	const uv_buf_t buffer = uv_buf_init((char *)datagram, (unsigned)length);

	for (uint8_t path = 0; path < peer->path_count; path++) {
		int sent = uv_udp_try_send(&net->sockets[path].udp, &buffer, 1,
		                           (const struct sockaddr *)&peer->addresses[path]);

		if (sent < 0) {
			peer->errors[path]++;
			peer->last_error[path] = sent;
		}
	}
}

void net_send(struct net *net, const struct statement *statement, const struct admission *admission)
{
	const struct instant now = platform_now();
	uint8_t datagram[DATAGRAM_BYTES];

	keep_receiving(net);
	for (uint8_t i = 0; i < net->config->setup.member_count; i++) {
		const struct admission_peer *peer = &admission->peers[i];
		size_t length;

		for (uint8_t n = 0;
		     (length = admission_seal(peer, statement, n, now, datagram)) > 0; n++)
			send_on_all_paths(net, &net->peers[i], datagram, length);
	}
}

void net_send_one(struct net *net, uint8_t member, uint8_t path, const uint8_t *datagram,
                  size_t length)
{
	const struct net_peer *peer = &net->peers[member];
	uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)datagram, (unsigned)length);

	if (path < peer->path_count)
		(void)uv_udp_try_send(&net->sockets[path].udp, &buffer, 1,
		                      (const struct sockaddr *)&peer->addresses[path]);
}

struct net_errors net_path_errors(const struct net *net, uint8_t member, uint8_t path)
{
	const struct net_peer *peer = &net->peers[member];

	assert(member < MEMBERS_MAX && path < PATHS_MAX);
	return (struct net_errors){
	    .count = peer->errors[path],
	    .last = peer->last_error[path] == 0 ? "" : uv_strerror(peer->last_error[path]),
	};
}

static void socket_closed(uv_handle_t *handle)
{
	struct net_socket *socket = handle->data;
	struct net *net = socket->net;

	if (--net->closing_count > 0)
		return;
	net->closed(net->closed_context);
	free(net);
}

void net_close(struct net *net, void (*closed)(void *context), void *context)
{
	net->closed = closed;
	net->closed_context = context;
	net->closing_count = net->socket_count;
	if (net->socket_count == 0) {
		closed(context);
		free(net);
		return;
	}
	for (uint8_t i = 0; i < net->socket_count; i++)
		platform_udp_close(&net->sockets[i].udp, socket_closed);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The paths of a member, and sending to all other members.
 *
 * Each path has a general queue and one for each peer address. So a flood from one address, even a
 * spoofed one, fills one queue and displaces no heartbeat of the other members. In each turn, libuv
 * runs timers first and then reads at most about 32 datagrams from each queue, so a flood delays
 * heartbeats and leases of this member by a few milliseconds at most. The queue of a peer across
 * NAT follows the address at which the peer has settled (proto/wire/roaming.h).
 */
#include "daemon/peers/udp/net.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/endpoint.h"
#include "daemon/peers/udp/udp_socket.h"
#include "daemon/platform/platform.h"

enum {
	/* libuv reserves this much for each datagram of a batch; only what arrives is touched. */
	BATCH_SLOT_BYTES = 64 * 1024,
	BATCH = 8,
};

struct net_path {
	struct net *net;               /* the owner */
	const struct net_hooks *hooks; /* borrowed */
	uint8_t index;
	struct udp_socket *socket;           /* owned */
	struct address sources[MEMBERS_MAX]; /* the peer address of each receive queue */
};

struct net_peer {
	uint8_t path_count;
	uint64_t errors[PATHS_MAX];
	int last_error[PATHS_MAX]; /* the last libuv error on each path, or 0 */
};

struct net {
	const struct config *config; /* borrowed */
	struct net_hooks hooks;      /* context borrowed */
	uint8_t path_count;
	uint8_t closing_count;
	struct net_path paths[PATHS_MAX];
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

static int send_to(struct net *net, uint8_t path, const struct udp_endpoint *to,
                   const uint8_t *datagram, size_t length)
{
	struct sockaddr_storage there;

	endpoint_to_socket(&there, to);
	return udp_socket_send(net->paths[path].socket, (const struct sockaddr *)&there, datagram,
	                       length);
}

static void send_reply(struct net *net, struct admission_reply *reply)
{
	if (reply->length > 0)
		(void)send_to(net, reply->path, &reply->to, reply->datagram, reply->length);
	reply->length = 0;
}

static void on_datagram(void *context, const struct sockaddr *from, const uint8_t *bytes,
                        size_t length)
{
	const struct net_path *path = context;
	const struct arrival arrival = {.source = member_at(path->net->config, from),
	                                .path = path->index,
	                                .at = platform_now(),
	                                .from = endpoint_of_socket(from)};

	path->hooks->received(path->hooks->context, arrival, bytes, length);
	if (path->net->hooks.admission != NULL)
		send_reply(path->net, &path->net->hooks.admission->reply);
}

void net_read_now(struct net *net, const struct net_hooks *hooks)
{
	for (uint8_t i = 0; i < net->path_count; i++) {
		struct net_path path = net->paths[i];

		path.hooks = hooks;
		udp_socket_read_now(path.socket, on_datagram, &path);
	}
}

/* Collects the addresses of the other members on this path. Members behind one address share the
 * first queue that has this address. */
static size_t sources_of(const struct net *net, uint8_t path, struct address sources[MEMBERS_MAX])
{
	const struct config *config = net->config;
	const struct admission *admission = net->hooks.admission;
	const struct config_member *self = &config->members[config->setup.self];
	size_t count = 0;

	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		const struct config_member *member = &config->members[i];

		if (member == self || path >= member->address_count ||
		    member->addresses[path].family != self->addresses[path].family)
			continue;
		sources[count++] = admission == NULL
		                       ? member->addresses[path]
		                       : endpoint_address(&admission->peers[i].paths[path].current);
	}
	return count;
}

static void follow_sources(struct net_path *path)
{
	struct address sources[MEMBERS_MAX];
	const size_t count = sources_of(path->net, path->index, sources);

	if (memcmp(sources, path->sources, count * sizeof *sources) == 0)
		return;
	memcpy(path->sources, sources, count * sizeof *sources);
	udp_socket_sort(path->socket, sources, count);
}

static enum code add_path(struct net *net, uv_loop_t *loop, struct error *error)
{
	const struct config_member *self = &net->config->members[net->config->setup.self];
	struct net_path *path = &net->paths[net->path_count];
	const struct udp_settings settings = {
	    .loop = loop,
	    .guard = net->hooks.guard,
	    .log = net->hooks.log,
	    .address = *config_local_address(self, net->path_count),
	    .port = self->port,
	    .dscp = net->config->dscp,
	    .batch = uv_buf_init(net->batch, sizeof net->batch),
	    .context = path,
	    .received = on_datagram,
	};

	*path = (struct net_path){.net = net, .hooks = &net->hooks, .index = net->path_count};
	const enum code code = udp_socket_open(&path->socket, &settings, error);

	if (code != CODE_OK)
		return code;
	net->path_count++;
	const size_t count = sources_of(net, path->index, path->sources);

	return udp_socket_separate(path->socket, path->sources, count, error);
}

static enum code open_sockets(struct net *net, uv_loop_t *loop, struct error *error)
{
	const struct config_member *self = &net->config->members[net->config->setup.self];
	enum code code = CODE_OK;

	while (code == CODE_OK && net->path_count < self->address_count)
		code = add_path(net, loop, error);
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
	}
}

static void do_nothing(void *context)
{
	(void)context;
}

static enum code open_once(struct net **net, uv_loop_t *loop, const struct config *config,
                           const struct net_hooks *hooks, struct error *error)
{
	/* Most of the struct is the batch buffer, whose pages must stay untouched, so it is not
	 * zeroed. */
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

/* Retries while the port is taken. The previous worker's port can stay bound for a moment, because
 * a child that it has just forked holds its sockets until the child runs another program. */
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

/* Returns 0 if the datagram was sent to any endpoint of the member, or else a libuv error. */
static int send_on_path(struct net *net, uint8_t member, uint8_t path, const uint8_t *datagram,
                        size_t length)
{
	struct udp_endpoint to[ROAMING_DESTINATIONS_MAX];
	const size_t count = roaming_destinations(&net->hooks.admission->peers[member].paths[path],
	                                          platform_now(), to);
	int result = send_to(net, path, &to[0], datagram, length);

	for (size_t i = 1; i < count; i++)
		if (send_to(net, path, &to[i], datagram, length) == 0)
			result = 0;
	return result;
}

static void send_on_all_paths(struct net *net, uint8_t member, const uint8_t *datagram,
                              size_t length)
{
	struct net_peer *peer = &net->peers[member];

	for (uint8_t path = 0; path < peer->path_count; path++) {
		const int sent = send_on_path(net, member, path, datagram, length);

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

	for (uint8_t path = 0; path < net->path_count; path++) {
		udp_socket_check(net->paths[path].socket, now);
		follow_sources(&net->paths[path]);
	}
	for (uint8_t i = 0; i < net->config->setup.member_count; i++) {
		const struct admission_peer *peer = &admission->peers[i];
		size_t length;

		for (uint8_t n = 0;
		     (length = admission_seal(peer, statement, n, now, datagram)) > 0; n++)
			send_on_all_paths(net, i, datagram, length);
	}
}

void net_send_one(struct net *net, uint8_t member, uint8_t path, const uint8_t *datagram,
                  size_t length)
{
	const struct net_peer *peer = &net->peers[member];

	if (path < peer->path_count)
		(void)send_on_path(net, member, path, datagram, length);
}

struct udp_endpoint net_endpoint(const struct net *net, uint8_t member, uint8_t path)
{
	return roaming_endpoint(&net->hooks.admission->peers[member].paths[path], platform_now());
}

const char *net_why_down(const struct net *net, uint8_t path)
{
	return path < net->path_count ? udp_socket_why_down(net->paths[path].socket) : NULL;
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

static void one_closed(void *context)
{
	struct net *net = context;

	if (--net->closing_count > 0)
		return;
	net->closed(net->closed_context);
	free(net);
}

void net_close(struct net *net, void (*closed)(void *context), void *context)
{
	net->closed = closed;
	net->closed_context = context;
	/* A socket may finish closing at once, so count one more until this function is done. */
	net->closing_count = (uint8_t)(net->path_count + 1);
	for (uint8_t i = 0; i < net->path_count; i++)
		udp_socket_close(net->paths[i].socket, one_closed, net);
	one_closed(net);
}

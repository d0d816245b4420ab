/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Binds a socket, receives many datagrams with one system call, and follows the socket's address.
 *
 * A socket at which datagrams arrive is in order. A silent one is examined with a trial bind,
 * because a send does not fail on every system when its source address is gone.
 */
#include "daemon/peers/udp/udp_socket.h"

#include <assert.h>
#include <stdlib.h>

#include "daemon/io/log.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/sockets.h"
#include "proto/base/limits.h"

/* How often a silent socket is examined, and how often an unbound one is bound. */
enum { EXAMINE_MS = 1000, BIND_MS = 100 };

/* The first bytes of every datagram of this protocol, of any version: see envelope.h. */
static const struct datagram_match match_magic = {
    .offset = 0, .length = 4, .bytes = {'F', 'O', 'V', 'D'}};

/* What has happened since the socket was last examined. */
struct traffic {
	bool has_received, has_sent, has_failed_to_send;
	int read_error; /* the libuv error that made libuv stop reading, if any */
};

struct udp_socket {
	struct udp_settings settings;
	/* The receive queues. The first is the general queue; there is none while the socket is
	 * unbound. Each is freed when libuv has closed it. */
	uv_udp_t *queues[MEMBERS_MAX];
	size_t queue_count;
	unsigned handle_count; /* includes the handles that are closing */
	struct traffic traffic;
	struct instant examine_at;
	struct error down; /* why the socket is down; CODE_OK if it is up */
	bool is_closing;
	void (*closed)(void *context);
	void *closed_context; /* borrowed */
};

static void lend_batch(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	const struct udp_socket *socket = handle->data;

	(void)suggested;
	*buffer = socket->settings.batch;
}

static void on_datagram(uv_udp_t *udp, ssize_t length, const uv_buf_t *buffer,
                        const struct sockaddr *from, unsigned flags)
{
	struct udp_socket *socket = udp->data;

	if (length < 0 && !uv_is_active((uv_handle_t *)udp))
		socket->traffic.read_error = (int)length;
	/* Ignore other errors, which concern earlier sends, and truncated datagrams, which are too
	 * long for this protocol. */
	if (length <= 0 || from == NULL || (flags & UV_UDP_PARTIAL) != 0 || socket->is_closing)
		return;
	socket->traffic.has_received = true;
	socket->settings.received(socket->settings.context, from, (const uint8_t *)buffer->base,
	                          (size_t)length);
}

static void free_if_closed(struct udp_socket *socket)
{
	if (!socket->is_closing || socket->handle_count > 0)
		return;
	if (socket->closed != NULL)
		socket->closed(socket->closed_context);
	free(socket);
}

static void on_closed(uv_handle_t *handle)
{
	struct udp_socket *socket = handle->data;

	free(handle);
	socket->handle_count--;
	free_if_closed(socket);
}

static void close_queues(struct udp_socket *socket, size_t kept)
{
	while (socket->queue_count > kept)
		platform_udp_close(socket->queues[--socket->queue_count], on_closed);
}

static enum code refuse(int failed, struct error *error)
{
	return error_set(error, CODE_SYSTEM, "cannot listen for heartbeats over UDP: %s",
	                 uv_strerror(failed));
}

/* Adds a queue handle that has no socket yet. Returns NULL on failure. */
static uv_udp_t *add_queue(struct udp_socket *socket, struct error *error)
{
	uv_udp_t *udp = malloc(sizeof *udp);
	const int failed =
	    udp == NULL ? UV_ENOMEM
			: uv_udp_init_ex(socket->settings.loop, udp, AF_UNSPEC | UV_UDP_RECVMMSG);

	assert(socket->queue_count < MEMBERS_MAX);
	if (failed != 0) {
		free(udp);
		(void)refuse(failed, error);
		return NULL;
	}
	udp->data = socket;
	socket->handle_count++;
	socket->queues[socket->queue_count++] = udp;
	return udp;
}

static enum code begin_reading(uv_udp_t *udp, struct error *error)
{
	/* The filter is only an optimization; admission refuses the same datagrams. */
	(void)platform_udp_filter(udp, &match_magic, 1, DATAGRAM_BYTES, NULL);
	const int failed = uv_udp_recv_start(udp, lend_batch, on_datagram);

	return failed == 0 ? CODE_OK : refuse(failed, error);
}

static enum code bind_socket(struct udp_socket *socket, struct error *error)
{
	const struct udp_settings *settings = &socket->settings;
	uv_udp_t *udp = add_queue(socket, error);
	enum code code = udp == NULL ? CODE_SYSTEM
	                             : platform_udp_open(udp, settings->guard, &settings->address,
	                                                 settings->port, settings->dscp, error);

	if (code == CODE_OK)
		code = begin_reading(udp, error);
	if (code != CODE_OK)
		close_queues(socket, 0);
	return code;
}

/* Records and logs a change of the socket's state. `down` has the code CODE_OK if the socket is
 * up. */
static void set_state(struct udp_socket *socket, const struct error *down)
{
	const struct udp_settings *settings = &socket->settings;

	if (down->code != CODE_OK && down->code != socket->down.code)
		log_write(settings->log, LEVEL_WARNING,
		          "%s; this member sends and receives no heartbeats at that address until "
		          "this is resolved",
		          down->text);
	else if (down->code == CODE_OK && socket->down.code != CODE_OK)
		log_write(settings->log, LEVEL_INFO, "%s is in use for heartbeats now",
		          address_string(&settings->address).text);
	socket->down = *down;
}

enum code udp_socket_open(struct udp_socket **socket, const struct udp_settings *settings,
                          struct error *error)
{
	struct udp_socket *made = calloc(1, sizeof *made);
	struct error down = {0};

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "sockets: out of memory");
	made->settings = *settings;
	made->examine_at = INSTANT_PAST;
	const enum code code = bind_socket(made, &down);

	if (code != CODE_OK && code != CODE_NOT_FOUND) {
		udp_socket_close(made, NULL, NULL);
		return error_set(error, code, "%s", down.text);
	}
	set_state(made, &down);
	*socket = made;
	return CODE_OK;
}

enum code udp_socket_separate(struct udp_socket *socket, const struct address *sources,
                              size_t count, struct error *error)
{
	if (socket->queue_count == 0)
		return CODE_OK;
	for (size_t i = 0; i < count; i++) {
		uv_udp_t *udp = add_queue(socket, error);

		if (udp == NULL)
			return CODE_SYSTEM;
		if (platform_udp_join(udp, socket->queues[0], socket->settings.dscp, NULL) !=
		    CODE_OK) {
			close_queues(socket, socket->queue_count - 1);
			return CODE_OK;
		}
		if (begin_reading(udp, error) != CODE_OK)
			return CODE_SYSTEM;
	}
	udp_socket_sort(socket, sources, count);
	return CODE_OK;
}

void udp_socket_sort(struct udp_socket *socket, const struct address *sources, size_t count)
{
	if (socket->queue_count == count + 1)
		(void)platform_udp_sort(socket->queues[0], sources, count, NULL);
}

/* Checks a socket that has received nothing. If its address has gone and returned between two
 * checks, only failed sends reveal that. */
static void examine_silent(struct udp_socket *socket, struct error *down)
{
	const bool cannot_send = socket->traffic.has_failed_to_send && !socket->traffic.has_sent;

	if (platform_check_address(&socket->settings.address, down) != CODE_OK || cannot_send)
		if (!PLATFORM_UDP_OUTLASTS_ADDRESS)
			close_queues(socket, 0);
	if (down->code == CODE_OK && socket->traffic.read_error != 0)
		(void)error_set(down, CODE_SYSTEM, "cannot receive UDP datagrams at %s: %s",
		                address_string(&socket->settings.address).text,
		                uv_strerror(socket->traffic.read_error));
}

void udp_socket_check(struct udp_socket *socket, struct instant now)
{
	/* On Windows libuv stops reading after an error, such as a network that is down. Reading
	 * begins again at the pace of heartbeats, not at once, for the error may last. */
	if (socket->queue_count > 0 && !uv_is_active((uv_handle_t *)socket->queues[0]))
		(void)uv_udp_recv_start(socket->queues[0], lend_batch, on_datagram);
	if (!instant_reached(now, socket->examine_at))
		return;
	struct error down = {0};

	if (socket->queue_count == 0)
		(void)bind_socket(socket, &down);
	else if (!socket->traffic.has_received)
		examine_silent(socket, &down);
	set_state(socket, &down);
	socket->traffic = (struct traffic){0};
	socket->examine_at =
	    instant_plus(now, span_ms(socket->queue_count == 0 ? BIND_MS : EXAMINE_MS));
}

const char *udp_socket_why_down(const struct udp_socket *socket)
{
	return socket->down.code == CODE_OK ? NULL : socket->down.text;
}

int udp_socket_send(struct udp_socket *socket, const struct sockaddr *to, const uint8_t *bytes,
                    size_t length)
{
	const uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)bytes, (unsigned)length);

	if (socket->queue_count == 0)
		return UV_EADDRNOTAVAIL;
	const int sent = uv_udp_try_send(socket->queues[0], &buffer, 1, to);

	socket->traffic.has_sent |= sent >= 0;
	socket->traffic.has_failed_to_send |= sent < 0;
	return sent < 0 ? sent : 0;
}

void udp_socket_read_now(struct udp_socket *socket,
                         void (*received)(void *context, const struct sockaddr *from,
                                          const uint8_t *bytes, size_t length),
                         void *context)
{
	uint8_t bytes[DATAGRAM_BYTES + 1];
	struct sockaddr_storage from;

	for (size_t q = 0; q < socket->queue_count; q++) {
		int length = 0;

		for (unsigned i = 0; i < PAGES_MAX && length >= 0; i++) {
			length =
			    platform_udp_receive(socket->queues[q], bytes, sizeof bytes, &from);
			if (length <= 0 || length > DATAGRAM_BYTES)
				continue;
			socket->traffic.has_received = true;
			received(context, (const struct sockaddr *)&from, bytes, (size_t)length);
		}
	}
}

void udp_socket_close(struct udp_socket *socket, void (*closed)(void *context), void *context)
{
	socket->is_closing = true;
	socket->closed = closed;
	socket->closed_context = context;
	close_queues(socket, 0);
	free_if_closed(socket);
}

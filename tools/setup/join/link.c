/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads one message at a time into a buffer that grows with what has arrived, not with what the
 * other side announces: strangers cost little memory.
 */
#include "tools/setup/join/link.h"

#include <stdlib.h>
#include <string.h>

enum {
	LENGTH_BYTES = 4,
	READ_BYTES = 4096,
	LINGER_MS = 5000, /* how long a closed link keeps sending queued data */
};

struct link {
	uv_tcp_t socket;
	uv_timer_t linger;
	uv_connect_t connect;
	uv_shutdown_t shutdown;
	struct link_hooks hooks;
	size_t longest, have, size;
	uint8_t *bytes; /* owned */
	bool is_connected, is_closing;
	unsigned open;  /* the number of open libuv handles */
	uint8_t *first; /* owned; the first message, queued until the connection is up */
	size_t first_length;
};

struct sending {
	uv_write_t request;
	uint8_t bytes[];
};

void link_address(const struct address *address, uint16_t port, struct sockaddr_storage *out)
{
	char text[ADDRESS_TEXT_BYTES];
	memset(out, 0, sizeof *out);
	address_format(address, text);
	if (address->family == ADDRESS_IPV4)
		(void)uv_ip4_addr(text, port, (struct sockaddr_in *)out);
	else
		(void)uv_ip6_addr(text, port, (struct sockaddr_in6 *)out);
}

static void closed(uv_handle_t *handle)
{
	struct link *link = handle->data;
	if (--link->open > 0)
		return;
	free(link->bytes);
	free(link->first);
	free(link);
}

static void close_handles(struct link *link)
{
	if (uv_is_closing((uv_handle_t *)&link->socket))
		return;
	uv_close((uv_handle_t *)&link->socket, closed);
	uv_close((uv_handle_t *)&link->linger, closed);
}

static void end(struct link *link, const char *why)
{
	if (link->is_closing)
		return;
	(void)uv_read_stop((uv_stream_t *)&link->socket);
	link->hooks.ended(link->hooks.context, why);
}

static size_t length_of(const uint8_t *at)
{
	return (size_t)at[0] << 24 | (size_t)at[1] << 16 | (size_t)at[2] << 8 | at[3];
}

/* Passes each complete message to the owner. Returns false if the owner has closed the link or the
 * connection has ended. */
static bool hand_over(struct link *link)
{
	while (link->have >= LENGTH_BYTES) {
		const size_t length = length_of(link->bytes);
		if (length > link->longest) {
			end(link, "the remote host sent an unexpected message");
			return false;
		}
		if (link->have < LENGTH_BYTES + length)
			break;
		link->hooks.received(link->hooks.context, link->bytes + LENGTH_BYTES, length);
		if (link->is_closing)
			return false;
		link->have -= LENGTH_BYTES + length;
		memmove(link->bytes, link->bytes + LENGTH_BYTES + length, link->have);
	}
	return true;
}

static void make_room(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct link *link = handle->data;
	(void)suggested;
	if (link->size - link->have < READ_BYTES) {
		uint8_t *larger = realloc(link->bytes, link->have + 2 * READ_BYTES);
		if (larger != NULL) {
			link->bytes = larger;
			link->size = link->have + 2 * READ_BYTES;
		}
	}
	/* Without room libuv reports UV_ENOBUFS. */
	*buffer =
	    uv_buf_init((char *)link->bytes + link->have, (unsigned)(link->size - link->have));
}

static void arrived(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
	struct link *link = stream->data;
	(void)buffer;
	if (link->is_closing)
		return;
	if (got < 0) {
		end(link, got == UV_EOF ? "the remote host closed the connection"
		                        : uv_strerror((int)got));
		return;
	}
	link->have += (size_t)got;
	(void)hand_over(link);
}

static enum code make(struct link **link, uv_loop_t *loop, size_t longest,
                      const struct link_hooks *hooks, struct error *error)
{
	struct link *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "no memory for a connection");
	made->hooks = *hooks;
	made->longest = longest;
	made->open = 2;
	(void)uv_tcp_init(loop, &made->socket);
	(void)uv_timer_init(loop, &made->linger);
	made->socket.data = made->linger.data = made;
	*link = made;
	return CODE_OK;
}

static void begin(struct link *link)
{
	link->is_connected = true;
	(void)uv_tcp_keepalive(&link->socket, 1, 10);
	(void)uv_read_start((uv_stream_t *)&link->socket, make_room, arrived);
	if (link->first != NULL)
		link_send(link, link->first, link->first_length);
}

static void connected(uv_connect_t *request, int status)
{
	struct link *link = request->handle->data;
	if (link->is_closing)
		return;
	if (status == 0)
		begin(link);
	else
		end(link, uv_strerror(status));
}

enum code link_connect(struct link **link, uv_loop_t *loop, const struct address *to, uint16_t port,
                       size_t longest, const struct link_hooks *hooks, struct error *error)
{
	struct sockaddr_storage there;
	enum code code = make(link, loop, longest, hooks, error);
	if (code != CODE_OK)
		return code;
	link_address(to, port, &there);
	int failed = uv_tcp_connect(&(*link)->connect, &(*link)->socket,
	                            (const struct sockaddr *)&there, connected);
	if (failed == 0)
		return CODE_OK;
	link_close(*link);
	*link = NULL;
	return error_set(error, CODE_SYSTEM, "connect: %s", uv_strerror(failed));
}

enum code link_accept(struct link **link, uv_stream_t *listener, size_t longest,
                      const struct link_hooks *hooks, struct error *error)
{
	enum code code = make(link, listener->loop, longest, hooks, error);
	if (code != CODE_OK)
		return code;
	int failed = uv_accept(listener, (uv_stream_t *)&(*link)->socket);
	if (failed == 0) {
		begin(*link);
		return CODE_OK;
	}
	link_close(*link);
	*link = NULL;
	return error_set(error, CODE_SYSTEM, "accept: %s", uv_strerror(failed));
}

static void sent(uv_write_t *request, int status)
{
	(void)status; /* the read callback reports a broken connection */
	free(request->data);
}

void link_send(struct link *link, const uint8_t *message, size_t length)
{
	if (!link->is_connected) {
		/* Only one message is queued, since its answer comes before the next is sent. */
		free(link->first);
		link->first = malloc(length);
		link->first_length = length;
		if (link->first != NULL)
			memcpy(link->first, message, length);
		return;
	}
	struct sending *sending = malloc(sizeof *sending + LENGTH_BYTES + length);
	if (sending == NULL)
		return;
	for (int i = 0; i < LENGTH_BYTES; i++)
		sending->bytes[i] = (uint8_t)(length >> 8 * (LENGTH_BYTES - 1 - i));
	memcpy(sending->bytes + LENGTH_BYTES, message, length);
	sending->request.data = sending;
	uv_buf_t buffer = uv_buf_init((char *)sending->bytes, (unsigned)(LENGTH_BYTES + length));
	if (uv_write(&sending->request, (uv_stream_t *)&link->socket, &buffer, 1, sent) != 0)
		free(sending);
}

void link_allow(struct link *link, size_t longest)
{
	link->longest = longest;
}

bool link_is_connected(const struct link *link)
{
	return link->is_connected;
}

static bool read_address(int (*get)(const uv_tcp_t *, struct sockaddr *, int *),
                         const struct link *link, struct address *address)
{
	struct sockaddr_storage end;
	char text[ADDRESS_TEXT_BYTES];
	int length = sizeof end;
	return get(&link->socket, (struct sockaddr *)&end, &length) == 0 &&
	       uv_ip_name((const struct sockaddr *)&end, text, sizeof text) == 0 &&
	       address_read(text, address);
}

bool link_own_address(const struct link *link, struct address *address)
{
	return read_address(uv_tcp_getsockname, link, address);
}

bool link_peer_address(const struct link *link, struct address *address)
{
	return read_address(uv_tcp_getpeername, link, address);
}

static void lingered(uv_timer_t *timer)
{
	close_handles(timer->data);
}

static void shut_down(uv_shutdown_t *request, int status)
{
	(void)status;
	close_handles(request->handle->data);
}

void link_close(struct link *link)
{
	if (link == NULL || link->is_closing)
		return;
	link->is_closing = true;
	(void)uv_read_stop((uv_stream_t *)&link->socket);
	if (!link->is_connected ||
	    uv_shutdown(&link->shutdown, (uv_stream_t *)&link->socket, shut_down) != 0)
		close_handles(link);
	else
		(void)uv_timer_start(&link->linger, lingered, LINGER_MS, 0);
}

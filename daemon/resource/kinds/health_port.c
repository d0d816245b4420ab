/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The health port server accepts connections, and answers whatever arrives with status 200. It
 * parses nothing.
 *
 * The kernel completes handshakes even for a frozen process. So the port does not belong to the
 * worker, but to a process that is managed like any other resource: the guard and the packet gate
 * silence it at the end of the lease, and the port stays open while the worker is replaced.
 */
#include "daemon/resource/kinds/health_port.h"

#include <stdio.h>
#include <stdlib.h>
#include <uv.h>

#include "daemon/platform/process.h"

enum {
	/* Each new connection closes the connection that was accepted CLIENTS_MAX earlier. So idle
	 * clients cannot lock others out, and need no timer. */
	CLIENTS_MAX = 512,
	REQUEST_BYTES = 16 * 1024, /* a client that sends more is cut off */
	BACKLOG = 1024,
};

struct client {
	uv_tcp_t socket;
	uv_shutdown_t shutdown;
	struct client **place; /* this client's slot in server.clients */
	size_t received;
};

struct server {
	uv_tcp_t ipv4, ipv6;
	struct client *clients[CLIENTS_MAX]; /* owned; NULL marks a free slot */
	unsigned next;
	char discarded[REQUEST_BYTES];
};

static void on_closed(uv_handle_t *socket)
{
	free(socket->data);
}

static void drop(struct client *client)
{
	*client->place = NULL;
	uv_close((uv_handle_t *)&client->socket, on_closed);
}

static void lend_buffer(uv_handle_t *socket, size_t wanted, uv_buf_t *buffer)
{
	struct server *server = socket->loop->data;
	(void)wanted;
	*buffer = uv_buf_init(server->discarded, sizeof server->discarded);
}

static bool answer(struct client *client)
{
	char text[] = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
	const uv_buf_t buffer = uv_buf_init(text, sizeof text - 1);
	uv_stream_t *stream = (uv_stream_t *)&client->socket;
	return uv_try_write(stream, &buffer, 1) > 0 &&
	       uv_shutdown(&client->shutdown, stream, NULL) == 0;
}

/* Keeps reading until the client closes: closing a socket with unread bytes sends a reset, which
 * could overtake the answer. */
static void on_read(uv_stream_t *socket, ssize_t length, const uv_buf_t *buffer)
{
	struct client *client = socket->data;
	const bool is_first = length > 0 && client->received == 0;
	(void)buffer;
	client->received += length > 0 ? (size_t)length : 0;
	if (length < 0 || (is_first && !answer(client)) || client->received > REQUEST_BYTES)
		drop(client);
}

static void on_connection(uv_stream_t *listener, int status)
{
	struct server *server = listener->loop->data;
	struct client **place = &server->clients[server->next];
	server->next = (server->next + 1) % CLIENTS_MAX;
	if (*place != NULL)
		drop(*place);
	if (status != 0)
		return;
	struct client *client = calloc(1, sizeof *client);
	/* Without memory for the client, stop the server: libuv accepts no more connections until
	 * this one is accepted, so only a restart helps. */
	if (client == NULL || uv_tcp_init(listener->loop, &client->socket) != 0) {
		free(client);
		uv_stop(listener->loop);
		return;
	}
	client->socket.data = *place = client;
	client->place = place;
	if (uv_accept(listener, (uv_stream_t *)&client->socket) != 0 ||
	    uv_read_start((uv_stream_t *)&client->socket, lend_buffer, on_read) != 0)
		drop(client);
}

/* Binds the socket and listens. A trial only tests that the port is free, or a load balancer might
 * take this host for the owner. libuv reports a port that is in use only in the call after the
 * bind. */
static int open_port(uv_loop_t *loop, uv_tcp_t *socket, const struct sockaddr *at, bool is_trial)
{
	struct sockaddr_storage name;
	int size = sizeof name, failed = uv_tcp_init(loop, socket);
	if (failed == 0)
		failed = uv_tcp_bind(socket, at, at->sa_family == AF_INET6 ? UV_TCP_IPV6ONLY : 0);
	if (failed != 0)
		return failed;
	return is_trial ? uv_tcp_getsockname(socket, (struct sockaddr *)&name, &size)
	                : uv_listen((uv_stream_t *)socket, BACKLOG, on_connection);
}

static int open_ports(uv_loop_t *loop, struct server *server, uint16_t port, bool is_trial)
{
	struct sockaddr_in any4;
	struct sockaddr_in6 any6;
	(void)uv_ip4_addr("0.0.0.0", port, &any4);
	(void)uv_ip6_addr("::", port, &any6);
	int failed = open_port(loop, &server->ipv4, (const struct sockaddr *)&any4, is_trial);
	if (failed == 0)
		failed = open_port(loop, &server->ipv6, (const struct sockaddr *)&any6, is_trial);
	return failed == UV_EAFNOSUPPORT ? 0 : failed; /* a host without IPv6 is no error */
}

enum code health_port_serve(uint16_t port, bool is_trial, struct error *error)
{
	uv_loop_t *loop = uv_default_loop();
	struct server *server = calloc(1, sizeof *server);
	if (loop == NULL || server == NULL) {
		free(server);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	loop->data = server;
	(void)platform_outlive_readers(true);
	const int failed = open_ports(loop, server, port, is_trial);
	if (failed != 0)
		return error_set(error, CODE_SYSTEM, "cannot open TCP port %u: %s; choose %s", port,
		                 uv_strerror(failed),
		                 failed == UV_EACCES && port < 1024 ? "one above 1023" : "another");
	if (is_trial)
		return CODE_OK;
	(void)puts(HEALTH_PORT_READY);
	(void)fflush(stdout);
	(void)uv_run(loop, UV_RUN_DEFAULT);
	return error_set(error, CODE_SYSTEM, "out of memory");
}

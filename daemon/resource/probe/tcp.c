/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The probe `tcp`. The kernel completes the handshake even for a server that is frozen or out of
 * descriptors, so a connection proves little. The probe therefore closes its sending side, and
 * waits for a sign of life: the server sends or closes, or its queue of connections gets shorter.
 * The half-close also makes the kernel pass the connection on in spite of TCP_DEFER_ACCEPT.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/base/endpoint.h"
#include "daemon/platform/listeners.h"
#include "daemon/resource/probe/builtin.h"

constexpr int QUEUE_POLL_MS = 10;
/* A handshake within this host takes microseconds. */
constexpr int LOOPBACK_MS = 200;
constexpr int PENDING = 1;

struct attempt {
	const struct probe_question *question;
	const struct sockaddr *target;
	struct address address; /* of the target */
	uv_loop_t loop;
	uv_tcp_t socket;
	uv_timer_t limit, poll;
	uv_connect_t connecting;
	uv_shutdown_t closing;
	bool is_from_loopback, is_connected;
	int result;       /* 0, a libuv error, or PENDING */
	uint32_t waiting; /* the length of the server's queue at the last look */
	char byte;
	struct listeners listeners;
};

static void finish(struct attempt *attempt, int result)
{
	if (attempt->result == PENDING)
		attempt->result = result;
	uv_stop(&attempt->loop);
}

/* --- the server's queue */

static bool is_same(const struct address *one, const struct address *other)
{
	return memcmp(one, other, sizeof *one) == 0;
}

static void list_servers(struct attempt *attempt)
{
	if (!listeners_show_waiting() ||
	    listeners_list(&attempt->listeners, attempt->question->port, nullptr) != CODE_OK)
		attempt->listeners.count = 0;
}

/* Returns 0 also if the server cannot be seen, as in a container with its own network. */
static uint32_t count_waiting(struct attempt *attempt)
{
	uint32_t sum = 0;

	list_servers(attempt);
	for (size_t i = 0; i < attempt->listeners.count; i++) {
		const struct listener *one = &attempt->listeners.items[i];

		if (is_same(&one->address, &attempt->address) ||
		    is_same(&one->address, &(struct address){.family = attempt->address.family}) ||
		    is_same(&one->address, &(struct address){.family = ADDRESS_IPV6}))
			sum += one->waiting;
	}
	return sum;
}

/* Only an accept shortens the queue, so a busy server passes before it gets to this connection. */
static void on_poll(uv_timer_t *timer)
{
	struct attempt *attempt = timer->loop->data;
	const uint32_t waiting = count_waiting(attempt);

	if (waiting == 0 || waiting < attempt->waiting)
		finish(attempt, 0);
	attempt->waiting = waiting;
}

/* --- the connection */

static void on_room(uv_handle_t *handle, size_t, uv_buf_t *buffer)
{
	*buffer = uv_buf_init(&((struct attempt *)handle->loop->data)->byte, 1);
}

/* A reset counts too: a server may answer an empty request with one. */
static void on_read(uv_stream_t *stream, ssize_t length, const uv_buf_t *)
{
	if (length == 0)
		return;
	(void)uv_read_stop(stream);
	finish(stream->loop->data, 0);
}

static void on_half_closed(uv_shutdown_t *request, int status)
{
	struct attempt *attempt = request->handle->loop->data;

	if (status == 0 && !attempt->question->awaits_reply && attempt->result == PENDING)
		(void)uv_timer_start(&attempt->poll, on_poll, 0, QUEUE_POLL_MS);
}

static bool has_visible_queue(const struct attempt *attempt)
{
	struct sockaddr_storage own;
	int length = sizeof own;

	return listeners_show_waiting() &&
	       (attempt->is_from_loopback || address_is_loopback(&attempt->address) ||
	        (uv_tcp_getsockname(&attempt->socket, (struct sockaddr *)&own, &length) == 0 &&
	         endpoint_is_at((const struct sockaddr *)&own, &attempt->address)));
}

static void on_limit(uv_timer_t *timer)
{
	finish(timer->loop->data, UV_ETIMEDOUT);
}

static void set_limit(struct attempt *attempt, struct span limit)
{
	(void)uv_timer_stop(&attempt->limit);
	if (limit.ns > 0)
		(void)uv_timer_start(&attempt->limit, on_limit, (uint64_t)limit.ns / 1'000'000, 0);
}

static void on_connected(uv_connect_t *request, int status)
{
	struct attempt *attempt = request->handle->loop->data;

	attempt->is_connected = status == 0;
	if (status != 0 || !(attempt->question->awaits_reply || has_visible_queue(attempt))) {
		finish(attempt, status);
		return;
	}
	set_limit(attempt, attempt->question->limit);
	/* These fail only if the server has ended the connection already. */
	if (uv_read_start(request->handle, on_room, on_read) != 0 ||
	    uv_shutdown(&attempt->closing, request->handle, on_half_closed) != 0)
		finish(attempt, 0);
}

static int begin(struct attempt *attempt)
{
	struct sockaddr_storage from;
	struct address loopback;

	set_limit(attempt,
	          attempt->is_from_loopback ? span_ms(LOOPBACK_MS) : attempt->question->limit);
	if (attempt->is_from_loopback &&
	    address_read(attempt->address.family == ADDRESS_IPV4 ? "127.0.0.1" : "::1",
	                 &loopback)) {
		endpoint_fill(&from, &loopback, 0);
		const int failed = uv_tcp_bind(&attempt->socket, (const struct sockaddr *)&from, 0);

		if (failed != 0)
			return failed;
	}
	return uv_tcp_connect(&attempt->connecting, &attempt->socket, attempt->target,
	                      on_connected);
}

static int run(struct attempt *attempt, bool is_from_loopback)
{
	int failed = uv_loop_init(&attempt->loop);

	attempt->is_from_loopback = is_from_loopback;
	attempt->is_connected = false;
	attempt->result = PENDING;
	attempt->waiting = 0;
	if (failed != 0)
		return failed;
	attempt->loop.data = attempt;
	failed = uv_tcp_init(&attempt->loop, &attempt->socket);
	if (failed == 0) {
		(void)uv_timer_init(&attempt->loop, &attempt->limit);
		(void)uv_timer_init(&attempt->loop, &attempt->poll);
		failed = begin(attempt);
		if (failed == 0)
			(void)uv_run(&attempt->loop, UV_RUN_DEFAULT);
		uv_close((uv_handle_t *)&attempt->socket, nullptr);
		uv_close((uv_handle_t *)&attempt->limit, nullptr);
		uv_close((uv_handle_t *)&attempt->poll, nullptr);
		while (uv_run(&attempt->loop, UV_RUN_DEFAULT) != 0)
			continue; /* A cancelled request has stopped the loop. */
	}
	(void)uv_loop_close(&attempt->loop);
	return failed != 0 ? failed : attempt->result;
}

/* Returns whether a server of this host listens on just the target, which is not loopback. */
static bool has_own_server(struct attempt *attempt)
{
	if (address_is_loopback(&attempt->address))
		return false;
	list_servers(attempt);
	for (size_t i = 0; i < attempt->listeners.count; i++)
		if (is_same(&attempt->listeners.items[i].address, &attempt->address))
			return true;
	return false;
}

/* MariaDB and others block an address after many connections without a login, but never loopback.
 * So the probe comes from there, unless a firewall or NAT stands in the way. */
static int ask(struct attempt *attempt, const struct sockaddr *target)
{
	const struct udp_endpoint endpoint = endpoint_of_socket(target);

	attempt->target = target;
	attempt->address = endpoint_address(&endpoint);
	if (has_own_server(attempt)) {
		const int failed = run(attempt, true);

		if (attempt->is_connected)
			return failed;
	}
	return run(attempt, false);
}

/* A host name can have several addresses, and the server may listen on only one of them. */
enum code probe_ask_tcp(const struct probe_question *question, struct error *error)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
	char port[8];
	uv_getaddrinfo_t request;

	(void)snprintf(port, sizeof port, "%u", question->port);
	int failed =
	    uv_getaddrinfo(uv_default_loop(), &request, nullptr, question->host, port, &hints);

	if (failed != 0)
		return error_set(error, CODE_NOT_FOUND, "cannot resolve host name %s: %s",
		                 question->host, uv_strerror(failed));
	struct attempt *attempt = calloc(1, sizeof *attempt);

	failed = attempt == nullptr ? UV_ENOMEM : UV_EAI_NODATA;
	for (const struct addrinfo *at = request.addrinfo;
	     attempt != nullptr && at != nullptr && failed != 0; at = at->ai_next) {
		attempt->question = question;
		failed = ask(attempt, at->ai_addr);
	}
	free(attempt);
	uv_freeaddrinfo(request.addrinfo);
	if (failed == 0)
		return CODE_OK;
	return error_set(error, probe_is_local_shortage(failed) ? CODE_UNSUPPORTED : CODE_SYSTEM,
	                 "%s", uv_strerror(failed));
}

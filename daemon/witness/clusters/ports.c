/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A list of sockets, and receiving many datagrams with one system call.
 */
#include "daemon/witness/clusters/ports.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/base/endpoint.h"
#include "daemon/platform/sockets.h"
#include "proto/base/limits.h"

enum {
	/* libuv reserves this much for each datagram of a batch; only what arrives is touched. */
	BATCH_SLOT_BYTES = 64 * 1024,
	BATCH = 16,
};

/* The first bytes of every datagram, of any version: see envelope.h. */
static const struct datagram_match match_magic = {
    .offset = 0, .length = 4, .bytes = {'F', 'O', 'V', 'D'}};

struct port {
	struct ports *ports; /* the owner */
	struct port *next;
	struct address address;
	uint16_t number;
	unsigned users;
	uv_udp_t udp;
};

struct ports {
	uv_loop_t *loop;          /* borrowed */
	struct ports_hooks hooks; /* context borrowed */
	struct port *first;
	char batch[BATCH * BATCH_SLOT_BYTES];
};

enum code ports_open(struct ports **ports, uv_loop_t *loop, const struct ports_hooks *hooks,
                     struct error *error)
{
	/* The batch must stay untouched: no memset over it. */
	struct ports *made = malloc(sizeof *made);

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "sockets: out of memory");
	made->loop = loop;
	made->hooks = *hooks;
	made->first = NULL;
	*ports = made;
	return CODE_OK;
}

static void lend_batch(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct port *port = handle->data;

	(void)suggested;
	*buffer = uv_buf_init(port->ports->batch, sizeof port->ports->batch);
}

static void on_datagram(uv_udp_t *udp, ssize_t length, const uv_buf_t *buffer,
                        const struct sockaddr *from, unsigned flags)
{
	const struct port *port = udp->data;
	const struct ports_hooks *hooks = &port->ports->hooks;

	/* An error belongs to something sent earlier; cut datagrams are longer than any of ours. */
	if (length > 0 && from != NULL && (flags & UV_UDP_PARTIAL) == 0)
		hooks->received(hooks->context, port, from, (const uint8_t *)buffer->base,
		                (size_t)length);
}

static void port_closed(uv_handle_t *handle)
{
	free(handle->data);
}

static enum code listen_at(struct port *port, uint8_t dscp, struct error *error)
{
	const enum code code = platform_udp_open(&port->udp, port->ports->hooks.guard,
	                                         &port->address, port->number, dscp, error);
	int failed;

	if (code != CODE_OK)
		return code;
	/* Only an optimization; admission refuses the same datagrams. */
	(void)platform_udp_filter(&port->udp, &match_magic, 1, DATAGRAM_BYTES, NULL);
	failed = uv_udp_recv_start(&port->udp, lend_batch, on_datagram);
	return failed == 0
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM, "listen for datagrams: %s", uv_strerror(failed));
}

static enum code make_port(struct ports *ports, const struct port *like, uint8_t dscp,
                           struct port **port, struct error *error)
{
	struct port *made = malloc(sizeof *made);
	enum code code;
	int failed;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "sockets: out of memory");
	*made = *like;
	failed = uv_udp_init_ex(ports->loop, &made->udp, AF_UNSPEC | UV_UDP_RECVMMSG);
	if (failed != 0) {
		free(made);
		return error_set(error, CODE_SYSTEM, "sockets: %s", uv_strerror(failed));
	}
	made->udp.data = made;
	code = listen_at(made, dscp, error);
	if (code != CODE_OK) {
		platform_udp_close(&made->udp, port_closed);
		return code;
	}
	made->next = ports->first;
	ports->first = made;
	*port = made;
	return CODE_OK;
}

enum code ports_take(struct ports *ports, const struct address *address, uint16_t number,
                     uint8_t dscp, struct port **port, struct error *error)
{
	const struct port like = {
	    .ports = ports, .address = *address, .number = number, .users = 1};

	for (struct port *known = ports->first; known != NULL; known = known->next) {
		if (known->number != number ||
		    memcmp(&known->address, address, sizeof *address) != 0)
			continue;
		known->users++;
		*port = known;
		return CODE_OK;
	}
	return make_port(ports, &like, dscp, port, error);
}

void ports_leave(struct port *port)
{
	struct port **place;

	if (port == NULL || --port->users > 0)
		return;
	place = &port->ports->first;
	while (*place != port)
		place = &(*place)->next;
	*place = port->next;
	platform_udp_close(&port->udp, port_closed);
}

void port_send(struct port *port, const struct address *to, uint16_t number, const uint8_t *bytes,
               size_t length)
{
	const uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)bytes, (unsigned)length);
	struct sockaddr_storage there;

	/* On Windows libuv stops reading after an error. */
	if (!uv_is_active((uv_handle_t *)&port->udp))
		(void)uv_udp_recv_start(&port->udp, lend_batch, on_datagram);
	endpoint_fill(&there, to, number);
	(void)uv_udp_try_send(&port->udp, &buffer, 1, (const struct sockaddr *)&there);
}

void ports_free(struct ports *ports)
{
	free(ports);
}

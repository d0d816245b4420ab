/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A list of sockets, each with the number of clusters that use it.
 */
#include "daemon/witness/ports.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/base/endpoint.h"
#include "daemon/peers/udp/udp_socket.h"
#include "daemon/platform/platform.h"

enum {
	/* libuv reserves this much for each datagram of a batch; only what arrives is touched. */
	BATCH_SLOT_BYTES = 64 * 1024,
	BATCH = 16,
};

struct port {
	struct ports *ports; /* the owner */
	struct port *next;
	struct address address;
	uint16_t number;
	unsigned users;
	struct udp_socket *socket; /* owned */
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
	/* The struct is not zeroed, because the pages of the batch buffer must stay untouched. */
	struct ports *made = malloc(sizeof *made);

	if (made == NULL)
		return error_set(error, CODE_SYSTEM,
		                 "cannot set up the UDP sockets: out of memory");
	made->loop = loop;
	made->hooks = *hooks;
	made->first = NULL;
	*ports = made;
	return CODE_OK;
}

static void on_datagram(void *context, const struct sockaddr *from, const uint8_t *bytes,
                        size_t length)
{
	const struct port *port = context;
	const struct ports_hooks *hooks = &port->ports->hooks;

	hooks->received(hooks->context, port, from, bytes, length);
}

static enum code make_port(struct ports *ports, const struct port *like, uint8_t dscp,
                           struct port **port, struct error *error)
{
	struct port *made = malloc(sizeof *made);
	const struct udp_settings settings = {
	    .loop = ports->loop,
	    .guard = ports->hooks.guard,
	    .log = ports->hooks.log,
	    .address = like->address,
	    .port = like->number,
	    .dscp = dscp,
	    .batch = uv_buf_init(ports->batch, sizeof ports->batch),
	    .context = made,
	    .received = on_datagram,
	};

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "cannot open a UDP socket: out of memory");
	*made = *like;
	const enum code code = udp_socket_open(&made->socket, &settings, error);

	if (code != CODE_OK) {
		free(made);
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
	udp_socket_close(port->socket, free, port);
}

void port_send(struct port *port, const struct udp_endpoint *to, const uint8_t *bytes,
               size_t length)
{
	struct sockaddr_storage there;

	udp_socket_check(port->socket, platform_now());
	endpoint_to_socket(&there, to);
	(void)udp_socket_send(port->socket, (const struct sockaddr *)&there, bytes, length);
}

const char *port_why_down(const struct port *port)
{
	return udp_socket_why_down(port->socket);
}

void ports_free(struct ports *ports)
{
	free(ports);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sockets of a witness of many clusters: one for each address and port, shared by all clusters
 * that name it.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "proto/base/error.h"
#include "proto/wire/roaming.h"

struct log;
struct port;
struct ports;

struct ports_hooks {
	void *context; /* borrowed until ports_free */
	/* Delivers a received datagram. `from` and `bytes` are borrowed for the call. */
	void (*received)(void *context, const struct port *port, const struct sockaddr *from,
	                 const uint8_t *bytes, size_t length);
	struct guard_channel *guard; /* keeps the ports bound; borrowed, may be NULL */
	struct log *log; /* Changes of a port's state are logged here. Borrowed; may be NULL. */
};

enum code ports_open(struct ports **ports, uv_loop_t *loop, const struct ports_hooks *hooks,
                     struct error *error);

/* Returns the socket at this address, creating it for the first user, whose `dscp` applies. Returns
 * CODE_EXISTS if another process has the port. */
enum code ports_take(struct ports *ports, const struct address *address, uint16_t number,
                     uint8_t dscp, struct port **port, struct error *error);
/* Releases one use of the port, and closes its socket after the last user. Accepts NULL. */
void ports_leave(struct port *port);

/* Sends a datagram without blocking. If it cannot be sent, it is lost, as on a network. */
void port_send(struct port *port, const struct udp_endpoint *to, const uint8_t *bytes,
               size_t length);

/* Returns why the port cannot be used, or NULL if it can. The text is valid until the next send. */
const char *port_why_down(const struct port *port);

/* Frees the list of ports. Call this after the loop has ended. Accepts NULL. */
void ports_free(struct ports *ports);

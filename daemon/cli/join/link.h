/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A TCP connection that carries messages, each preceded by a 4-byte length. The owner limits how
 * long and how much the peer may send.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "proto/base/error.h"

struct link;

struct link_hooks {
	void *context; /* borrowed until link_close */
	/* A whole message, which may be changed; borrowed for the call. */
	void (*received)(void *context, uint8_t *message, size_t length);
	/* Once, unless link_close comes first: the connection has failed or the other closed it.
	 * Still to be closed. */
	void (*ended)(void *context, const char *why);
};

/* `longest` is for messages that arrive; a longer one ends the connection. CODE_SYSTEM. */
enum code link_connect(struct link **link, uv_loop_t *loop, const struct address *to, uint16_t port,
                       size_t longest, const struct link_hooks *hooks, struct error *error);
/* Takes what has connected to `listener`. */
enum code link_accept(struct link **link, uv_stream_t *listener, size_t longest,
                      const struct link_hooks *hooks, struct error *error);

/* The longest message of a step of a push, or of its result. */
enum { LINK_STEP_BYTES = 2 * 1024 * 1024 };
/* Changes the limit for messages that arrive, once the peer is known. */
void link_allow(struct link *link, size_t longest);

/* Sends a copy, even after link_close; queued until the connection is up. */
void link_send(struct link *link, const uint8_t *message, size_t length);

bool link_is_connected(const struct link *link);
/* The local address of the connection. False: not connected. */
bool link_own_address(const struct link *link, struct address *address);

/* The same for its other end. */
bool link_peer_address(const struct link *link, struct address *address);

/* No more calls; what was sent leaves first, for some seconds at most. Accepts NULL. */
void link_close(struct link *link);

/* Converts to a socket address. */
void link_address(const struct address *address, uint16_t port, struct sockaddr_storage *out);

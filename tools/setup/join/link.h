/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A TCP connection that carries messages, each preceded by a 4-byte length. The owner limits how
 * long and how much the peer may send.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "proto/base/error.h"

struct link;

struct link_hooks {
	void *context; /* borrowed until link_close */
	/* Called with each complete message. The buffer is borrowed for the call and may be
	 * modified. */
	void (*received)(void *context, uint8_t *message, size_t length);
	/* Called once when the connection fails or the peer closes it, unless link_close comes
	 * first. The owner must still call link_close. */
	void (*ended)(void *context, const char *why);
};

/* Connects to a peer. An incoming message longer than `longest` ends the connection. Returns
 * CODE_SYSTEM on failure. */
enum code link_connect(struct link **link, uv_loop_t *loop, const struct address *to, uint16_t port,
                       size_t longest, const struct link_hooks *hooks, struct error *error);
/* Accepts a pending connection from `listener`. */
enum code link_accept(struct link **link, uv_stream_t *listener, size_t longest,
                      const struct link_hooks *hooks, struct error *error);

/* The maximum size of a message that carries a step of a push, or the step's result. */
enum { LINK_STEP_BYTES = 2 * 1024 * 1024 };
/* Sets the maximum length of incoming messages. The owner calls this once the peer is known. */
void link_allow(struct link *link, size_t longest);

/* Sends a copy of the message, which is queued until the connection is up. A later link_close does
 * not discard it. */
void link_send(struct link *link, const uint8_t *message, size_t length);

bool link_is_connected(const struct link *link);
/* Gets the local address of the connection. Returns false if the link is not connected. */
bool link_own_address(const struct link *link, struct address *address);

/* Gets the peer's address. Returns false if the link is not connected. */
bool link_peer_address(const struct link *link, struct address *address);

/* Closes the link; no more hooks are called. Queued data is still sent, for at most a few seconds.
 * Accepts NULL. */
void link_close(struct link *link);

/* Converts an IP address and a port to a socket address. */
void link_address(const struct address *address, uint16_t port, struct sockaddr_storage *out);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The UDP sockets of one member. Its address i and a peer's address i form path i, and every page
 * is sent over all paths. An error on a path is counted and never fatal. A path whose address
 * this host lacks is down until the address comes (udp_socket.h).
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "proto/base/error.h"
#include "proto/wire/admission.h"

struct log;

struct net_hooks {
	void *context; /* borrowed until net_close's `closed` */
	/* Delivers a received datagram. `bytes` is borrowed for the call. */
	void (*received)(void *context, struct arrival arrival, const uint8_t *bytes,
	                 size_t length);
	/* The admission state, which knows where the peers are and holds the replies to received
	 * datagrams. Borrowed; if it is NULL, datagrams are only received. net_read_now ignores
	 * this field. */
	struct admission *admission;
	struct guard_channel *guard; /* keeps the ports bound; borrowed, may be NULL */
	struct log *log; /* Changes of a path's state are logged here. Borrowed; may be NULL. */
};

struct net;

/* Opens the sockets. `config` is borrowed until net_close. If the port is taken, retries for 200
 * ms, blocking, and then returns CODE_EXISTS. */
enum code net_open(struct net **net, uv_loop_t *loop, const struct config *config,
                   const struct net_hooks *hooks, struct error *error);

/* Sends the last heartbeat to every other member over every path. Never blocks. */
void net_send(struct net *net, const struct statement *statement,
              const struct admission *admission);

/* Sends a whole datagram to one member over one path. If the socket buffer is full the datagram is
 * lost, and the requester has to ask again. Never blocks. */
void net_send_one(struct net *net, uint8_t member, uint8_t path, const uint8_t *datagram,
                  size_t length);

/* Passes a bounded number of waiting datagrams to `hooks`, without the loop. It may be called while
 * the loop is inside its own `received`. Never blocks. */
void net_read_now(struct net *net, const struct net_hooks *hooks);

/* Returns why this member cannot use its own end of the path, or NULL if it can. The text is valid
 * until the next send. */
const char *net_why_down(const struct net *net, uint8_t path);

/* Returns the member's current endpoint on this path. Across NAT, this differs from the configured
 * address and port. */
struct udp_endpoint net_endpoint(const struct net *net, uint8_t member, uint8_t path);

struct net_errors {
	uint64_t count;
	const char *last; /* the last error, or "" if there was none; valid until net_close */
};

/* Returns the errors in sending to this member over this path. */
struct net_errors net_path_errors(const struct net *net, uint8_t member, uint8_t path);

void net_close(struct net *net, void (*closed)(void *context), void *context);

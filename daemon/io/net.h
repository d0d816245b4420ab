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
	/* `bytes` is borrowed for the call. */
	void (*received)(void *context, struct arrival arrival, const uint8_t *bytes,
	                 size_t length);
	/* Knows where the peers are, and has the replies to what `received` gave it. Borrowed; if
	 * it is NULL, datagrams are only received. net_read_now ignores this field. */
	struct admission *admission;
	struct guard_channel *guard; /* keeps the ports bound; borrowed, may be NULL */
	struct log *log; /* Changes of a path's state are logged here. Borrowed; may be NULL. */
};

struct net;

/* `config` is borrowed until closed. CODE_EXISTS: the port is taken; blocks 200 ms then. */
enum code net_open(struct net **net, uv_loop_t *loop, const struct config *config,
                   const struct net_hooks *hooks, struct error *error);

/* Sends the last heartbeat to every other member over every path. Never blocks. */
void net_send(struct net *net, const struct statement *statement,
              const struct admission *admission);

/* Sends a whole datagram to one member over one path. Lost when the socket is full: the
 * sender asks again. Never blocks. */
void net_send_one(struct net *net, uint8_t member, uint8_t path, const uint8_t *datagram,
                  size_t length);

/* Passes a bounded number of waiting datagrams to `hooks`, without the loop. It may be called while
 * the loop is inside its own `received`. Never blocks. */
void net_read_now(struct net *net, const struct net_hooks *hooks);

/* Why this member cannot use its own end of the path; NULL: it can. Valid until the next send. */
const char *net_why_down(const struct net *net, uint8_t path);

/* Where the member is on this path. Across NAT, that is not its configured address and port. */
struct udp_endpoint net_endpoint(const struct net *net, uint8_t member, uint8_t path);

struct net_errors {
	uint64_t count;
	const char *last; /* "" when there was none; valid until closed */
};

/* What went wrong sending to this member over this path. */
struct net_errors net_path_errors(const struct net *net, uint8_t member, uint8_t path);

void net_close(struct net *net, void (*closed)(void *context), void *context);

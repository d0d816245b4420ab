/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A UDP socket at one of this member's own addresses, which the host may lack at any time.
 *
 * Windows cannot bind to an address whose adapter has no link or is still checking for duplicates.
 * So a missing address is no error here. The socket is then down, and it is bound when the address
 * comes. Nothing here blocks.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct guard_channel;
struct log;

/* All pointers are borrowed until the socket is closed. */
struct udp_settings {
	uv_loop_t *loop;
	struct guard_channel *guard; /* keeps the port bound between two workers; may be NULL */
	struct log *log;             /* Changes of state are logged here. May be NULL. */
	struct address address;
	uint16_t port;
	uint8_t dscp;
	uv_buf_t batch; /* room for the datagrams of one read */
	void *context;
	/* Delivers a received datagram. `from` and `bytes` are borrowed for the call. */
	void (*received)(void *context, const struct sockaddr *from, const uint8_t *bytes,
	                 size_t length);
};

struct udp_socket;

/* Opens the socket. Returns CODE_EXISTS if another process has the port, and CODE_DENIED or
 * CODE_SYSTEM if binding fails for any other reason than a missing address. */
enum code udp_socket_open(struct udp_socket **socket, const struct udp_settings *settings,
                          struct error *error);
/* Gives each of these sources, which are fewer than MEMBERS_MAX, its own receive queue, if the
 * system can do that. Call it at most once. After CODE_SYSTEM the socket must be closed. */
enum code udp_socket_separate(struct udp_socket *socket, const struct address *sources,
                              size_t count, struct error *error);
/* Reassigns the queues made by udp_socket_separate to the same number of new sources. */
void udp_socket_sort(struct udp_socket *socket, const struct address *sources, size_t count);

/* Finds out whether the address has gone or come, and binds or resumes reading as needed. Call it
 * with each heartbeat. While datagrams arrive, it makes no system call. */
void udp_socket_check(struct udp_socket *socket, struct instant now);
/* Returns why the socket is down, or NULL. The text is valid until the next check. */
const char *udp_socket_why_down(const struct udp_socket *socket);

/* Sends a datagram, and returns 0 or a libuv error. A datagram that cannot be sent at once is
 * lost. */
int udp_socket_send(struct udp_socket *socket, const struct sockaddr *to, const uint8_t *bytes,
                    size_t length);
/* Passes a bounded number of waiting datagrams to `received`, without the loop. */
void udp_socket_read_now(struct udp_socket *socket,
                         void (*received)(void *context, const struct sockaddr *from,
                                          const uint8_t *bytes, size_t length),
                         void *context);

/* Nothing is received after this call. The loop frees the rest, and then calls `closed` unless that
 * is NULL; without an open handle, both happen at once. */
void udp_socket_close(struct udp_socket *socket, void (*closed)(void *context), void *context);

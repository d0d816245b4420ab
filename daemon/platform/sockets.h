/* SPDX-License-Identifier: Apache-2.0 */
/*
 * UDP sockets for heartbeats, and the local control socket with its access control. Nothing here
 * logs, and only the functions that say so block.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "proto/base/error.h"

struct guard_channel;

/*
 * Binds `udp`, which is initialized and has no socket yet, to address and port. The socket is not
 * inherited by children, has a large receive buffer, and ignores reports about the path MTU.
 * `dscp`, from 0 to 63, is what networks are asked for; a host that does not allow it sends
 * without. The caller closes it, even after a failure. CODE_NOT_FOUND: the host lacks the address,
 * and this system cannot bind to it yet. CODE_EXISTS: the port is taken. CODE_DENIED: not allowed.
 * CODE_SYSTEM: any other reason.
 *
 * No other process can share the port. `guard`, unless NULL, keeps it for the next worker.
 */
enum code platform_udp_open(uv_udp_t *udp, struct guard_channel *guard,
                            const struct address *address, uint16_t port, uint8_t dscp,
                            struct error *error);

/* Whether a socket is known to work again when its address has gone and returns. */
extern const bool PLATFORM_UDP_OUTLASTS_ADDRESS;

/* Makes a trial bind. CODE_NOT_FOUND: this host cannot use the address now, because it lacks the
 * address or is still checking it for duplicates. CODE_OK: it can, or that is not known. */
enum code platform_check_address(const struct address *address, struct error *error);
/* Explains that the host lacks the address, and returns CODE_NOT_FOUND. */
enum code address_is_missing(const struct address *address, struct error *error);

/*
 * Gives `udp`, which is initialized and has no socket yet, a socket beside `first`, at the same
 * address and port: one more queue for what arrives there. A datagram arrives in one of them, any
 * until platform_udp_sort. Only processes of this user could do the same. CODE_UNSUPPORTED: this
 * system cannot. Else as above.
 */
enum code platform_udp_join(uv_udp_t *udp, const uv_udp_t *first, uint8_t dscp,
                            struct error *error);

/* Has what sources[i] sends arrive in the i-th socket that joined `first`, from 0, and everything
 * else in `first`, so that a flood from one address costs the others no datagram. All sources are
 * of the family of `first`. CODE_UNSUPPORTED: this system cannot; all have to be read as before. */
enum code platform_udp_sort(const uv_udp_t *first, const struct address *sources, size_t count,
                            struct error *error);

/* Bytes every datagram worth waking up for has at `offset` of its payload. */
struct datagram_match {
	uint16_t offset;
	uint8_t length; /* at most 8 */
	uint8_t bytes[8];
};

enum { DATAGRAM_MATCHES_MAX = 4 };

/* Has the system drop datagrams that lack any of the matches, or are longer than `longest`, before
 * they cost a wake-up. Only an economy: what passes is still checked. CODE_UNSUPPORTED: this system
 * cannot; everything passes then. CODE_TOO_LARGE: too many matches. */
enum code platform_udp_filter(const uv_udp_t *udp, const struct datagram_match *matches,
                              size_t count, size_t longest, struct error *error);

/* Reads one datagram without the loop. Returns its length, at most `size`, or -1 if none waits. */
int platform_udp_receive(const uv_udp_t *udp, void *bytes, size_t size,
                         struct sockaddr_storage *from);

/* Takes the place of uv_close for a socket that a guard may keep. */
void platform_udp_close(uv_udp_t *udp, uv_close_cb closed);

/* The control socket, and who may give commands on it. */

struct access;

/* The group of this host that may ask and change nothing. It need not exist. */
extern const char PLATFORM_READERS[];

/* For the administrator of this host, the user of this process, and the members of `group`; "": no
 * group. Blocks on the host's name service: call it at start, never in the loop. CODE_NOT_FOUND: no
 * such group. */
enum code platform_access_open(struct access **access, const char *group, struct error *error);
void platform_access_close(struct access *access); /* accepts NULL */

/* Listens at `path`, replacing whatever is there; only those with access can connect. `pipe` is
 * initialized, and the caller closes it even after a failure. CODE_TOO_LARGE: the path.
 * CODE_DENIED: this process may not admit the group. CODE_SYSTEM. */
enum code platform_access_listen(struct access *access, uv_pipe_t *pipe, const char *path,
                                 uv_connection_cb connected, struct error *error);
/* False: the connection comes from another host, and is to be closed unanswered. */
bool platform_access_is_local(const uv_pipe_t *connection);

/* A client can send attachments that block the thread that reads or closes them. These three keep
 * that out of the loop. */

/* Call before each read, and read no more than it leaves of `room`, which may be nothing. False:
 * something is attached, or the connection has failed. */
bool platform_access_screen(const uv_pipe_t *connection, uv_buf_t *room);
/* Call right before closing a connection or the listener. */
void platform_access_discard(struct access *access, const uv_pipe_t *pipe);
/* True: too much is still being discarded; accept no connection, and ask again later. */
bool platform_access_is_busy(struct access *access);

/* Whether the one who connected may give commands, as the system vouches for it. Does not block. */
bool platform_access_has(const struct access *access, const uv_pipe_t *connection);
/* The system's identifier of the connected user; "": unknown. If the system tracks logins, the user
 * who logged in, whose rights may have been raised since. For messages, not decisions. Does not
 * block. */
void platform_access_user(const uv_pipe_t *connection, char *user, size_t size);
/* Replaces that by the name of the user; one without a name stays as it is. Blocks on the host's
 * name service. */
void platform_user_name(char *user, size_t size);

/* The other side: connects to the daemon that listens at `path`. As uv_pipe_connect. */
void platform_access_connect(uv_connect_t *connect, uv_pipe_t *pipe, const char *path,
                             uv_connect_cb connected);

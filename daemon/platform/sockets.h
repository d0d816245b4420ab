/* SPDX-License-Identifier: Apache-2.0 */
/*
 * UDP sockets for heartbeats, and the local control socket with its access control. Nothing here
 * logs, and only the functions that say so block.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "proto/base/error.h"

struct guard_channel;

/*
 * Binds `udp`, which is initialized and has no socket yet, to address and port. The socket is not
 * inherited by children, has a large receive buffer, and ignores reports about the path MTU.
 * `dscp`, from 0 to 63, is the class of service to request; a host that does not allow it sends
 * without. The caller closes `udp`, even after a failure. Returns CODE_NOT_FOUND if the host lacks
 * the address and this system cannot bind to it yet, CODE_EXISTS if the port is taken, CODE_DENIED
 * if binding is not allowed, and CODE_SYSTEM for any other reason.
 *
 * No other process can share the port. `guard`, unless NULL, keeps the socket for the next worker.
 */
enum code platform_udp_open(uv_udp_t *udp, struct guard_channel *guard,
                            const struct address *address, uint16_t port, uint8_t dscp,
                            struct error *error);

/* Whether a UDP socket is known to work again after its address has disappeared and returned. */
extern const bool PLATFORM_UDP_OUTLASTS_ADDRESS;

/* Checks by a trial bind whether this host can use the address now. Returns CODE_NOT_FOUND if the
 * host lacks the address or is still checking it for duplicates, and CODE_OK if it can or that is
 * unknown. */
enum code platform_check_address(const struct address *address, struct error *error);
/* Explains that the host lacks the address, and returns CODE_NOT_FOUND. */
enum code address_is_missing(const struct address *address, struct error *error);

/*
 * Gives `udp`, which is initialized and has no socket yet, a socket at the same address and port as
 * `first`: one more receive queue. Until platform_udp_sort, a datagram may arrive in any of these
 * sockets. Only processes of this user could join in the same way. Returns CODE_UNSUPPORTED if this
 * system cannot share a port, and otherwise fails as platform_udp_open does.
 */
enum code platform_udp_join(uv_udp_t *udp, const uv_udp_t *first, uint8_t dscp,
                            struct error *error);

/* Directs datagrams from sources[i] to the i-th socket that joined `first`, counting from 0, and
 * all others to `first`, so that a flood from one address costs the other senders no datagram. All
 * sources are of the family of `first`. Returns CODE_UNSUPPORTED if this system cannot sort; all
 * sockets then have to be read as before. */
enum code platform_udp_sort(const uv_udp_t *first, const struct address *sources, size_t count,
                            struct error *error);

/* Bytes that every datagram worth waking up for has at `offset` of its payload. */
struct datagram_match {
	uint16_t offset;
	uint8_t length; /* the number of bytes to match, at most 8 */
	uint8_t bytes[8];
};

enum { DATAGRAM_MATCHES_MAX = 4 };

/* Makes the system drop datagrams that lack any of the matches, or are longer than `longest`,
 * before they cost a wake-up. This is only an optimization: what passes is still checked. Returns
 * CODE_UNSUPPORTED if this system cannot filter, so that everything passes, and CODE_TOO_LARGE for
 * too many matches. */
enum code platform_udp_filter(const uv_udp_t *udp, const struct datagram_match *matches,
                              size_t count, size_t longest, struct error *error);

/* Reads one datagram without the loop. Returns its length, at most `size`, or -1 if none waits. */
int platform_udp_receive(const uv_udp_t *udp, void *bytes, size_t size,
                         struct sockaddr_storage *from);

/* Replaces uv_close for a UDP socket that a guard may keep. */
void platform_udp_close(uv_udp_t *udp, uv_close_cb closed);

/* The control socket, and who may give commands on it. */

struct access;

/* The name of the group whose members may query the daemon but change nothing. The group need not
 * exist. */
extern const char PLATFORM_READERS[];

/* Grants access to the administrator of this host, the user of this process, and the members of
 * `group`, which may be empty. Blocks on the host's name service: call this at startup, never in
 * the loop. Returns CODE_NOT_FOUND if there is no such group. */
enum code platform_access_open(struct access **access, const char *group, struct error *error);
void platform_access_close(struct access *access); /* accepts NULL */

/* Listens at `path`, replacing whatever is there; only users with access can connect. `pipe` is
 * initialized, and the caller closes it even after a failure. Returns CODE_TOO_LARGE if the path is
 * too long, CODE_DENIED if this process may not admit the group, and CODE_SYSTEM on other
 * failures. */
enum code platform_access_listen(struct access *access, uv_pipe_t *pipe, const char *path,
                                 uv_connection_cb connected, struct error *error);
/* Returns false if the connection comes from another host, and must be closed unanswered. */
bool platform_access_is_local(const uv_pipe_t *connection);

/* A client can send attachments that block the thread that reads or closes them.
 * platform_access_screen, platform_access_discard and platform_access_is_busy keep that out of the
 * loop. */

/* Checks a connection for attachments; call this before each read. It shrinks `room`, possibly to
 * nothing, to what is safe to read. Returns false if something is attached, or the connection has
 * failed. */
bool platform_access_screen(const uv_pipe_t *connection, uv_buf_t *room);
/* Discards unread attachments without blocking. Call this right before closing a connection or the
 * listener. */
void platform_access_discard(struct access *access, const uv_pipe_t *pipe);
/* Returns true if too much is still being discarded. Accept no connection then, and call this again
 * later. */
bool platform_access_is_busy(struct access *access);

/* Returns whether the connected user, as identified by the system, may give commands. Does not
 * block. */
bool platform_access_has(const struct access *access, const uv_pipe_t *connection);
/* Gets the system's identifier of the connected user; empty if unknown. If the system tracks
 * logins, this is the user who logged in, whose rights may have been raised since. For messages,
 * not decisions. Does not block. */
void platform_access_user(const uv_pipe_t *connection, char *user, size_t size);
/* Replaces a user identifier from platform_access_user with the user's name, if there is one.
 * Blocks on the host's name service. */
void platform_user_name(char *user, size_t size);

/* For clients: connects to the daemon that listens at `path`, as uv_pipe_connect does. */
void platform_access_connect(uv_connect_t *connect, uv_pipe_t *pipe, const char *path,
                             uv_connect_cb connected);

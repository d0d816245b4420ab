/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide, part ten: the local place at which commands reach the
 * daemon, and who may give them. Knows no command. Nothing here logs.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "proto/base/error.h"

struct access;

/* The group of this host that may ask and change nothing. It need not exist. */
extern const char PLATFORM_READERS[];

/* For the administrator of this host, the user of this process, and the members of `group`; "":
 * nobody else. Blocks on the host's name service: call it at start, never in the loop.
 * CODE_NOT_FOUND: no such group. */
enum code platform_access_open(struct access **access, const char *group, struct error *error);
void platform_access_close(struct access *access); /* accepts NULL */

/* Listens at the name `path`, where nobody else can connect, and takes the place of what has that
 * name. `pipe` is initialized, and the caller closes it also after a failure. CODE_TOO_LARGE: the
 * name. CODE_DENIED: this process may not let the group in. CODE_SYSTEM. */
enum code platform_access_listen(struct access *access, uv_pipe_t *pipe, const char *path,
                                 uv_connection_cb connected, struct error *error);
/* False: the connection comes from another host, and is to be closed unanswered. */
bool platform_access_is_local(const uv_pipe_t *connection);

/* Whether the one who connected may give commands, as the system vouches for it. Does not block. */
bool platform_access_has(const struct access *access, const uv_pipe_t *connection);
/* Who connected, as the system identifies a user; "": it does not tell. Where it keeps track of who
 * logged in, that user, whose rights may have been raised since. For people, not for decisions.
 * Does not block. */
void platform_access_user(const uv_pipe_t *connection, char *user, size_t size);
/* Replaces that by the name of the user; one without a name stays as it is. Blocks on the host's
 * name service. */
void platform_user_name(char *user, size_t size);

/* The other side: connects to the daemon that listens at `path`. As uv_pipe_connect. */
void platform_access_connect(uv_connect_t *connect, uv_pipe_t *pipe, const char *path,
                             uv_connect_cb connected);

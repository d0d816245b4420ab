/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guard has a HANDLE of each UDP socket of its worker, so the ports stay bound while no worker
 * runs. A socket is tied to the completion port of its first loop, so a new worker cannot use it.
 * That worker closes the guard's HANDLE immediately before it binds its own socket.
 *
 * `guard` is the array of guard_channel.h. Nothing here blocks; a port that cannot be kept is free
 * between two workers.
 */
#pragma once

#include "daemon/platform/windows/net/sockets.h"

/* Creates the shared list of ports, which workers inherit and the caller closes. Returns NULL on
 * failure. */
HANDLE kept_ports_create(void);
/* Gives the guard a HANDLE of `socket`, which is bound to `at`. */
void kept_ports_add(const HANDLE *guard, SOCKET socket, const SOCKADDR_INET *at);
/* Closes the guard's HANDLE for `at`, if it has one. Returns the error of a call that has failed,
 * or NO_ERROR. */
DWORD kept_ports_release(const HANDLE *guard, const SOCKADDR_INET *at);
/* Closes all of the guard's sockets that were added by other processes than this one. */
void kept_ports_release_earlier(const HANDLE *guard);

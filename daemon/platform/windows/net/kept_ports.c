/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the list of the guard's sockets in unnamed shared memory. The list needs no lock, because
 * there is one worker at a time, and the guard uses it only after the last worker has exited.
 */
#include "daemon/platform/windows/net/kept_ports.h"

#include <string.h>

#include "daemon/platform/windows/process/child.h"
#include "daemon/platform/windows/process/guard_channel.h"

/* A member needs at most eight ports; a witness of many clusters needs one for each address and
 * port. */
enum { PORTS_MAX = 64 };

struct kept_port {
	HANDLE socket; /* a handle in the guard process; NULL if this entry is free */
	uint64_t worker_started;
	SOCKADDR_INET at;
};

HANDLE kept_ports_create(void)
{
	SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
	return CreateFileMappingW(INVALID_HANDLE_VALUE, &inherited, PAGE_READWRITE, 0,
	                          sizeof(struct kept_port[PORTS_MAX]), NULL);
}

static struct kept_port *map_list(const HANDLE *guard)
{
	return MapViewOfFile(guard[GUARD_PORTS], FILE_MAP_WRITE, 0, 0,
	                     sizeof(struct kept_port[PORTS_MAX]));
}

void kept_ports_add(const HANDLE *guard, SOCKET socket, const SOCKADDR_INET *at)
{
	struct kept_port *ports = map_list(guard);
	if (ports == NULL)
		return;
	for (struct kept_port *port = ports; port < ports + PORTS_MAX; port++) {
		if (port->socket != NULL)
			continue;
		memcpy(&port->at, at, sizeof *at);
		port->worker_started = child_time_of(GetCurrentProcess());
		(void)DuplicateHandle(GetCurrentProcess(), (HANDLE)socket, guard[GUARD_PROCESS],
		                      &port->socket, 0, FALSE, DUPLICATE_SAME_ACCESS);
		break;
	}
	(void)UnmapViewOfFile(ports);
}

/* Removes the entry for `at`, or, if `at` is NULL, an entry that another process added. Returns the
 * entry's socket, or NULL. Sets *failed if the list cannot be read. */
static HANDLE take_entry(const HANDLE *guard, const SOCKADDR_INET *at, DWORD *failed)
{
	const uint64_t started = child_time_of(GetCurrentProcess());
	struct kept_port *ports = map_list(guard);
	HANDLE socket = NULL;
	if (ports == NULL) {
		*failed = GetLastError();
		return NULL;
	}
	for (struct kept_port *port = ports; socket == NULL && port < ports + PORTS_MAX; port++) {
		if (at != NULL ? memcmp(&port->at, at, sizeof *at) != 0
		               : port->worker_started == started)
			continue;
		socket = port->socket;
		port->socket = NULL;
	}
	(void)UnmapViewOfFile(ports);
	return socket;
}

/* Closes one socket in the guard. The entry is removed first, because its handle value may soon be
 * reused. Microsoft says that DuplicateHandle closes the source even if it fails, so that call is
 * never repeated. */
static bool release_one(const HANDLE *guard, const SOCKADDR_INET *at, DWORD *failed)
{
	HANDLE socket = take_entry(guard, at, failed), ours;
	if (socket == NULL)
		return false;
	if (DuplicateHandle(guard[GUARD_PROCESS], socket, GetCurrentProcess(), &ours, 0, FALSE,
	                    DUPLICATE_SAME_ACCESS | DUPLICATE_CLOSE_SOURCE))
		CloseHandle(ours);
	else
		*failed = GetLastError();
	return true;
}

DWORD kept_ports_release(const HANDLE *guard, const SOCKADDR_INET *at)
{
	DWORD failed = NO_ERROR;
	(void)release_one(guard, at, &failed);
	return failed;
}

void kept_ports_release_earlier(const HANDLE *guard)
{
	while (release_one(guard, NULL, &(DWORD){0}))
		;
}

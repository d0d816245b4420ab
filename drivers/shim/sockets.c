/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Starts the library when the postmaster makes its first local socket, and makes that socket the
 * gateway of ../preload/reach.h: with an empty listen_addresses there is no other.
 *
 * The list of addresses is the file `addresses` in the directory FAILOVERD_SHIM.
 */
#include "shim.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../preload/reach.h"

static int gateway = -1;

/* These replace the functions of the C library. */
#pragma GCC visibility push(default)
int shim_bind(int socket, const union address *address, socklen_t length) __asm__("bind");
int shim_listen(int socket, int backlog) __asm__("listen");
int shim_accept(int socket, union address *from, socklen_t *length) __asm__("accept");
#pragma GCC visibility pop

static bool is_starting_postmaster(void)
{
	return &IsUnderPostmaster != NULL && !IsUnderPostmaster && gateway < 0 &&
	       getenv("FAILOVERD_SHIM") != NULL;
}

/* Keeps the library out of the programs that the server runs. The driver has put it last. */
static void leave_environment(void)
{
	const char *all = getenv("LD_PRELOAD"), *last = all != NULL ? strrchr(all, ':') : NULL;
	char *others = last != NULL ? strndup(all, (size_t)(last - all)) : NULL;

	(void)(others != NULL ? setenv("LD_PRELOAD", others, 1) : unsetenv("LD_PRELOAD"));
	(void)unsetenv("FAILOVERD_SHIM");
	free(others);
}

/* Starts the library's work. The postmaster has loaded its modules and made its TCP sockets, and
 * has started no session yet. The file `shim` then tells the driver which server is protected. */
static bool begin(int socket, int backlog)
{
	const struct port_use use = {.port = (unsigned)PostPortNumber, .serves_clients = true};
	char path[PATH_MAX];

	(void)snprintf(path, sizeof path, "%s/addresses", getenv("FAILOVERD_SHIM"));
	reach_begin(path);
	if (!reach_add_gateway(socket, backlog, use))
		return false;
	gateway = socket;
	(void)snprintf(path, sizeof path, "%s/shim", getenv("FAILOVERD_SHIM"));
	settings_verify();
	commits_protect(getenv("FAILOVERD_SHIM_ASYNC") != NULL);
	unlogged_refuse();
	leave_environment();
	const char *trouble = reach_follow();

	if (trouble != NULL)
		shim_report(PG_FATAL, "the address", trouble);
	const int mark = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	return mark >= 0 && dprintf(mark, "%d %lld", MyProcPid, (long long)MyStartTime) > 0 &&
	       close(mark) == 0;
}

/* All nodes may have the same listen_addresses, so the host need not have each address. */
int shim_bind(int socket, const union address *address, socklen_t length)
{
	if (is_starting_postmaster() && reach_port(address) == (unsigned)PostPortNumber)
		reach_free_bind(socket);
	return (int)syscall(SYS_bind, socket, address, length);
}

int shim_listen(int socket, int backlog)
{
	union address own = {0};
	const int result = (int)syscall(SYS_listen, socket, backlog);

	if (result != 0 || !is_starting_postmaster() ||
	    getsockname(socket, &own.any, &(socklen_t){sizeof own}) != 0)
		return result;
	if (reach_port(&own) != 0)
		reach_note(&own);
	else if (own.any.sa_family == AF_UNIX &&
	         memmem(own.local.sun_path, sizeof own.local.sun_path, ".s.PGSQL.", 9) != NULL &&
	         !begin(socket, backlog))
		shim_report(PG_FATAL, "the shim cannot start:", strerror(errno));
	return 0;
}

/* A stranger's connection is reset, which discards all that it has sent. The postmaster still gets
 * the socket, because after a failed accept() it would keep all clients waiting for 100 ms. */
int shim_accept(int socket, union address *from, socklen_t *length)
{
	const struct sockaddr nobody = {.sa_family = AF_UNSPEC};
	bool is_stranger = false;

	if (socket != gateway || IsUnderPostmaster)
		return (int)syscall(SYS_accept4, socket, from, length, 0);
	const int accepted = reach_accept(socket, from, length, 0, &is_stranger);

	if (is_stranger && connect(accepted, &nobody, sizeof nobody) != 0) {
		(void)close(accepted);
		return -1;
	}
	return accepted;
}

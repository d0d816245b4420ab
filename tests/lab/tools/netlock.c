/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Imitates the kernel's network lock for one daemon, because the real one would stop every machine
 * of the lab. Preloaded, it makes netlink requests wait while NETWORK_LOCK_FILE is locked.
 */
#undef _GNU_SOURCE /* with it, the address of sendto is a transparent union */
#define _DEFAULT_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t sendto(int fd, const void *bytes, size_t length, int flags, const struct sockaddr *to,
               socklen_t to_length)
{
	const char *path = getenv("NETWORK_LOCK_FILE");
	if (path != NULL && to != NULL && to->sa_family == AF_NETLINK) {
		const int file = open(path, O_RDONLY | O_CLOEXEC);
		while (flock(file, LOCK_SH) != 0 && errno == EINTR)
			continue;
		(void)close(file);
	}
	return syscall(SYS_sendto, fd, bytes, length, flags, to, to_length);
}

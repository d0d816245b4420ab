/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The descriptor numbers are passed across exec in an environment variable. Older versions keep the
 * variable and the descriptors, so the sockets survive a downgrade and a later upgrade.
 */
#include "daemon/platform/linux/packet_sockets.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/if_packet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

static const char NAME[] = "FAILOVERD_PACKET_SOCKETS";

enum { NUMBER_BYTES = 12, NO_PACKET_SOCKET = -1 };

/* 0: it is not bound. */
static int protocol_of(int fd)
{
	struct sockaddr_ll at = {0};
	socklen_t length = sizeof at;
	if (getsockname(fd, (struct sockaddr *)&at, &length) != 0 || at.sll_family != AF_PACKET)
		return NO_PACKET_SOCKET;
	return ntohs(at.sll_protocol);
}

void packet_sockets_hand_on(const struct packet_sockets *sockets)
{
	char text[PACKET_SOCKETS_MAX * NUMBER_BYTES + 1];
	size_t length = 0;
	for (unsigned i = 0; i < sockets->count; i++)
		if (fcntl(sockets->fds[i], F_SETFD, 0) == 0)
			length += (size_t)snprintf(text + length, sizeof text - length, " %d",
			                           sockets->fds[i]);
	if (length > 0)
		(void)setenv(NAME, text, 1);
}

void packet_sockets_inherit(struct packet_sockets *sockets)
{
	const char *text = getenv(NAME);
	sockets->count = 0;
	while (text != NULL && sockets->count < PACKET_SOCKETS_MAX) {
		char *rest = NULL;
		const long fd = strtol(text, &rest, 10);
		if (fd <= STDERR_FILENO || fd > INT_MAX)
			break;
		/* What is closed on exec was not inherited, or is in the list already. */
		if (protocol_of((int)fd) != NO_PACKET_SOCKET && fcntl((int)fd, F_GETFD) == 0 &&
		    fcntl((int)fd, F_SETFD, FD_CLOEXEC) == 0)
			sockets->fds[sockets->count++] = (int)fd;
		text = rest;
	}
	(void)unsetenv(NAME);
}

void packet_sockets_add(struct packet_sockets *sockets, int fd)
{
	if (sockets->count < PACKET_SOCKETS_MAX)
		sockets->fds[sockets->count++] = fd;
	else
		(void)close(fd);
}

static int take_bound(struct packet_sockets *sockets, uint16_t protocol)
{
	for (unsigned i = 0; i < sockets->count; i++) {
		const int fd = sockets->fds[i];
		if (protocol_of(fd) == protocol) {
			sockets->fds[i] = sockets->fds[--sockets->count];
			return fd;
		}
	}
	return -1;
}

int packet_sockets_take(struct packet_sockets *sockets, uint16_t protocol)
{
	const int fd = take_bound(sockets, protocol);
	return fd >= 0 ? fd : take_bound(sockets, 0);
}

void packet_sockets_close(struct packet_sockets *sockets)
{
	while (sockets->count > 0)
		(void)close(sockets->fds[--sockets->count]);
}

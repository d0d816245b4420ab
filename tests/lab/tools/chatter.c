/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The least that a member can cost on this machine: sends a datagram to each of the others once a
 * heartbeat and reads theirs, in step with them as the daemon is, and does nothing else. Ends
 * when it is killed.
 *
 * usage: chatter PORT HEARTBEAT_US BYTES ADDRESS...
 */
#include <arpa/inet.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "proto/base/limits.h"

enum { FIRST_ADDRESS = 4, NS_PER_S = 1000000000 };

struct chatter {
	int socket;
	int64_t heartbeat_ns;
	size_t length;
	int count;
	struct sockaddr_in others[MEMBERS_MAX];
};

static int64_t now_ns(void)
{
	struct timespec now;
	(void)clock_gettime(CLOCK_MONOTONIC, &now);
	return (int64_t)now.tv_sec * NS_PER_S + now.tv_nsec;
}

static void speak(const struct chatter *chatter)
{
	static const uint8_t datagram[DATAGRAM_BYTES];
	for (int i = 0; i < chatter->count; i++)
		(void)sendto(chatter->socket, datagram, chatter->length, 0,
		             (const struct sockaddr *)&chatter->others[i],
		             sizeof chatter->others[i]);
}

/* False: nothing has come by then. */
static bool hear(const struct chatter *chatter, int64_t until_ns)
{
	const int64_t now = now_ns(), left = until_ns > now ? until_ns - now : 0;
	const struct timespec limit = {left / NS_PER_S, left % NS_PER_S};
	struct pollfd wanted = {.fd = chatter->socket, .events = POLLIN};
	uint8_t datagram[DATAGRAM_BYTES];
	return ppoll(&wanted, 1, &limit, NULL) > 0 &&
	       recv(chatter->socket, datagram, sizeof datagram, 0) > 0;
}

[[noreturn]] static void run(const struct chatter *chatter)
{
	for (;;) {
		const int64_t due = now_ns() + chatter->heartbeat_ns;
		speak(chatter);
		while (hear(chatter, due) && now_ns() < due - chatter->heartbeat_ns / 2)
			;
	}
}

static bool open_chatter(struct chatter *chatter, int argc, char **argv)
{
	struct sockaddr_in own = {.sin_family = AF_INET,
	                          .sin_port = htons((uint16_t)strtol(argv[1], NULL, 10))};
	chatter->heartbeat_ns = strtol(argv[2], NULL, 10) * 1000;
	chatter->length = (size_t)strtol(argv[3], NULL, 10);
	chatter->count = argc - FIRST_ADDRESS;
	for (int i = 0; i < chatter->count; i++) {
		chatter->others[i] = own;
		if (inet_pton(AF_INET, argv[FIRST_ADDRESS + i], &chatter->others[i].sin_addr) != 1)
			return false;
	}
	chatter->socket = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	return chatter->length <= DATAGRAM_BYTES &&

	       bind(chatter->socket, (const struct sockaddr *)&own, sizeof own) == 0;
}

int main(int argc, char **argv)
{
	struct chatter chatter;
	if (argc <= FIRST_ADDRESS || argc > FIRST_ADDRESS + MEMBERS_MAX ||
	    !open_chatter(&chatter, argc, argv)) {
		(void)fprintf(stderr, "usage: chatter PORT HEARTBEAT_US BYTES ADDRESS...\n");
		return 2;
	}
	run(&chatter);
}

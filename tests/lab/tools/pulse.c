/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tells how long a member was silent between two of its incarnations, as this machine hears it: a
 * JSON line with the time of the first page of the new one, and of the last page before that.
 * Checks no signature, and ends when it is killed.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/udp.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include "proto/wire/wire.h"

enum { PACKET_BYTES = 2048, PRIORITY = 20 };

static double seconds(void)
{
	struct timespec now;
	(void)clock_gettime(CLOCK_BOOTTIME, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static bool find_head(const uint8_t *packet, size_t length, struct wire_head *head)
{
	const size_t start = (packet[0] & 0x0fU) * 4U + sizeof(struct udphdr);
	return length > start && wire_peek(packet + start, length - start, head) == CODE_OK;
}

static void follow(int fd)
{
	uint8_t packet[PACKET_BYTES];
	uint32_t incarnation = 0;
	double last = 0;
	ssize_t got;
	/* Between two incarnations the member's host refuses what this one sends. */
	while ((got = recv(fd, packet, sizeof packet, 0)) > 0 || errno == ECONNREFUSED) {
		const double now = seconds();
		struct wire_head head;
		if (got <= 0 || !find_head(packet, (size_t)got, &head))
			continue;
		if (head.stamp.incarnation != incarnation) {
			(void)printf("{\"event\":\"%s\",\"t\":%.6f,\"last\":%.6f}\n",
			             incarnation == 0 ? "ready" : "incarnation", now, last);
			(void)fflush(stdout);
		}
		incarnation = head.stamp.incarnation;
		last = now;
	}
}

int main(int argc, char **argv)
{
	struct sockaddr_in member = {.sin_family = AF_INET};
	if (argc != 2 || inet_pton(AF_INET, argv[1], &member.sin_addr) != 1) {
		(void)fputs("usage: pulse ADDRESS\n", stderr);
		return 2;
	}
	(void)sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = PRIORITY});
	/* It gets a copy of each UDP datagram from there. */
	const int fd = socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_UDP);
	if (fd >= 0 && connect(fd, (const struct sockaddr *)&member, sizeof member) == 0)
		follow(fd);
	(void)fprintf(stderr, "pulse: %s: %s\n", argv[1], strerror(errno));
	return 1;
}

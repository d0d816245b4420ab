/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tells how long a member was silent between two of its incarnations, as this machine hears it: a
 * JSON line with the time of the first page of the new one, and of the last page before that.
 * It needs the secret key of this machine, and to be started before that member, because only
 * whole pages name the incarnation. Ends when it is killed.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/udp.h>
#include <sched.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include "daemon/state/keys.h"
#include "proto/wire/statement.h"

enum { PACKET_BYTES = 2048, PRIORITY = 20 };

static double seconds(void)
{
	struct timespec now;
	(void)clock_gettime(CLOCK_BOOTTIME, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

/* A renewal leaves *stamp as it is. */
static bool read_heartbeat(const struct channel *channel, const uint8_t *packet, size_t length,
                           struct stamp *stamp)
{
	const size_t start = (packet[0] & 0x0fU) * 4U + sizeof(struct udphdr);
	uint8_t message[MESSAGE_BYTES];
	struct envelope_head head;
	struct statement_reader reader;
	struct page_body body;
	if (length <= start || envelope_peek(packet + start, length - start, &head) != CODE_OK)
		return false;
	length = envelope_open(channel, packet + start, length - start, message);
	if (length == 0)
		return false;
	return message[0] == MESSAGE_RENEWAL ||
	       (message[0] == MESSAGE_PAGE && statement_open(&reader, message, length) &&
	        statement_read(&reader, NULL, &body) && wire_peek(body.bytes, body.length, stamp));
}

static void follow(int fd, const struct channel *channel)
{
	uint8_t packet[PACKET_BYTES];
	uint32_t incarnation = 0;
	double last = 0;
	ssize_t got;
	/* Between two incarnations the member's host refuses what this one sends. */
	while ((got = recv(fd, packet, sizeof packet, 0)) > 0 || errno == ECONNREFUSED) {
		const double now = seconds();
		struct stamp stamp = {.incarnation = incarnation};
		if (got <= 0 || !read_heartbeat(channel, packet, (size_t)got, &stamp))
			continue;
		if (stamp.incarnation != incarnation) {
			(void)printf("{\"event\":\"%s\",\"t\":%.6f,\"last\":%.6f}\n",
			             incarnation == 0 ? "ready" : "incarnation", now, last);
			(void)fflush(stdout);
		}
		incarnation = stamp.incarnation;
		last = now;
	}
}

int main(int argc, char **argv)
{
	struct sockaddr_in member = {.sin_family = AF_INET};
	struct secret_key secret;
	struct public_key own, other;
	struct session session;
	if (argc != 5 || sodium_init() < 0 || inet_pton(AF_INET, argv[1], &member.sin_addr) != 1 ||
	    sodium_base642bin(other.bytes, sizeof other.bytes, argv[2], strlen(argv[2]), NULL, NULL,
	                      NULL, sodium_base64_VARIANT_ORIGINAL) != 0 ||
	    key_read(argv[4], &secret, &own, NULL) != CODE_OK) {
		(void)fputs("usage: pulse ADDRESS PUBLIC_KEY CLUSTER OWN_KEY_FILE\n", stderr);
		return 2;
	}
	session_begin(&session, (struct session_names){argv[3], "", ""}, &secret, &other, 1);
	(void)sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = PRIORITY});
	/* It gets a copy of each UDP datagram from there. */
	const int fd = socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_UDP);
	if (fd >= 0 && connect(fd, (const struct sockaddr *)&member, sizeof member) == 0)
		follow(fd, &session.from[0]);
	(void)fprintf(stderr, "pulse: %s: %s\n", argv[1], strerror(errno));
	return 1;
}

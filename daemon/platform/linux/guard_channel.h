/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What both ends of the channel between guard and worker share.
 */
#pragma once

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/*
 * Packet sockets that outlive a worker. The last close of one waits for a grace period of RCU, 10
 * to 25 ms (packet_release in Linux 7.3), and a process has not ended before that: longer than all
 * the rest of a restart. So the guard has a copy of each, and hands them on to the next worker, and
 * to the program that it becomes. Nothing but time depends on it.
 */

/* A worker needs four at most: two for each family. */
enum { PACKET_SOCKETS_MAX = 8 };

/* All zero: none. */
struct packet_sockets {
	unsigned count;
	int fds[PACKET_SOCKETS_MAX]; /* owned */
};

/* Right before exec: the next program gets them. */
void packet_sockets_hand_on(const struct packet_sockets *sockets);
/* Those that were handed on to this program; what it starts does not get them. Also undoes
 * packet_sockets_hand_on after an exec that failed. */
void packet_sockets_inherit(struct packet_sockets *sockets);
/* Takes the descriptor. */
void packet_sockets_add(struct packet_sockets *sockets, int fd);
void packet_sockets_close(struct packet_sockets *sockets);

/* In the environment of a worker: the number of its end, and whether a service manager starts
 * guards. */
static const char GUARD_CHANNEL_NAME[] = "FAILOVERD_GUARD";
static const char GUARD_MANAGED_NAME[] = "FAILOVERD_MANAGED";

/* The worker's messages, one byte each. */
static const char GUARD_WORD_READY = 'r';
static const char GUARD_WORD_REPLACE = 'b';
static const char GUARD_WORD_LOOK = 'l';
static const char GUARD_WORD_KEEP = 'k'; /* with a packet socket */

/* The path this program was started from, even if the file has been replaced. */
bool guard_channel_program(char path[PATH_MAX]);
/* Between fork and exec. */
void guard_channel_unblock_signals(void);

struct guard_channel;

/* A packet socket for the protocol, of which the guard has a copy. -1 and errno: none can be made.
 * Accepts NULL. */
int guard_channel_packet_socket(struct guard_channel *channel, uint16_t protocol);
/* The guard's side: as recv(2) of one word, without waiting. *fd came with it; -1: none did. */
ssize_t guard_channel_receive(int channel, char *word, int *fd);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Packet sockets that outlive a worker. The last close of one waits for a grace period of RCU, 10
 * to 25 ms (packet_release in Linux 7.3), and a process has not ended before that: longer than all
 * the rest of a restart. So the guard has a copy of each, and hands them on to the next worker, and
 * to the program that it becomes. Nothing but time depends on it.
 */
#pragma once

#include <stdint.h>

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
/* One that is bound to the protocol or to none: to change that takes a grace period, too. It may
 * have frames of an earlier time. The caller owns it; -1: there is none. */
int packet_sockets_take(struct packet_sockets *sockets, uint16_t protocol);
void packet_sockets_close(struct packet_sockets *sockets);

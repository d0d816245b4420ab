/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What both ends of the channel between guard and worker share.
 */
#pragma once

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

/*
 * Sockets that outlive a worker. The guard has a copy of each, and hands them on to the next
 * worker, and to the program that it becomes.
 *
 * A UDP port that was free for a moment could be taken by any user. The last close of a packet
 * socket waits for a grace period of RCU, 10 to 25 ms (packet_release in Linux 7.3), and a process
 * has not ended before that: longer than all the rest of a restart.
 */

/* A member needs eight at most; a witness of many clusters, one for each address and port. */
enum { KEPT_SOCKETS_MAX = 64 };

/* All zero: none. */
struct kept_sockets {
	unsigned count;
	int fds[KEPT_SOCKETS_MAX]; /* owned */
};

/* Right before exec: the next program gets them. */
void kept_sockets_hand_on(const struct kept_sockets *sockets);
/* Those that were handed on to this program; what it starts does not get them. Also undoes
 * kept_sockets_hand_on after an exec that failed. */
void kept_sockets_inherit(struct kept_sockets *sockets);
/* Takes the descriptor. */
void kept_sockets_add(struct kept_sockets *sockets, int fd);
/* Closes the descriptor, and the copy of its socket. */
void kept_sockets_drop(struct kept_sockets *sockets, int fd);
void kept_sockets_close(struct kept_sockets *sockets);

/* In the environment of a worker: the number of its end, and whether a service manager starts
 * guards. */
static const char GUARD_CHANNEL_NAME[] = "FAILOVERD_GUARD";
static const char GUARD_MANAGED_NAME[] = "FAILOVERD_MANAGED";
/* Also there, unless the administrator has set it. The few hundred freed blocks that glibc caches
 * for a thread are scattered over the heap after each large answer, and malloc_trim(3) cannot
 * return their pages: up to a tenth of a worker's memory. Only the environment turns that off. */
static const char GUARD_TUNABLES_NAME[] = "GLIBC_TUNABLES";
static const char GUARD_TUNABLES[] = "glibc.malloc.tcache_count=0";

/* The worker's messages, one byte each. */
static const char GUARD_WORD_READY = 'r';
static const char GUARD_WORD_REPLACE = 'b';
static const char GUARD_WORD_LOOK = 'l';
static const char GUARD_WORD_KEEP = 'k'; /* with a socket, as is the next */
static const char GUARD_WORD_DROP = 'd';

/* The path this program was started from, even if the file has been replaced. */
bool guard_channel_program(char path[PATH_MAX]);
/* Between fork and exec. */
void guard_channel_unblock_signals(void);

/* Returns a socket for sd_notify(3) messages, which the caller closes, or -1 without a manager. */
int guard_host_connect_manager(void);
/* Sends the bytes with a copy of `fd`, without waiting. Returns false and sets errno on failure. */
bool descriptor_send(int socket, void *bytes, size_t length, int fd);

struct guard_channel;

/* A packet socket for the protocol, of which the guard has a copy. -1 and errno: none can be made.
 * Accepts NULL. */
int guard_channel_packet_socket(struct guard_channel *channel, uint16_t protocol);
/* A copy of the kept UDP socket that is bound there, which the caller owns; -1: there is none.
 * Those that were not asked for are closed by guard_channel_ready. Accepts NULL. */
int guard_channel_find_port(struct guard_channel *channel, const struct sockaddr_storage *at);
/* Keeps a bound UDP socket open, until a later worker has no use for it. Accepts NULL. */
void guard_channel_keep_port(struct guard_channel *channel, int fd);
/* The guard's side: as recv(2) of one word, without waiting. *fd came with it; -1: none did. */
ssize_t guard_channel_receive(int channel, char *word, int *fd);

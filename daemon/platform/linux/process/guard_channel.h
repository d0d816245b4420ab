/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What both ends of the channel between guard and worker share.
 */
#pragma once

#include <limits.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

#include "proto/base/clock.h"

/*
 * Sockets that outlive a worker. The guard has a copy of each, and passes them on to the next
 * worker, and to the program that the guard executes.
 *
 * A UDP port that was free for a moment could be taken by any user. The last close of a packet
 * socket waits for an RCU grace period, 10 to 25 ms (packet_release in Linux 7.3), which delays the
 * process's exit for longer than all the rest of a restart takes.
 */

/* A member needs at most eight kept sockets; a witness of many clusters needs one for each address
 * and port. */
enum { KEPT_SOCKETS_MAX = 64 };

/* The sockets that are kept across workers. All zero is an empty list. */
struct kept_sockets {
	unsigned count;
	int fds[KEPT_SOCKETS_MAX]; /* owned */
};

/* Lets the next program inherit the sockets. Call this right before exec. */
void kept_sockets_hand_on(const struct kept_sockets *sockets);
/* Collects the sockets that were passed on to this program, and keeps its children from inheriting
 * them. Also undoes kept_sockets_hand_on after a failed exec. */
void kept_sockets_inherit(struct kept_sockets *sockets);
/* Adds a socket to the list, which takes ownership of the descriptor. */
void kept_sockets_add(struct kept_sockets *sockets, int fd);
/* Closes the descriptor, and the kept copy of the same socket. */
void kept_sockets_drop(struct kept_sockets *sockets, int fd);
void kept_sockets_close(struct kept_sockets *sockets);

/* A worker's environment variables: the descriptor of its end of the channel, and whether a service
 * manager starts guards. */
static const char GUARD_CHANNEL_NAME[] = "FAILOVERD_GUARD";
static const char GUARD_MANAGED_NAME[] = "FAILOVERD_MANAGED";
/* A deputy's environment has the second variable too, and the process id of its guard. */
static const char GUARD_DEPUTY_OF_NAME[] = "FAILOVERD_DEPUTY_OF";
/* A worker's environment also turns off glibc's thread cache, unless the administrator has set this
 * variable. The few hundred freed blocks that glibc caches for a thread are scattered over the heap
 * after each large reply, and malloc_trim(3) cannot return their pages: up to a tenth of a worker's
 * memory. Only the environment can turn the cache off. */
static const char GUARD_TUNABLES_NAME[] = "GLIBC_TUNABLES";
static const char GUARD_TUNABLES[] = "glibc.malloc.tcache_count=0";

/* The worker's messages, one byte each. */
static const char GUARD_WORD_READY = 'r';
static const char GUARD_WORD_REPLACE = 'b';
static const char GUARD_WORD_RECHECK = 'l';
static const char GUARD_WORD_KEEP = 'k'; /* KEEP and DROP each come with a socket */
static const char GUARD_WORD_DROP = 'd';

/* Gets the path that this program was started from, even if the file has been replaced. */
bool guard_channel_program(char path[PATH_MAX]);
/* Unblocks all signals; call this between fork and exec. */
void guard_channel_unblock_signals(void);

/* Removes the variable from the environment. Returns its process id, or 0. */
pid_t guard_host_inherit_pid(const char *name);
/* Lets a timerfd of CLOCK_BOOTTIME expire at `until`, and discards an earlier expiry. */
void guard_host_set_timer(int timer, struct instant until);

/* Returns a socket for sd_notify(3) messages, which the caller closes, or -1 without a manager. */
int guard_host_connect_manager(void);
/* Sends the bytes with a copy of `fd`, without waiting. Returns false and sets errno on failure. */
bool descriptor_send(int socket, void *bytes, size_t length, int fd);

struct guard_channel;

/* Returns a packet socket for the protocol, of which the guard keeps a copy, or -1 with errno.
 * `channel` may be NULL. */
int guard_channel_packet_socket(struct guard_channel *channel, uint16_t protocol);
/* Returns a copy of the kept UDP socket that is bound to `at`, which the caller owns, or -1 if
 * there is none. Kept sockets that were not asked for are closed by guard_channel_ready. `channel`
 * may be NULL. */
int guard_channel_find_port(struct guard_channel *channel, const struct sockaddr_storage *at);
/* Keeps a bound UDP socket open, until a later worker has no use for it. `channel` may be NULL. */
void guard_channel_keep_port(struct guard_channel *channel, int fd);
/* For the guard: receives one message as recv(2) does, without waiting. *fd is the descriptor that
 * came with the message, or -1. */
ssize_t guard_channel_receive(int channel, char *word, int *fd);

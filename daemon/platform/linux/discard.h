/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps descriptors that others pass over Unix sockets out of the loop.
 *
 * The thread that drops the last reference to a file waits until it is released, and the sender can
 * make that take as long as it likes. Reading a message drops its descriptors, even if they were
 * not asked for; so does closing a socket that has unread messages or waiting connections. Peeking
 * does not, because the queue keeps its reference. So the loop peeks first, and leaves whatever may
 * carry a descriptor to a thread for which nothing waits. No descriptor is ever accepted: each
 * close of one, also in a child, could wait for a file system.
 *
 * Nothing here blocks.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

enum {
	/* With so many jobs unfinished, the owner must take on no more sockets. */
	DISCARD_BUSY = 8,
	/* Leaves room for those that it has by then. */
	DISCARD_JOBS_MAX = 32,
};

struct discarder;

struct discarder *discarder_open(void); /* NULL: out of memory */
/* Its threads go on. Accepts NULL. */
void discarder_close(struct discarder *discarder);
/* The number of unfinished jobs. Retries those for which there was no thread. */
unsigned discarder_poll(struct discarder *discarder);

/* As recv(2) with MSG_PEEK on a stream: so many bytes are safe to read. EPROTO: a descriptor comes
 * with them. */
ssize_t discard_peek(int fd, void *bytes, size_t size);
/* Removes the first datagram. Do not even peek at the socket until no job is unfinished. */
void discard_datagram(struct discarder *discarder, int fd);
/* Lets nothing more arrive at a socket of any kind, and makes it safe to close at once. */
void discard_all(struct discarder *discarder, int fd);

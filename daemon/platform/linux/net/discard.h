/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps descriptors that other processes pass over Unix sockets out of the event loop.
 *
 * The thread that drops the last reference to a file waits until the file is released, and the
 * sender can make that take as long as it likes. Reading a message drops its descriptors, even if
 * they were not asked for; so does closing a socket that has unread messages or waiting
 * connections. Peeking does not, because the queue keeps its reference. So the loop peeks first,
 * and leaves whatever may carry a descriptor to a thread for which nothing waits. No descriptor is
 * ever accepted: closing one, even in a child, could wait for a file system.
 *
 * Nothing here blocks.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>

enum {
	/* With this many discard jobs unfinished, the owner must accept no more sockets. */
	DISCARD_BUSY = 8,
	/* The most discard jobs; this leaves room for the sockets that the owner already has when
	 * it becomes busy. */
	DISCARD_JOBS_MAX = 32,
};

struct discarder;

struct discarder *discarder_open(void); /* returns NULL if out of memory */
/* Closes the discarder; its threads continue. Accepts NULL. */
void discarder_close(struct discarder *discarder);
/* Returns the number of unfinished jobs, and retries the jobs for which no thread could be
 * started. */
unsigned discarder_poll(struct discarder *discarder);

/* Peeks at a stream as recv(2) with MSG_PEEK does, and returns how many bytes are safe to read.
 * Fails with EPROTO if a descriptor comes with the bytes. */
ssize_t discard_peek(int fd, void *bytes, size_t size);
/* Removes the first datagram in a thread. Do not even peek at the socket until all jobs have
 * finished. */
void discard_datagram(struct discarder *discarder, int fd);
/* Shuts down a socket of any kind so that nothing more arrives, and makes it safe to close at
 * once. */
void discard_all(struct discarder *discarder, int fd);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The queue of notices, oldest first, and its file. The queue in memory is authoritative; a thread
 * rewrites the file after each change, because the disk may hang.
 */
#pragma once

#include <uv.h>

#include "daemon/io/log.h"
#include "daemon/notify/notice.h"

/* The queue's size limit: some 15,000 notices, or ten days at one a minute. The file is written
 * whole, and shares its disk with the state file. */
enum { NOTICE_QUEUE_BYTES = 4 * 1024 * 1024 };

/* A zeroed struct is an empty queue. */
struct notice_queue {
	struct queued_notice *first, *last; /* owned */
	unsigned count;
	size_t bytes; /* the size of the queued notices as text */
};

/* Returns whether the queue stays within NOTICE_QUEUE_BYTES if the notice is added. */
bool notice_queue_fits(const struct notice_queue *queue, const struct notice *notice);
/* Appends a copy of the notice. Returns false if memory runs out. */
bool notice_queue_add(struct notice_queue *queue, const struct notice *notice);
/* These copy and remove the oldest notice. The queue must not be empty. */
void notice_queue_first(const struct notice_queue *queue, struct notice *notice);
void notice_queue_drop(struct notice_queue *queue);

/* --- the queue with its file */

struct spool;

/* Opens the spool, and blocks to read what the previous daemon left. Borrows its arguments until
 * closed. */
enum code spool_open(struct spool **spool, uv_loop_t *loop, struct log *log, const char *state_dir,
                     struct error *error);
/* Returns the queue, which is borrowed until spool_close. After a change, call spool_save, which
 * does not block. */
struct notice_queue *spool_queue(struct spool *spool);
void spool_save(struct spool *spool);
/* Frees the spool once its file is written. Accepts NULL. */
void spool_close(struct spool *spool);

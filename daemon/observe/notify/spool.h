/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The queue of notices, oldest first, and its file. The queue in memory is authoritative; a thread
 * rewrites the file after each change, because the disk may hang.
 */
#pragma once

#include <uv.h>

#include "daemon/io/log.h"
#include "daemon/observe/notify/notice.h"

/* Some 15,000 notices: ten days of one a minute. The file is written whole, and shares its disk
 * with the state file. */
enum { NOTICE_QUEUE_BYTES = 4 * 1024 * 1024 };

/* All zero: empty. */
struct notice_queue {
	struct queued_notice *first, *last; /* owned */
	unsigned count;
	size_t bytes; /* as text */
};

/* Whether it stays within NOTICE_QUEUE_BYTES with one more. */
bool notice_queue_fits(const struct notice_queue *queue, const struct notice *notice);
/* False: out of memory. */
bool notice_queue_add(struct notice_queue *queue, const struct notice *notice);
/* Copies the oldest, or removes it. There must be one. */
void notice_queue_first(const struct notice_queue *queue, struct notice *notice);
void notice_queue_drop(struct notice_queue *queue);

/* --- the queue with its file */

struct spool;

/* Blocks to read what the previous daemon left. Borrows its arguments until closed. */
enum code spool_open(struct spool **spool, uv_loop_t *loop, struct log *log, const char *state_dir,
                     struct error *error);
/* Borrowed until closed. After a change, call spool_save, which does not block. */
struct notice_queue *spool_queue(struct spool *spool);
void spool_save(struct spool *spool);
/* Frees it once its file is written. Accepts NULL. */
void spool_close(struct spool *spool);

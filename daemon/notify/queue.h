/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Notices that wait, oldest first. Takes as much memory as their text. Knows neither commands nor
 * files.
 */
#pragma once

#include "daemon/notify/notice.h"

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
/* queue->bytes of text for notice_read, which the caller frees. NULL: out of memory. */
char *notice_queue_text(const struct notice_queue *queue);

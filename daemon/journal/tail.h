/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The last lines of the journal, for other members. Another thread reads them, because a disk may
 * hang. Knows no member and no datagram.
 */
#pragma once

#include <uv.h>

#include "daemon/journal/journal.h"

enum {
	/* About forty takeovers. Their text doubles on its way through the control socket, which
	 * holds back half a megabyte of a client. */
	JOURNAL_TAIL_BYTES = 128 * 1024,
};

struct journal_tail;

/* NULL: no memory. */
struct journal_tail *journal_tail_open(uv_loop_t *loop, const char *state_dir);
/* Returns {"lines": [...], "now": LINE}: the lines of the file, those of `journal` that are not in
 * it yet, and one with the time at which they were read. The caller frees it with cJSON_free.
 * Returns NULL while they are being read: call it again later. */
char *journal_tail_take(struct journal_tail *tail, const struct journal *journal);
/* Frees it with the loop's next turns, when nothing is being read. Accepts NULL. */
void journal_tail_close(struct journal_tail *tail);

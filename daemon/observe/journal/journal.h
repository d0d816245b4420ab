/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes the journal of this member: one line for each decision and event, in two files of the
 * state directory. The loop only copies an entry; another thread writes, because a disk may hang or
 * be full. What comes meanwhile waits, up to a limit, and what is lost is counted in the journal.
 * Knows no event.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "daemon/io/log.h"
#include "daemon/observe/journal/entry.h"
#include "proto/base/error.h"

enum {
	/* Of each of the two files. A takeover takes about 3 KiB: months of a quiet cluster, and a
	 * day of one that fails all the time. `history` reads both in a fifth of a second. */
	JOURNAL_FILE_BYTES = 4 * 1024 * 1024,
	/* Of a step in which every role explains itself, twice. */
	JOURNAL_WAITING_MAX = 256,
	/* Kept in memory for the status. */
	JOURNAL_RECENT_MAX = 32,
};

struct journal;

struct journal_settings {
	uv_loop_t *loop; /* borrowed until closed, as are the next two */
	struct log *log; /* for failures to write */
	const char *state_dir;
	const char *member; /* name of this one */
	uint32_t incarnation;
};

/* Continues after the last line that is there. Blocks for reading a few lines. */
enum code journal_open(struct journal **journal, const struct journal_settings *settings,
                       struct error *error);
/* The last entry of an earlier daemon; NULL: there is none. */
const struct journal_entry *journal_before(const struct journal *journal);
/* The entry `back` before the last one of this daemon; NULL: there is none, or it is too long ago.
 * Accepts NULL. */
const struct journal_entry *journal_recent(const struct journal *journal, unsigned back);
/* A copy of the entries that may not be in the file yet, oldest first, which the caller frees;
 * NULL: there are none, or no memory. Accepts NULL. */
struct journal_entry *journal_unwritten(const struct journal *journal, size_t *count);
/* journal_encode with the name of the user, as in the file. May block to look that up. */
size_t journal_line(struct journal_entry entry, char line[JOURNAL_LINE_BYTES]);
/* Writes what the disk has refused, without waiting for the next entry. Accepts NULL. */
void journal_retry(struct journal *journal);
void journal_set_incarnation(struct journal *journal, uint32_t incarnation);
/* Copies *entry and sets its number, times, member and incarnation. `user`: as
 * platform_access_user has it; its name is looked up before it is written. Does not block. Accepts
 * NULL. */
void journal_write(struct journal *journal, const struct journal_entry *entry);
/* While true, entries only wait: no thread is woken for them, because something else is urgent. For
 * a moment, or until half of the room is used. Accepts NULL. */
void journal_defer(struct journal *journal, bool is_deferred);
/* The same for the last one: what comes after it is not written. */
void journal_write_last(struct journal *journal, const struct journal_entry *entry);
/* Ends with the loop's next turns, once everything is written. Accepts NULL. */
void journal_close(struct journal *journal);

/* --- tail:
 * The last lines of the journal, for other members. Another thread reads them, because a disk may
 * hang. Knows no member and no datagram.
 */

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

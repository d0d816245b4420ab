/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes the journal of this member: one line for each decision and event, in two files of the
 * state directory. The loop only copies an entry; a thread writes it, because the disk may hang or
 * be full. Entries wait meanwhile, up to a limit, and the journal records how many were lost.
 */
#pragma once

#include <uv.h>

#include "daemon/io/log.h"
#include "daemon/journal/entry.h"
#include "daemon/journal/recent.h"
#include "proto/base/error.h"
#include "proto/base/setup.h"

enum {
	/* The size limit of each of the two files. A takeover takes about 3 KiB, so this is months
	 * of a quiet cluster, and a day of one that fails all the time. `history` reads both files
	 * in a fifth of a second. */
	JOURNAL_FILE_BYTES = 4 * 1024 * 1024,
	/* The limit on queued entries: twice what one step yields if every role has something to
	 * report. */
	JOURNAL_WAITING_MAX = 256,
};

struct journal;

struct journal_settings {
	uv_loop_t *loop; /* `loop`, `log` and `state_dir` are borrowed until closed */
	struct log *log; /* receives write failures */
	const char *state_dir;
	const char *member; /* the name of this member */
	uint32_t incarnation;
};

/* Opens the journal, to continue after the last line of the file. Blocks to read a few lines. */
enum code journal_open(struct journal **journal, const struct journal_settings *settings,
                       struct error *error);
/* Returns the last entry that an earlier daemon wrote, or NULL if there is none. */
const struct journal_entry *journal_previous(const struct journal *journal);
/* The latest changes that this daemon has recorded. */
const struct recent *journal_recent(const struct journal *journal);
/* Names the roles, one bit each, on which planned work is under way. `setup` is borrowed. Accepts
 * NULL. */
void journal_set_planned(struct journal *journal, const struct setup *setup, uint64_t roles);
/* Returns whether the last write failed. A failed write is retried every second. */
bool journal_is_failing(const struct journal *journal);
void journal_set_incarnation(struct journal *journal, uint32_t incarnation);
/* Queues a copy of *entry, and sets the copy's sequence number, times, member and incarnation.
 * entry->user is in the form of platform_access_user; the name is looked up before the line is
 * written. Does not block. Accepts NULL. */
void journal_write(struct journal *journal, const struct journal_entry *entry);
/* Queues the final journal entry. Later entries are dropped. */
void journal_write_last(struct journal *journal, const struct journal_entry *entry);
/* While true, entries are queued without waking the thread, because something else is urgent; at
 * most until the queue is half full. Accepts NULL. */
void journal_defer(struct journal *journal, bool is_deferred);
/* Frees the journal once everything is written. Accepts NULL. */
void journal_close(struct journal *journal);

/* --- the last lines, for other members; a thread reads them, because the disk may hang */

enum {
	/* The size of the journal's tail: about forty takeovers. The text doubles on its way
	 * through the control socket, which buffers half a megabyte for a client. */
	JOURNAL_TAIL_BYTES = 128 * 1024,
};

/* Selects the lines of which the last JOURNAL_TAIL_BYTES are sent. */
struct journal_part {
	uint64_t before; /* only the lines before the one with this number; 0: all */
	bool is_summary; /* only the lines that journal_is_routine does not name */
};

struct journal_tail;

/* Creates a reader of the journal's last lines. Returns NULL if memory runs out. */
struct journal_tail *journal_tail_open(uv_loop_t *loop, const char *state_dir);
/* Returns the text of a journal_reader_document that includes the entries of `journal` that are not
 * in the file yet; the caller frees it with cJSON_free. Returns NULL while the lines are being
 * read; call again later. */
char *journal_tail_take(struct journal_tail *tail, const struct journal *journal,
                        struct journal_part part);
/* Frees the tail once no read is in progress. Accepts NULL. */
void journal_tail_close(struct journal_tail *tail);

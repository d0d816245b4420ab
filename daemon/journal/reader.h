/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the journal of a member from its files, oldest entry first, whether or not a daemon is
 * writing it. Blocks on the disk: for commands and threads, not for the loop.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/journal/entry.h"
#include "proto/base/error.h"

/* The journal's file name in the state directory. The older file has the suffix ".old". */
extern const char JOURNAL_FILE[];

struct journal_reader;

/* Opens the journal for reading. Fails with CODE_NOT_FOUND (no journal yet), CODE_DENIED,
 * CODE_INVALID (not a regular file) or CODE_SYSTEM. */
enum code journal_reader_open(struct journal_reader **reader, const char *state_dir,
                              struct error *error);
/* Skips all but the last `bytes` of the journal; call it before reading. */
void journal_reader_keep_last(struct journal_reader *reader, uint64_t bytes);
/* Reads the next entry, skipping damaged lines. Returns false at the end of the journal. */
bool journal_reader_next(struct journal_reader *reader, struct journal_entry *entry);
/* As journal_reader_next, but skips the entries whose event `is_wanted` refuses, which is much
 * faster than decoding them. */
bool journal_reader_find(struct journal_reader *reader, bool (*is_wanted)(const char *event),
                         struct journal_entry *entry);
/* Returns the next undamaged line without decoding it, or NULL at the end. It is
 * borrowed until the next call. */
const char *journal_reader_line(struct journal_reader *reader);
/* Reads all that is left, in the form that members send each other: {"lines": [...], "now": LINE},
 * where LINE is an empty entry that dates the others. *last is the sequence number of the last
 * line, or 0. The caller frees the result. A NULL reader has no lines. */
cJSON *journal_reader_document(struct journal_reader *reader, int64_t *last);
/* Returns how many damaged lines have been skipped so far. */
unsigned journal_reader_damaged(const struct journal_reader *reader);
void journal_reader_close(struct journal_reader *reader); /* accepts NULL */

/* Finds the last entry, and returns false if there is none. This is fast unless the end of the
 * journal is damaged. Sets *is_torn if the file does not end with a newline. */
bool journal_read_last(const char *state_dir, struct journal_entry *entry, bool *is_torn);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the journal of a member from its files, oldest entry first, also while a daemon writes it
 * or when none runs. Keeps one entry in memory. Blocks on the disk: for commands, not for the loop.
 */
#pragma once

#include <stdbool.h>

#include "daemon/observe/journal/entry.h"
#include "proto/base/error.h"

/* In the state directory; the older one has ".old" behind its name. */
extern const char JOURNAL_FILE[];

struct journal_reader;

/* CODE_NOT_FOUND: there is no journal yet. CODE_DENIED: it is not for this user. CODE_SYSTEM. */
enum code journal_reader_open(struct journal_reader **reader, const char *state_dir,
                              struct error *error);
/* False: there is none after the last one. Lines that are damaged are skipped. */
bool journal_reader_next(struct journal_reader *reader, struct journal_entry *entry);
/* The last entry as it stands in the file, without the end of the line; until the next call. */
const char *journal_reader_line(const struct journal_reader *reader);
/* How many lines were skipped so far. */
unsigned journal_reader_damaged(const struct journal_reader *reader);
void journal_reader_close(struct journal_reader *reader); /* accepts NULL */

/* The last entry of the journal; takes no time unless its end is damaged. False: there is none.
 * `is_torn`: the file does not end with the end of a line. */
bool journal_read_last(const char *state_dir, struct journal_entry *entry, bool *is_torn);

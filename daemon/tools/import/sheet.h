/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A configuration under construction, and below it the remarks on what did not fit into it. Lines,
 * comments and names as failoverd.ini(5) has them. Knows nothing of where they come from.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"
#include "config/print.h"

/* --- names:
 * Names of failoverd.ini(5) for things that were called otherwise, each only once. Knows no things.
 */

enum { NAMES_MAX = CONFIG_RESOURCES_MAX };

struct names {
	unsigned count;
	char items[NAMES_MAX][NAME_BYTES];
};

/* "SQL Server (LEDGER)" becomes "SQL-Server-LEDGER". A name that is taken gets a number. The
 * result is one of names->items; NULL: there are too many. */
const char *names_add(struct names *names, const char *source);
/* The same in small letters. */
const char *names_add_small(struct names *names, const char *source);

enum { SHEET_COLUMNS = 100, REMARKS_BYTES = CONFIG_FILE_BYTES / 2 };

struct sheet {
	size_t length, remarks_length;
	unsigned remarks_left_out;
	char text[CONFIG_FILE_BYTES - REMARKS_BYTES];
	char remarks[REMARKS_BYTES];
};

/* Comments of any length and content: they are wrapped, and shortened beyond a line's limit. */
void sheet_comment(struct sheet *sheet, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));
void sheet_gap(struct sheet *sheet); /* an empty line */
void sheet_section(struct sheet *sheet, const char *kind, const char *name);
void sheet_key(struct sheet *sheet, const char *key, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* An entry of the list at the end. */
void sheet_remark(struct sheet *sheet, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));

/* The file: configuration and remarks. */
void sheet_write(const struct sheet *sheet, const struct sink *sink);

/* Whether the configuration had room. Remarks beyond theirs are only counted. */
bool sheet_is_whole(const struct sheet *sheet);

/* Whether a value can be written in one line and is read as the same. */
bool sheet_can_hold(const char *value);

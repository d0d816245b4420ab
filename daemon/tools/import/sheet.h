/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The output of an importer: a configuration in the syntax of failoverd.ini(5), followed by remarks
 * on what could not be translated.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"
#include "config/print.h"

/* --- unique, valid names */

enum { NAMES_MAX = CONFIG_RESOURCES_MAX };

struct names {
	unsigned count;
	char items[NAMES_MAX][NAME_BYTES];
};

/* "SQL Server (LEDGER)" becomes "SQL-Server-LEDGER". A name that is taken gets a number. The
 * result is one of names->items; NULL: there are too many. */
const char *names_add(struct names *names, const char *source);
/* The same in lower case. */
const char *names_add_small(struct names *names, const char *source);

enum { SHEET_COLUMNS = 100, REMARKS_BYTES = CONFIG_FILE_BYTES / 2 };

struct sheet {
	size_t length, remarks_length;
	size_t urgent_length;                     /* of the remarks that come first */
	char digest_key[CONFIG_DIGEST_KEY_BYTES]; /* set by the caller; "": the user fills it in */
	unsigned remarks_left_out;
	char text[CONFIG_FILE_BYTES - REMARKS_BYTES];
	char remarks[REMARKS_BYTES];
};

/* Comments may have any length and content: they are wrapped, and long words are cut. */
void sheet_comment(struct sheet *sheet, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));
/* A comment that is not wrapped, so that it can be copied. */
void sheet_verbatim(struct sheet *sheet, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));
/* Begins the section [cluster]. */
void sheet_cluster(struct sheet *sheet, const char *name);
void sheet_gap(struct sheet *sheet); /* an empty line */
void sheet_section(struct sheet *sheet, const char *kind, const char *name);
void sheet_key(struct sheet *sheet, const char *key, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* Adds an entry to the list of remarks. */
void sheet_remark(struct sheet *sheet, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));
/* Adds an indented line to the last entry. */
void sheet_remark_more(struct sheet *sheet, char *text);
/* Puts the remarks made since remarks_length was `from` before all that are not urgent. */
void sheet_make_urgent(struct sheet *sheet, size_t from);

/* Writes the configuration and the remarks. */
void sheet_write(const struct sheet *sheet, const struct sink *sink);

/* Whether the configuration fitted. Excess remarks are only counted. */
bool sheet_is_whole(const struct sheet *sheet);

/* Whether a value fits into one line and reads back unchanged. */
bool sheet_can_hold(const char *value);

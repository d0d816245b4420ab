/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One line of the journal: a JSON object with a checksum at its end, so that a line that was torn
 * or altered is noticed. Pure; knows no file and no event. failoverd-status(5) describes the format
 * under JOURNAL.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/explain/note.h"

enum {
	/* Raised when a reader of this version would misunderstand a line. What is only added to
	 * lines does not raise it. */
	JOURNAL_VERSION = 1,
	/* With its end: every field of an entry at its longest, each character escaped. */
	JOURNAL_LINE_BYTES = 2048,
	JOURNAL_WORD_BYTES = 24,
	JOURNAL_USER_BYTES = 64,
	JOURNAL_TEXT_BYTES = 384,
	JOURNAL_NUMBERS_MAX = 4,
};

struct journal_number {
	char name[JOURNAL_WORD_BYTES];
	int64_t value;
};

/* 0 and "" stand for what an entry does not have. */
struct journal_entry {
	int64_t sequence; /* from 1; the next line has the next number */
	int64_t time_ms;  /* since 1970, UTC: for people */
	int64_t clock_ms; /* the lease clock of the host, for differences within one boot */
	int64_t boot;     /* a number for that */
	int64_t incarnation;
	int64_t epoch; /* of the role */
	int64_t wsfc;  /* the event of a Windows failover cluster that means the same */
	enum note_level level;
	char member[NAME_BYTES]; /* that wrote the line */
	char event[JOURNAL_WORD_BYTES];
	char role[NAME_BYTES];
	char resource[NAME_BYTES];
	char peer[NAME_BYTES]; /* the member that it is about */
	char reason[JOURNAL_WORD_BYTES];
	char asked_on[NAME_BYTES];     /* member where an operator typed the command */
	char user[JOURNAL_USER_BYTES]; /* who typed it here */
	char text[JOURNAL_TEXT_BYTES]; /* as the log has it */
	uint8_t number_count;
	struct journal_number numbers[JOURNAL_NUMBERS_MAX];
};

const char *journal_level_word(enum note_level level);
/* Copies what fits, and makes it printable. */
void journal_set(char *field, size_t size, const char *value);
void journal_add_number(struct journal_entry *entry, const char *name, int64_t value);
/* 0: the entry does not have it. */
int64_t journal_number(const struct journal_entry *entry, const char *name);

/* Whether the entry belongs to the story of `role` (NULL: all do): it names the role, or it names
 * none and follows an entry that does, for what befell the cluster is why roles move. `is_known` is
 * false at first, and kept by the caller for each journal. */
bool journal_is_about(const struct journal_entry *entry, const char *role, bool *is_known);

/* Writes the line with its end and a zero; returns its length, or 0 without memory. */
size_t journal_encode(const struct journal_entry *entry, char line[JOURNAL_LINE_BYTES]);
/* Reads a line without its end. False: it is damaged, or of a later version. */
bool journal_decode(const char *line, size_t length, struct journal_entry *entry);

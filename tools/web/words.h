/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command lines that a page may run through the local console. No I/O happens here.
 */
#pragma once

#include <stddef.h>

#include "proto/base/error.h"
#include "proto/base/limits.h"

enum {
	WORDS_MAX = MEMBERS_MAX + 8,
	WORD_BYTES = 320,
	WORDS_BODY_BYTES = 4096, /* the maximum size of a request body */
};

struct words {
	unsigned count;
	unsigned name_count; /* the number of words that form the command's name */
	bool reads_files;    /* the command takes --config, --key and --state-dir */
	bool is_dry_run;
	char items[WORDS_MAX][WORD_BYTES];
};

/* Parses a body of the form `{"words": [...]}`, or returns CODE_INVALID. Returns CODE_DENIED if the
 * console does not permit the command; the error then names the offending word. */
enum code words_read(const char *body, size_t length, struct words *words, struct error *error);

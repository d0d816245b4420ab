/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command lines that a page may run through the local console. No I/O happens here.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "proto/base/error.h"
#include "proto/base/limits.h"

enum {
	WORDS_MAX = MEMBERS_MAX + 8,
	WORD_BYTES = 320,
	WORDS_BODY_BYTES = 4096, /* of a request */
};

struct words {
	unsigned count;
	unsigned name_count; /* so many of them name the command */
	bool reads_files;    /* the command takes --config, --key and --state-dir */
	bool is_dry_run;
	char items[WORDS_MAX][WORD_BYTES];
};

/* Reads `{"words": [...]}`. CODE_INVALID: the body is not of that form. CODE_DENIED: the console
 * does not run these words, and the error says which one is in the way. */
enum code words_read(const char *body, size_t length, struct words *words, struct error *error);

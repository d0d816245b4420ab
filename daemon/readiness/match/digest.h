/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Digests what a match compares on this host: files, a certificate, a value of the system, or the
 * output of a command.
 */
#pragma once

#include <sodium.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/child/program.h"
#include "daemon/platform/platform.h"
#include "proto/base/error.h"
#include "proto/wire/reports.h"

enum {
	CONTENT_BYTES = 32,
	GLOB_FILES_MAX = 1000, /* more files would be a growing directory, not configuration */
	/* The size limit for all files of a match together, which takes a second or two to read. */
	SAMPLE_BYTES_MAX = 512 * 1024 * 1024,
};

/* What a node has for a match. */
struct match_content {
	enum match_state state;
	uint8_t digest[CONTENT_BYTES]; /* never leaves this host */
	int64_t ends_ms; /* a certificate's expiry time since 1970; otherwise INT64_MAX */
	union {
		char problem[ERROR_TEXT_BYTES]; /* why there is nothing to compare */
		/* with MATCH_READ: a summary of a registry key, or "" */
		char outline[ERROR_TEXT_BYTES];
	};
};

struct match_sample {
	/* borrowed; never a match on a command or a certificate store */
	const struct config_match *match;
	/* A digest of names, sizes and times: unchanged files are not read again. */
	uint8_t mark[CONTENT_BYTES];
	bool is_settled; /* the files had not changed for a while when they were read */
	struct match_content content;
};

/* Returns the path of `file`, `glob`, `file_version` or `certificate`, or NULL for other kinds of
 * match. */
const char *match_path(const struct config_match *match);
/* Returns the path, name or program that messages use for what the match compares. */
const char *match_subject(const struct config_match *match);
/* Returns the days, rounded up, until a certificate's `ends_ms`: 0 if it has expired, and
 * MATCH_DAYS_NONE if it never does. */
uint16_t match_days_until(int64_t ends_ms);
/* Returns whether the name fits the pattern, in which `*` matches any characters and `?` any one
 * character. */
bool match_name_fits(const char *pattern, const char *name);

/* Updates look->content. Blocks as long as the disk does, so the daemon calls it in the scanner's
 * thread. */
void match_take_sample(struct match_sample *sample);

/* --- commands */

/* The time limit of a match's command, which is ample for a command that only reads. */
constexpr struct span MATCH_TIME_LIMIT = {20 * 1000000000LL};

/* One run of a match's command. */
struct match_run {
	struct command command;
	const char *environment[3];
	char path[96];
	struct child_options options; /* borrows from this struct, which must not move */
	crypto_generichash_state hash;
	bool reads_certificate;
	bool is_own; /* the command is failoverd itself, which prints any problem in one line */
	char said[ERROR_TEXT_BYTES];
};

/* Builds the command of a run. It has no words if the match needs no command. *command must be
 * zeroed first. */
void match_command(const struct config_match *match, bool reads_certificate,
                   struct command *command);
/* Prepares a run, whose program the caller starts with run->options. With `reads_certificate` the
 * program digests the certificate, because the certificate library must not be loaded into the
 * daemon. Otherwise it is the match's command, its program with --version, or a check of its
 * private key. If `user` is nullptr, the program runs as this process's user. */
void match_run_prepare(struct match_run *run, const struct config_match *match,
                       bool reads_certificate, const struct user *user);
/* Digests the next piece of the program's output. */
void match_run_add(struct match_run *run, const char *bytes, size_t length);
/* Returns what the run has found. */
struct match_content match_run_end(struct match_run *run, const struct program_end *end);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Digests what a match compares on this host: files, a certificate, a value of the system, or the
 * output of a command.
 */
#pragma once

#include <sodium.h>
#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/platform/platform.h"
#include "daemon/run/program.h"
#include "proto/base/error.h"
#include "proto/wire/reports.h"

enum {
	CONTENT_BYTES = 32,
	GLOB_FILES_MAX = 1000, /* more would be a growing directory, not configuration */
	/* Of all files of a match: a second of reading, or two. */
	LOOK_BYTES_MAX = 512 * 1024 * 1024,
};

/* What a node has for a match. */
struct match_content {
	enum match_state state;
	uint8_t digest[CONTENT_BYTES]; /* never leaves this host */
	int64_t ends_ms;               /* expiry of a certificate, since 1970; else INT64_MAX */
	union {
		char problem[ERROR_TEXT_BYTES]; /* why there is nothing to compare */
		char outline[ERROR_TEXT_BYTES]; /* with MATCH_READ: of a registry key, else "" */
	};
};

struct match_look {
	const struct config_match *match; /* borrowed; not of a command or a certificate store */
	/* A digest of names, sizes and times: unchanged files are not read again. */
	uint8_t mark[CONTENT_BYTES];
	bool is_settled; /* they had not changed for a while when they were read */
	struct match_content content;
};

/* The path of `file`, `glob`, `file_version` or `certificate`; NULL: it is of another kind. */
const char *match_path(const struct config_match *match);
/* `*` matches any characters, `?` one. */
bool match_name_fits(const char *pattern, const char *name);

/* Updates look->content. Blocks as long as the disk does, so the daemon calls it in the scanner's
 * thread. */
void match_look_at(struct match_look *look);

/* --- commands, one at a time */

struct match_run {
	uv_loop_t *loop; /* borrowed, as is `context` */
	void *context;
	/* Called from the loop; may start the next. */
	void (*ended)(void *context, const struct match_content *content);

	struct program *program; /* NULL: none runs; else the owner of this struct closes it */
	crypto_generichash_state hash;
	bool reads_certificate;
	bool is_own; /* this program runs, and says in a line what is wrong */
	char said[ERROR_TEXT_BYTES];
};

/* What match_run_start runs; no words if the match needs no command. *command is zero before. */
void match_command(const struct config_match *match, bool reads_certificate,
                   struct command *command);
/* With `reads_certificate`, digests the certificate of the match: its library must not be loaded
 * into the daemon. Otherwise runs its command, its program with --version, or a check of its
 * private key. `user` NULL: as this process. */
enum code match_run_start(struct match_run *run, const struct config_match *match,
                          bool reads_certificate, const struct user *user, struct error *error);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the operator's command for reaching another member, such as `ssh root@%m`: on this host, by
 * argument vector.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "daemon/base/buffer.h"
#include "daemon/main/options.h"
#include "proto/base/clock.h"

struct transport {
	const char *caller;       /* the command's name, for messages */
	const char *const *words; /* %m stands for the name of the member */
	int count;
};

/* Whether any word has a %m: else each member is reached as the same host. */
bool transport_names_member(const struct transport *transport);

/* What a call sends and where its output goes. */
struct transport_pipes {
	const char *input; /* all of its standard input */
	size_t length;
	struct buffer *output, *problems; /* standard output and error; the caller clears them */
	size_t more_bytes;                /* that are kept of them, beyond the first MiB */
};

/* Runs the command for the member, with the words of `more` behind its own; NULL ends them, and
 * `more` may be NULL. `pipes` NULL: input and output are those of this process. Kills the command
 * after `limit`; 0: never. Blocks until it ends. Returns its exit code, 128 + N after signal N, or
 * -1 after a message if it could not be started or took too long. */
int transport_run(const struct transport *transport, const char *member, const char *const *more,
                  const struct transport_pipes *pipes, struct span limit);

/* Prints a command's output with the member's name before each line, and without control
 * characters. `text` may be NULL. Omits lines that start with `leaves_out`, unless that is '\0'. */
void transport_print(FILE *out, const char *member, const char *text, char leaves_out);

/* --- this program as a child, for steps that need a process of their own */

/* Runs `failoverd WORDS` with the key and the directories of `options`, and `config` as its
 * configuration; NULL ends the words. Returns as transport_run. */
int transport_run_self(const struct options *options, const char *config, const char *const *words,
                       const struct transport_pipes *pipes, struct span limit);

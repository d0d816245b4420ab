/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The operator's command that reaches another member, such as `ssh root@%m`: run here, by argument
 * vector, once for each member. Knows nothing of what is done there.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "daemon/base/buffer.h"
#include "daemon/cli/base/options.h"
#include "proto/base/clock.h"

struct transport {
	const char *verb;         /* of the command line, for messages */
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

/* Prints what a command has printed: each line with the name of the member before it, and nothing
 * in it that steers a terminal. `text` may be NULL. Lines that begin with `leaves_out` are left
 * out; '\0': none. */
void transport_print(FILE *out, const char *member, const char *text, char leaves_out);

/*
 * This program once more, on this host and with the same files, for acts that need a process of
 * their own.
 */

/* Runs `failoverd WORDS` with the key and the directories of `options`, and `config` as its
 * configuration; NULL ends the words. Returns as transport_run. */
int config_run_here(const struct options *options, const char *config, const char *const *words,
                    const struct transport_pipes *pipes, struct span limit);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the operator's command for reaching another member, such as `ssh root@%m`. The command is
 * started on this host from an argument vector, without a shell.
 */
#pragma once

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

/* Returns whether any word contains %m. If none does, the command reaches the same host for every
 * member. */
bool transport_names_member(const struct transport *transport);

/* The input of a transport command and the buffers for its output. */
struct transport_pipes {
	const char *input; /* the command's entire standard input */
	size_t length;
	struct buffer *output, *problems; /* standard output and error; the caller clears them */
	size_t more_bytes;                /* how much output is kept in addition to the first MiB */
};

/* Runs the command for the member and waits for it. `more` is NULL or a NULL-terminated list of
 * extra arguments. If `pipes` is NULL, the command inherits this process's input and output. The
 * command is killed after `limit`, unless that is 0. Returns the exit code, or 128 + N after signal
 * N. Prints a message and returns -1 if the command could not start or timed out. */
int transport_run(const struct transport *transport, const char *member, const char *const *more,
                  const struct transport_pipes *pipes, struct span limit);

/* Prints a command's output with the member's name before each line, and without control
 * characters. `text` may be NULL. Omits lines that start with `leaves_out`, unless that is '\0'. */
void transport_print(FILE *out, const char *member, const char *text, char leaves_out);

/* --- this program as a child, for steps that need a process of their own */

/* Runs `failoverd WORDS` with the key and the directories of `options`, and with `config` as the
 * configuration. `words` is NULL-terminated. Returns the exit code, 128 + N after signal N, or -1
 * if the command could not start or timed out. */
int transport_run_self(const struct options *options, const char *config, const char *const *words,
                       const struct transport_pipes *pipes, struct span limit);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a program as a shell does, and waits for it; for commands, never for the daemon. Unlike with
 * program.h, the child shares our environment, terminal and process group: ssh can ask for a
 * password, and whatever kills this process also kills nsupdate.
 */
#pragma once

#include <stddef.h>

#include "daemon/base/buffer.h"
#include "proto/base/clock.h"

struct foreground_pipes {
	const char *input; /* all of its standard input */
	size_t length;
	/* For standard output and error; may be the same. The caller clears them. */
	struct buffer *output, *problems;
	size_t bytes_max; /* of each buffer; the rest is discarded */
};

/* `words` ends with NULL, and the first is looked up in PATH. `pipes` NULL: the child uses our
 * streams. It is asked to end after `limit`; 0: never. Returns its exit status, 128 + N after
 * signal N, UV_ETIMEDOUT, or another error of libuv if it could not be started. */
int foreground_run(const char *const *words, const struct foreground_pipes *pipes,
                   struct span limit);

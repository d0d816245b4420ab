/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a program as a shell does, and waits for it; only for commands, never for the daemon. Unlike
 * with program.h, the child shares our environment, terminal and process group: ssh can ask for a
 * password, and whatever kills this process also kills nsupdate.
 */
#pragma once

#include <stddef.h>

#include "daemon/base/buffer.h"
#include "proto/base/clock.h"

struct foreground_pipes {
	const char *input; /* the child's entire standard input */
	size_t length;
	/* The buffers for standard output and standard error, which may be the same buffer. The
	 * caller clears them. */
	struct buffer *output, *problems;
	size_t bytes_max; /* the size limit of each buffer; further output is discarded */
};

/* Runs the command `words`, which ends with NULL; the first word is looked up in PATH. If `pipes`
 * is NULL, the child uses our streams. The child is asked to exit after `limit`, unless that is 0.
 * Returns its exit status, 128 + N after signal N, UV_ETIMEDOUT, or another libuv error if it could
 * not be started. */
int foreground_run(const char *const *words, const struct foreground_pipes *pipes,
                   struct span limit);

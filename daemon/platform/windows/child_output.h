/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A child's output: a pipe whose reading end the child and its descendants hold too. Writing
 * therefore continues when the worker dies, and the next worker takes that end from them. A file
 * records the process and HANDLE.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "proto/base/error.h"

struct output;

/* All are called from the loop. */
struct output_events {
	void *context; /* borrowed until output_close */
	void (*said)(void *context, const char *bytes, size_t length);
};

/* Makes a pipe. `writer`: the end for the child, which it may inherit; the caller closes it.
 * `path`: as options->output_path of child.h; borrowed. */
enum code output_make(struct output **output, uv_loop_t *loop, const char *path, HANDLE *writer,
                      const struct output_events *events, struct error *error);
/* That of a child of an earlier daemon. NULL: there is none any more. */
struct output *output_find(uv_loop_t *loop, const char *path, const struct output_events *events);
/* The process has the reading end, too, from now on. */
void output_give(struct output *output, HANDLE process);
/* Delivers what is there now, and later what arrives. `output` is not touched after a `said` that
 * closed it. */
void output_read(struct output *output);
void output_close(struct output *output); /* accepts NULL; the file stays */

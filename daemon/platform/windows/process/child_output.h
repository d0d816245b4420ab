/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A child's output: a pipe whose read end the child and its descendants hold too. Writing therefore
 * continues when the worker dies, and the next worker takes the read end from those processes. A
 * file records each process and its HANDLE.
 */
#pragma once

#include <stddef.h>
#include <uv.h>

#include "proto/base/error.h"

struct output;

/* The callbacks of an output pipe, which are all called from the event loop. */
struct output_events {
	void *context; /* borrowed until output_close */
	void (*said)(void *context, const char *bytes, size_t length);
};

/* Creates an output pipe. `writer` receives the inheritable end for the child; the caller closes
 * it. `path` is the output_path of struct child_options, and is borrowed. */
enum code output_make(struct output **output, uv_loop_t *loop, const char *path, HANDLE *writer,
                      const struct output_events *events, struct error *error);
/* Reopens the output pipe of a child of an earlier daemon. Returns NULL if the pipe no longer
 * exists. */
struct output *output_find(uv_loop_t *loop, const char *path, const struct output_events *events);
/* Gives the process a handle of the pipe's read end. */
void output_give(struct output *output, HANDLE process);
/* Delivers the output that is available now, and more as it arrives. The `said` callback may close
 * `output`, which is not touched afterwards. */
void output_read(struct output *output);
void output_close(struct output *output); /* accepts NULL; does not remove the file at `path` */

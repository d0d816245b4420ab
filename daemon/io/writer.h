/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a small file in step with data in memory. A thread replaces the whole file, because a disk
 * may hang. One write runs at a time, and changes made meanwhile share the next. A failure is
 * logged, and not retried until the next change. The state file needs more: see state/store.h.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "daemon/base/buffer.h"
#include "daemon/io/log.h"
#include "proto/base/error.h"

struct writer_settings {
	uv_loop_t *loop; /* borrowed until the loop ends, as are the log and the next two */
	struct log *log; /* both may be NULL if nothing is ever saved */
	/* A failure is logged as "TOPIC: ERROR; CONSEQUENCE". The latter may be NULL. */
	const char *topic, *consequence;
	void *context; /* borrowed until writer_close */
	/* Adds the present content. Called when a write begins, perhaps from inside writer_save or
	 * writer_close. */
	void (*encode)(void *context, struct buffer *content);
	/* From the loop, after each write and before the next `encode`. May be NULL. */
	void (*written)(void *context, bool has_failed);
};

struct writer;

/* Touches no file. CODE_TOO_LARGE: the path is too long. CODE_SYSTEM: out of memory. */
enum code writer_open(struct writer **writer, const char *directory, const char *name,
                      const struct writer_settings *settings, struct error *error);
/* Reads the file, with a zero behind it; blocks. One that is missing, unreadable or longer than
 * `limit` reads as empty. The caller frees the result. NULL: out of memory. `length` may be
 * NULL. */
char *writer_load(struct writer *writer, size_t limit, size_t *length);
/* The data has changed. Does not block. */
void writer_save(struct writer *writer);
/* Stops the callbacks. The last change is still written before the loop ends. Accepts NULL. */
void writer_close(struct writer *writer);

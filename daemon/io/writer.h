/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a small file in step with data in memory. A thread replaces the whole file, because a disk
 * may hang. One write runs at a time, and changes made meanwhile share the next. A failure is
 * logged, and not retried until the next change. The state file needs more: see state/store.h.
 */
#pragma once

#include <stddef.h>
#include <uv.h>

#include "daemon/base/buffer.h"
#include "daemon/io/log.h"
#include "proto/base/error.h"

struct writer_settings {
	/* `loop`, `log`, `topic` and `consequence` are borrowed until the loop ends */
	uv_loop_t *loop;
	struct log *log; /* `loop` and `log` may be NULL if nothing is ever saved */
	/* A failure is logged as "TOPIC: ERROR; CONSEQUENCE". `consequence` may be NULL. */
	const char *topic, *consequence;
	void *context; /* borrowed until writer_close */
	/* Appends the file's current content to the buffer. Called when a write begins, perhaps
	 * from inside writer_save or writer_close. */
	void (*encode)(void *context, struct buffer *content);
	/* Called from the loop after each write, before the next `encode`. May be NULL. */
	void (*written)(void *context, bool has_failed);
};

struct writer;

/* Creates the writer without touching any file. Returns CODE_TOO_LARGE if the path is too long, and
 * CODE_SYSTEM if memory runs out. */
enum code writer_open(struct writer **writer, const char *directory, const char *name,
                      const struct writer_settings *settings, struct error *error);
/* Reads the file and appends a terminating zero; blocks. A file that is missing, unreadable or
 * longer than `limit` reads as empty. The caller frees the result, which is NULL if memory runs
 * out. `length` may be NULL. */
char *writer_load(struct writer *writer, size_t limit, size_t *length);
/* Schedules a write because the data has changed. Does not block. */
void writer_save(struct writer *writer);
/* Stops the callbacks. The last change is still written before the loop ends. Accepts NULL. */
void writer_close(struct writer *writer);

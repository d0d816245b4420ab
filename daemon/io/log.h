/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The daemon's log: one line per decision, to stderr or, when stderr is the journal, with its
 * priority prefix. A thread of its own does the writing, so a blocked terminal or pipe never blocks
 * the loop; lines that do not fit the queue are dropped and counted, and the count is written once
 * there is room.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/host_log.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/explain/decision.h" /* enum log_level */

struct log;

/* Opens a log that writes to `fd`, and starts its thread. log_close does not close `fd`. */
enum code log_open(struct log **log, int fd, enum log_level threshold, struct error *error);
/* Opens a log on standard error for every level. Its thread runs at the guard's priority. */
enum code log_open_for_guard(struct log **log, struct error *error);
/* Waits at most `limit` for all lines to be written, and returns whether they were. Accepts
 * NULL. */
bool log_flush(struct log *log, struct span limit);
/* Waits at most a second for the queue to drain. Accepts NULL. */
void log_close(struct log *log);
/* Queues a log line without blocking. Call it from the loop thread only. A line longer than the
 * limit ends in "...". Accepts NULL for the log. */
void log_write(struct log *log, enum log_level level, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* Queues a log line for an event that has its own event ID. */
void log_event(struct log *log, enum event_id id, enum log_level level, const char *format, ...)
    __attribute__((format(__printf__, 4, 5)));
/* Queues a log line with the output of a resource, which gets its own identifier in the system
 * journal. */
void log_output(struct log *log, const char *resource, enum log_level level, const char *format,
                ...) __attribute__((format(__printf__, 4, 5)));
/* While logging is deferred, lines are queued without waking the writer thread, so that urgent work
 * goes first. Defer only briefly, and only from the loop thread. */
void log_defer(struct log *log, bool is_deferred);
uint64_t log_dropped(const struct log *log);

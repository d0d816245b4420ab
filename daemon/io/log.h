/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The daemon's log: one line per decision, to stderr or, when stderr is the journal, with its
 * priority prefix. A thread of its own does the writing, so a blocked terminal or pipe never blocks
 * the loop; lines that do not fit the queue are dropped and counted, and the count is written once
 * there is room.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/host_log.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/explain/decision.h" /* enum log_level */

struct log;

/* Takes `fd` (not closed by log_close) and starts the thread. */
enum code log_open(struct log **log, int fd, enum log_level threshold, struct error *error);
/* The same for standard error and every level. Its thread has the priority of the guard. */
enum code log_open_for_guard(struct log **log, struct error *error);
/* Waits at most `limit` until every line is written, and returns whether it is. Accepts NULL. */
bool log_flush(struct log *log, struct span limit);
/* Waits at most a second for the queue to drain. Accepts NULL. */
void log_close(struct log *log);
/* Never blocks, callable from the loop thread only. A line longer than the limit ends in "...".
 * Accepts NULL for the log. */
void log_write(struct log *log, enum log_level level, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* The same, of an event that has a number of its own. */
void log_event(struct log *log, enum event_id id, enum log_level level, const char *format, ...)
    __attribute__((format(__printf__, 4, 5)));
/* The same, of what a resource printed: in the journal it has an identifier of its own. */
void log_output(struct log *log, const char *resource, enum log_level level, const char *format,
                ...) __attribute__((format(__printf__, 4, 5)));
/* While true, lines only wait in the queue: no thread is woken for them, because something else is
 * urgent. For a moment, from the loop thread. */
void log_defer(struct log *log, bool is_deferred);
uint64_t log_dropped(const struct log *log);

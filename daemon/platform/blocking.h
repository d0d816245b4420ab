/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lets a second thread work for the event loop while the loop is held up in a blocking call.
 *
 * Some calls take microseconds unless another party hangs, such as a request to the starter or one
 * that needs the kernel's network lock. Passing each to a thread would slow every takeover down. So
 * the loop makes them itself, between blocking_begin and blocking_end, and a monitor thread uses
 * the loop's data only during such a call. The two threads never touch that data at the same time.
 */
#pragma once

#include "proto/base/clock.h"
#include "proto/base/error.h"

/* blocking_begin and blocking_end enclose a call that may block. They nest, and do nothing in a
 * thread that has no monitor. The caller must hold no lock, and expect the monitor's `work` to have
 * run in between. blocking_end waits for a call of `work` that is in progress. `what` is a constant
 * that completes the sentence "the main event loop is blocked waiting for". */
void blocking_begin(const char *what);
void blocking_end(void);

struct blocking_settings {
	struct span grace;    /* how long the loop may be overdue before `work` is called */
	struct span interval; /* the time between two calls of `work` */
	/* Runs while the loop is blocked; `what` describes the outermost blocking call. */
	void (*work)(void *context, const char *what);
	void *context; /* borrowed until blocking_monitor_close */
};

struct blocking_monitor;

/* Starts the monitor of the calling thread. Returns CODE_SYSTEM if there is no memory or the
 * monitor's thread cannot be started. */
enum code blocking_monitor_open(struct blocking_monitor **monitor,
                                const struct blocking_settings *settings, struct error *error);
/* Sets the time after which the loop is overdue, unless it calls this function again first. Makes
 * no system call. */
void blocking_monitor_expect(struct blocking_monitor *monitor, struct instant due);
/* Stops the monitor and waits for its thread to exit. Call this from the thread that opened the
 * monitor. Accepts NULL. */
void blocking_monitor_close(struct blocking_monitor *monitor);

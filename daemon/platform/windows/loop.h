/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns a waitable object of Windows, such as a process, into an event of the loop.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

struct watch;

enum watch_kind {
	WATCH_STATE, /* it stays signalled: reported once */
	WATCH_EVENT, /* an auto-reset event: reported each time, but signals may coalesce */
};

/* Calls `signalled` from the loop. `object` and `context` are borrowed until watch_close. Without
 * an object only watch_again has it called. Returns 0 or an error of libuv. */
int watch_open(struct watch **watch, uv_loop_t *loop, HANDLE object, enum watch_kind kind,
               void (*signalled)(void *context), void *context);
/* Has `signalled` called once more. */
void watch_again(struct watch *watch);
/* Stops waiting; the object is the caller's again. Accepts NULL. */
void watch_stop(struct watch *watch);

/* No more calls; the watch is freed in the loop, and `owned` with it: so a call under way can close
 * what it was called for. Accepts NULL for both. */
void watch_close(struct watch *watch, void *owned);

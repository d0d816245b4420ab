/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns a waitable Windows object, such as a process, into an event of the loop.
 */
#pragma once

#include <uv.h>

struct watch;

enum watch_kind {
	WATCH_STATE, /* an object that stays signalled: reported once */
	WATCH_EVENT, /* an auto-reset event: reported each time, but signals may coalesce */
};

/* Calls `signalled` from the loop when `object` is signalled. `object` and `context` are borrowed
 * until watch_close. If `object` is NULL, only watch_again causes a call. Returns 0 or a libuv
 * error. */
int watch_open(struct watch **watch, uv_loop_t *loop, HANDLE object, enum watch_kind kind,
               void (*signalled)(void *context), void *context);
/* Schedules one more call of `signalled`. */
void watch_again(struct watch *watch);
/* Stops waiting, so that the caller may close the watched object. Accepts NULL. */
void watch_stop(struct watch *watch);

/* Stops all callbacks. The watch and the memory `owned` are freed later by the loop, so a callback
 * may close its own object. Accepts NULL for both. */
void watch_close(struct watch *watch, void *owned);

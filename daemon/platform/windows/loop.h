/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What Windows signals by an object that can be waited for, such as the end of a process, as an
 * event of the loop. Knows nothing of what it is.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

struct watch;

enum watch_kind {
	WATCH_STATE, /* it stays signalled: told once */
	WATCH_EVENT, /* an event that resets itself: told each time, several times at once as one */
};

/* Calls `signalled` from the loop. `object` and `context` are borrowed until watch_close. Without
 * an object only watch_again has it called. Returns 0 or an error of libuv. */
int watch_open(struct watch **watch, uv_loop_t *loop, HANDLE object, enum watch_kind kind,
               void (*signalled)(void *context), void *context);
/* Has `signalled` called once more. */
void watch_again(struct watch *watch);
/* Nobody waits for the object any more: it is the caller's again. Accepts NULL. */
void watch_stop(struct watch *watch);

/* No more calls; the watch is freed in the loop, and `owned` with it: so a call under way can close
 * what it was called for. Accepts NULL for both. */
void watch_close(struct watch *watch, void *owned);

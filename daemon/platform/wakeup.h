/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide, part thirteen: a timer of the loop for the deadlines of
 * the protocol. It follows the lease clock and is as exact as the system allows, while those of
 * libuv have whole milliseconds. Knows no deadline. Nothing here logs or blocks.
 */
#pragma once

#include <uv.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

struct wakeup;

/* `ring` is called from the loop, never before the instant that was set. `context` is borrowed
 * until closed. CODE_SYSTEM: the system has no more of them. */
enum code wakeup_open(struct wakeup **wakeup, uv_loop_t *loop, void (*ring)(void *context),
                      void *context, struct error *error);
/* Rings once, at `at` of platform_now or at once if that has passed; replaces what was set before.
 * Cheap if it is set already. INSTANT_NEVER: does not ring. */
void wakeup_set(struct wakeup *wakeup, struct instant at);
/* Ends with the loop's next turn. Accepts NULL. */
void wakeup_close(struct wakeup *wakeup);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One-shot timers that can be closed at any moment and free themselves later, so their owners need
 * not outlive them.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "proto/base/clock.h"

struct timer;

/* Creates a timer. Returns NULL if memory runs out. */
struct timer *timer_open(uv_loop_t *loop, void (*ring)(void *context), void *context);
/* Makes the timer fire once after `delay`, replacing any earlier setting. */
void timer_set(struct timer *alarm, struct span delay);
/* Stops the timer from keeping the event loop alive. */
void timer_unref(struct timer *alarm);
void timer_stop(struct timer *alarm);
void timer_close(struct timer *alarm); /* accepts NULL */

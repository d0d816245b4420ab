/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Timers that free themselves. They only wake the loop, and never stand in for the lease clock.
 */
#include "daemon/base/timer.h"

#include <assert.h>
#include <stdlib.h>

struct timer {
	uv_timer_t timer;
	void (*ring)(void *context);
	void *context;
};

static void on_alarm_closed(uv_handle_t *handle)
{
	free(handle->data);
}

static void on_ring(uv_timer_t *timer)
{
	struct timer *alarm = timer->data;
	alarm->ring(alarm->context);
}

struct timer *timer_open(uv_loop_t *loop, void (*ring)(void *context), void *context)
{
	struct timer *alarm = calloc(1, sizeof *alarm);
	if (alarm == NULL)
		return NULL;
	uv_timer_init(loop, &alarm->timer); /* cannot fail */
	alarm->timer.data = alarm;
	alarm->ring = ring;
	alarm->context = context;
	return alarm;
}

void timer_set(struct timer *alarm, struct span delay)
{
	/* The delay is rounded up, since waking early would only mean sleeping again. The loop's
	 * cached time is updated because it dates from the start of the iteration. */
	int64_t ms = (delay.ns + 999999) / 1000000;
	uv_update_time(alarm->timer.loop);
	int failed = uv_timer_start(&alarm->timer, on_ring, ms < 0 ? 0 : (uint64_t)ms, 0);
	assert(failed == 0);
}

void timer_unref(struct timer *alarm)
{
	uv_unref((uv_handle_t *)&alarm->timer);
}

void timer_stop(struct timer *alarm)
{
	uv_timer_stop(&alarm->timer);
}

void timer_close(struct timer *alarm)
{
	if (alarm != NULL)
		uv_close((uv_handle_t *)&alarm->timer, on_alarm_closed);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Calls platform_child_sweep periodically, in a thread. The first call waits a whole period, so
 * that a new worker can still read why an adopted child has ended.
 */
#include "daemon/child/sweeper.h"

#include "daemon/platform/child.h"

enum { SWEEP_EVERY_MS = 10000 };

static void sweep_in_thread(uv_work_t *work)
{
	(void)work;
	platform_child_sweep(span_ms(SWEEP_EVERY_MS));
}

static void on_swept(uv_work_t *work, int status)
{
	struct sweeper *sweeper = work->data;

	(void)status;
	sweeper->is_working = false;
}

static void on_timer(uv_timer_t *timer)
{
	struct sweeper *sweeper = timer->data;

	if (!sweeper->is_working)
		sweeper->is_working =
		    uv_queue_work(timer->loop, &sweeper->work, sweep_in_thread, on_swept) == 0;
}

void sweeper_open(struct sweeper *sweeper, uv_loop_t *loop)
{
	(void)uv_timer_init(loop, &sweeper->timer); /* cannot fail */
	sweeper->timer.data = sweeper->work.data = sweeper;
	(void)uv_timer_start(&sweeper->timer, on_timer, SWEEP_EVERY_MS, SWEEP_EVERY_MS);
}

void sweeper_close(struct sweeper *sweeper)
{
	if (sweeper->timer.data != NULL)
		uv_close((uv_handle_t *)&sweeper->timer, NULL);
}

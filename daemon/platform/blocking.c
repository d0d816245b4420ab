/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The thread that monitors the blocking calls of an event loop. It wakes up by its own clock, so a
 * call that returns at once costs the loop only an uncontended mutex.
 */
#include "daemon/platform/blocking.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <uv.h>

#include "daemon/platform/platform.h"

enum { STACK_BYTES = 1024 * 1024 };

struct blocking_monitor {
	struct blocking_settings settings;
	uv_thread_t thread;
	_Atomic int64_t due_ns;

	uv_mutex_t mutex; /* protects the fields below, and is held during `work` */
	uv_cond_t closing;
	bool is_closing;
	int depth;        /* how many nested blocking calls the loop is in */
	const char *what; /* describes the outermost blocking call */
};

/* The calling thread's monitor, if any. It is thread-local because the loop, other threads and
 * other programs all call the same blocking functions. */
static thread_local struct blocking_monitor *monitor_of_thread;

static void change_depth(int change, const char *what)
{
	struct blocking_monitor *monitor = monitor_of_thread;

	if (monitor != NULL) {
		uv_mutex_lock(&monitor->mutex);
		if (monitor->depth == 0)
			monitor->what = what;
		monitor->depth += change;
		uv_mutex_unlock(&monitor->mutex);
	}
}

void blocking_begin(const char *what)
{
	change_depth(1, what);
}

void blocking_end(void)
{
	change_depth(-1, NULL);
}

/* The monitor thread: calls `work` once a blocked loop has been overdue twice in a row. After a
 * pause of the whole process the loop is overdue once, and catches up by itself. */
static void run_monitor(void *context)
{
	struct blocking_monitor *monitor = context;
	const struct blocking_settings *settings = &monitor->settings;
	bool was_overdue = false;

	uv_mutex_lock(&monitor->mutex);
	while (!monitor->is_closing) {
		const struct instant now = platform_now();
		const struct instant due = {atomic_load(&monitor->due_ns)};
		const struct span left =
		    instant_since(instant_plus(instant_earlier(due, now), settings->grace), now);

		if (left.ns <= 0 && was_overdue && monitor->depth > 0)
			settings->work(settings->context, monitor->what);
		was_overdue = left.ns <= 0;
		(void)uv_cond_timedwait(&monitor->closing, &monitor->mutex,
		                        (uint64_t)(was_overdue ? settings->interval : left).ns);
	}
	uv_mutex_unlock(&monitor->mutex);
}

static void free_monitor(struct blocking_monitor *monitor)
{
	uv_cond_destroy(&monitor->closing);
	uv_mutex_destroy(&monitor->mutex);
	free(monitor);
}

enum code blocking_monitor_open(struct blocking_monitor **monitor,
                                const struct blocking_settings *settings, struct error *error)
{
	const uv_thread_options_t options = {.flags = UV_THREAD_HAS_STACK_SIZE,
	                                     .stack_size = STACK_BYTES};
	struct blocking_monitor *made = calloc(1, sizeof *made);

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	blocking_monitor_expect(made, INSTANT_NEVER);
	(void)uv_mutex_init(&made->mutex);
	(void)uv_cond_init(&made->closing);
	if (uv_thread_create_ex(&made->thread, &options, run_monitor, made) != 0) {
		free_monitor(made);
		return error_set(error, CODE_SYSTEM,
		                 "cannot start a thread to monitor the event loop");
	}
	*monitor = monitor_of_thread = made;
	return CODE_OK;
}

void blocking_monitor_expect(struct blocking_monitor *monitor, struct instant due)
{
	atomic_store(&monitor->due_ns, due.ns);
}

void blocking_monitor_close(struct blocking_monitor *monitor)
{
	if (monitor == NULL)
		return;
	monitor_of_thread = NULL;
	uv_mutex_lock(&monitor->mutex);
	monitor->is_closing = true;
	uv_cond_signal(&monitor->closing);
	uv_mutex_unlock(&monitor->mutex);
	(void)uv_thread_join(&monitor->thread);
	free_monitor(monitor);
}

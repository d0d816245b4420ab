/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The event loop on Windows. A thread of the system's pool waits for each watched object, and wakes
 * the loop.
 */
#include "daemon/platform/windows/loop.h"

#include <stdlib.h>

#include "daemon/platform/loop.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/windows/system.h"

struct watch {
	uv_async_t wakeup;
	HANDLE wait;      /* NULL while no wait is registered */
	uintptr_t number; /* identifies the watch to on_signalled; never reused */
	struct watch *next;
	void (*signalled)(void *context);
	void *context;
	void *owned; /* freed together with the watch */
};

/*
 * The watches that on_signalled may wake. The callback looks its watch up here, so it does no harm
 * if it runs after watch_stop, and watch_stop need not block the loop until the callback has ended.
 */
static struct {
	SRWLOCK lock; /* never held across a call that blocks */
	struct watch *first;
	uintptr_t last_number;
} waiting = {.lock = SRWLOCK_INIT};

static void add_waiting(struct watch *watch)
{
	AcquireSRWLockExclusive(&waiting.lock);
	watch->number = ++waiting.last_number;
	watch->next = waiting.first;
	waiting.first = watch;
	ReleaseSRWLockExclusive(&waiting.lock);
}

static void remove_waiting(const struct watch *watch)
{
	AcquireSRWLockExclusive(&waiting.lock);
	struct watch **link = &waiting.first;
	while (*link != NULL && *link != watch)
		link = &(*link)->next;
	if (*link != NULL)
		*link = watch->next;
	ReleaseSRWLockExclusive(&waiting.lock);
}

static void on_closed(uv_handle_t *handle)
{
	struct watch *watch = handle->data;
	free(watch->owned);
	free(watch);
}

static void on_wakeup(uv_async_t *wakeup)
{
	const struct watch *watch = wakeup->data;
	watch->signalled(watch->context);
}

/* Runs on a pool thread. */
static VOID CALLBACK on_signalled(void *number, BOOLEAN timed_out)
{
	(void)timed_out;
	AcquireSRWLockExclusive(&waiting.lock);
	struct watch *watch = waiting.first;
	while (watch != NULL && watch->number != (uintptr_t)number)
		watch = watch->next;
	if (watch != NULL)
		(void)uv_async_send(&watch->wakeup);
	ReleaseSRWLockExclusive(&waiting.lock);
}

int watch_open(struct watch **watch, uv_loop_t *loop, HANDLE object, enum watch_kind kind,
               void (*signalled)(void *context), void *context)
{
	const ULONG flags =
	    WT_EXECUTEINWAITTHREAD | (kind == WATCH_STATE ? WT_EXECUTEONLYONCE : 0U);
	struct watch *made = calloc(1, sizeof *made);
	int failed = made == NULL ? UV_ENOMEM : uv_async_init(loop, &made->wakeup, on_wakeup);
	if (failed != 0) {
		free(made);
		return failed;
	}
	made->wakeup.data = made;
	made->signalled = signalled;
	made->context = context;
	add_waiting(made);
	if (object != NULL && !RegisterWaitForSingleObject(&made->wait, object, on_signalled,
	                                                   (void *)made->number, INFINITE, flags)) {
		failed = system_uv_error(GetLastError());
		made->wait = NULL;
		watch_close(made, NULL);
		return failed;
	}
	*watch = made;
	return 0;
}

void watch_again(struct watch *watch)
{
	(void)uv_async_send(&watch->wakeup);
}

void watch_stop(struct watch *watch)
{
	if (watch == NULL)
		return;
	remove_waiting(watch);
	/* ERROR_IO_PENDING only means that a callback is still running. */
	if (watch->wait != NULL)
		(void)UnregisterWaitEx(watch->wait, NULL);
	watch->wait = NULL;
}

void watch_close(struct watch *watch, void *owned)
{
	if (watch == NULL) {
		free(owned);
		return;
	}
	watch->owned = owned;
	watch_stop(watch);
	uv_close((uv_handle_t *)&watch->wakeup, on_closed);
}

/*
 * A wakeup uses a libuv timer, which counts whole milliseconds; process.c asks Windows for that
 * resolution.
 */

enum { NS_PER_MS = 1000000 };

struct wakeup {
	uv_timer_t timer;
	struct instant at;
	void (*ring)(void *context);
	void *context;
};

static void on_timer(uv_timer_t *timer)
{
	struct wakeup *wakeup = timer->data;
	const struct instant at = wakeup->at;
	wakeup->at = INSTANT_NEVER;
	/* The clock of the loop may be ahead by a millisecond. */
	if (instant_before(platform_now(), at))
		wakeup_set(wakeup, at);
	else
		wakeup->ring(wakeup->context);
}

enum code wakeup_open(struct wakeup **wakeup, uv_loop_t *loop, void (*ring)(void *context),
                      void *context, struct error *error)
{
	struct wakeup *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	(void)uv_timer_init(loop, &made->timer); /* cannot fail */
	made->timer.data = made;
	made->at = INSTANT_NEVER;
	made->ring = ring;
	made->context = context;
	*wakeup = made;
	return CODE_OK;
}

void wakeup_set(struct wakeup *wakeup, struct instant at)
{
	const int64_t left = instant_since(at, platform_now()).ns;
	if (at.ns == wakeup->at.ns)
		return;
	wakeup->at = at;
	if (at.ns >= INSTANT_NEVER.ns) {
		(void)uv_timer_stop(&wakeup->timer);
		return;
	}
	/* The loop's cached time may date from the start of this iteration. */
	uv_update_time(wakeup->timer.loop);
	(void)uv_timer_start(&wakeup->timer, on_timer,
	                     left <= 0 ? 0 : (uint64_t)((left + NS_PER_MS - 1) / NS_PER_MS), 0);
}

static void on_timer_closed(uv_handle_t *handle)
{
	free(handle->data);
}

void wakeup_close(struct wakeup *wakeup)
{
	if (wakeup != NULL)
		uv_close((uv_handle_t *)&wakeup->timer, on_timer_closed);
}

/* Windows has no latency request: it follows the administrator's power plan. */

static enum code refuse(struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "this host's CPUs may sleep too deeply to wake the daemon in time, unless "
	                 "the power plan is \"High performance\"");
}

enum code latency_hold(struct latency **latency, uv_loop_t *loop, struct error *error)
{
	(void)loop;
	*latency = NULL;
	return refuse(error);
}

void latency_release(struct latency *latency)
{
	(void)latency;
}

enum code latency_probe(struct error *error)
{
	return refuse(error);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A thread of the system's pool waits, and wakes the loop.
 */
#include "daemon/platform/windows/watch.h"

#include <stdlib.h>

struct watch {
	uv_async_t wakeup;
	HANDLE wait; /* NULL: nobody waits */
	void (*signalled)(void *context);
	void *context;
	void *owned; /* freed with it */
};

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

/* On another thread: the watch is not freed before this has returned (UnregisterWaitEx). */
static VOID CALLBACK on_signalled(void *context, BOOLEAN timed_out)
{
	struct watch *watch = context;
	(void)timed_out;
	(void)uv_async_send(&watch->wakeup);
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
	if (object != NULL && !RegisterWaitForSingleObject(&made->wait, object, on_signalled, made,
	                                                   INFINITE, flags)) {
		failed = uv_translate_sys_error((int)GetLastError());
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
	if (watch == NULL || watch->wait == NULL)
		return;
	/* Waits for a call under way, which blocks nowhere. */
	(void)UnregisterWaitEx(watch->wait, INVALID_HANDLE_VALUE);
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

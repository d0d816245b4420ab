/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The loop of the daemon has real-time priority, the thread has not; so the loop never waits for
 * it. What was found changes hands under a lock that the loop only tries to get: if it is taken,
 * the next heartbeat tries again. All else belongs to the thread once it runs.
 */
#include "daemon/observe/match/scanner.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"

enum {
	STACK_BYTES = 256 * 1024, /* all of it is locked in memory */
	/* Looks cost something, however many files there are: at most a fiftieth of a processor. */
	REST_TIMES = 50,
	/* A file that is being written is read when nothing was added for so long. */
	SETTLE_MS = 5,
	MILLION = 1000000,
};

struct looker {
	uv_loop_t loop;
	uv_async_t closing;
	uv_timer_t timer;
	uint64_t rested, planned; /* ms of `loop`: no look before, and one at the latest */
	uint64_t pause_ms;
	uint32_t which;
	struct watch {
		uv_fs_event_t handle;
		struct looker *looker;
		const char *pattern; /* of names in the directory */
	} watches[CONFIG_MATCHES_MAX];
	struct match_look looks[CONFIG_MATCHES_MAX];

	atomic_bool is_locked; /* the next two */
	bool is_new;
	struct match_content contents[CONFIG_MATCHES_MAX];

	struct config_match matches[]; /* copies: this may outlive the configuration */
};

static_assert(CONFIG_MATCHES_MAX <= 32, "a set of them fits `which`");

static void publish(struct looker *looker)
{
	while (atomic_exchange(&looker->is_locked, true))
		uv_sleep(1);
	for (uint8_t i = 0; i < CONFIG_MATCHES_MAX; i++)
		if ((looker->which >> i & 1) != 0)
			looker->contents[i] = looker->looks[i].content;
	looker->is_new = true;
	atomic_store(&looker->is_locked, false);
}

static void on_timer(uv_timer_t *timer)
{
	struct looker *looker = timer->data;
	const uint64_t began = uv_hrtime();

	for (uint8_t i = 0; i < CONFIG_MATCHES_MAX; i++)
		if ((looker->which >> i & 1) != 0)
			match_look_at(&looker->looks[i]);
	publish(looker);
	const uint64_t rest_ms = (uv_hrtime() - began) * REST_TIMES / MILLION;
	const uint64_t pause_ms = rest_ms > looker->pause_ms ? rest_ms : looker->pause_ms;
	uv_update_time(&looker->loop);
	looker->rested = uv_now(&looker->loop) + rest_ms;
	looker->planned = uv_now(&looker->loop) + pause_ms;
	(void)uv_timer_start(timer, on_timer, pause_ms, 0);
}

static void on_change(uv_fs_event_t *handle, const char *name, int events, int status)
{
	const struct watch *watch = handle->data;
	struct looker *looker = watch->looker;
	const uint64_t now = uv_now(&looker->loop);
	uint64_t due = now + SETTLE_MS;

	(void)events;
	if (status < 0 || (name != NULL && !match_name_fits(watch->pattern, name)))
		return;
	due = due < looker->rested ? looker->rested : due;
	due = due > looker->planned ? looker->planned : due;
	(void)uv_timer_start(&looker->timer, on_timer, due > now ? due - now : 0, 0);
}

/* The directory, as files are replaced by others of their name. Without it there is the pause,
 * as for a value of the registry or the account of a service, which have no path. */
static void watch_files(struct looker *looker, uint8_t match)
{
	struct watch *watch = &looker->watches[match];
	const char *path = match_path(&looker->matches[match]);
	const char *end = path == NULL ? NULL : strrchr(path, '/');
	char directory[CONFIG_PATH_BYTES];

	if (end == NULL)
		return;
	(void)snprintf(directory, sizeof directory, "%.*s", (int)(end - path) + 1, path);
	watch->looker = looker;
	watch->pattern = end + 1;
	watch->handle.data = watch;
	(void)uv_fs_event_init(&looker->loop, &watch->handle);
	(void)uv_fs_event_start(&watch->handle, on_change, directory, 0);
}

static void close_handle(uv_handle_t *handle, void *context)
{
	(void)context;
	if (uv_is_closing(handle) == 0)
		uv_close(handle, NULL);
}

static void on_closing(uv_async_t *closing)
{
	uv_walk(closing->loop, close_handle, NULL);
}

static void work(void *context)
{
	struct looker *looker = context;

	platform_work_in_background();
	for (uint8_t i = 0; i < CONFIG_MATCHES_MAX; i++)
		if ((looker->which >> i & 1) != 0)
			watch_files(looker, i);
	(void)uv_timer_start(&looker->timer, on_timer, 0, 0);
	(void)uv_run(&looker->loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&looker->loop);
	free(looker);
}

/* Also where the thread does not start. */
static int start(struct looker *looker)
{
	const uv_thread_options_t options = {.flags = UV_THREAD_HAS_STACK_SIZE,
	                                     .stack_size = STACK_BYTES};
	uv_thread_t thread;
	int failed = uv_loop_init(&looker->loop);

	if (failed != 0)
		return failed;
	looker->timer.data = looker;
	(void)uv_timer_init(&looker->loop, &looker->timer);
	failed = uv_async_init(&looker->loop, &looker->closing, on_closing);
	if (failed == 0)
		failed = uv_thread_create_ex(&thread, &options, work, looker);
	if (failed != 0) {
		uv_walk(&looker->loop, close_handle, NULL);
		(void)uv_run(&looker->loop, UV_RUN_DEFAULT);
		(void)uv_loop_close(&looker->loop);
	}
	return failed;
}

enum code looker_open(struct looker **looker, const struct config *config, uint32_t which,
                      struct span pause, struct error *error)
{
	struct looker *made =
	    calloc(1, sizeof *made + config->match_count * sizeof made->matches[0]);

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->which = which;
	made->pause_ms = (uint64_t)pause.ns / MILLION;
	for (uint8_t i = 0; i < config->match_count; i++) {
		made->matches[i] = config->matches[i];
		made->looks[i].match = &made->matches[i];
	}
	const int failed = start(made);
	if (failed != 0) {
		free(made);
		return error_set(error, CODE_SYSTEM, "no thread to look at files: %s",
		                 uv_strerror(failed));
	}
	*looker = made;
	return CODE_OK;
}

void looker_take(struct looker *looker, void *context,
                 void (*take)(void *context, uint8_t match, const struct match_content *content))
{
	if (looker == NULL || atomic_exchange(&looker->is_locked, true))
		return;
	for (uint8_t i = 0; i < CONFIG_MATCHES_MAX && looker->is_new; i++)
		if ((looker->which >> i & 1) != 0)
			take(context, i, &looker->contents[i]);
	looker->is_new = false;
	atomic_store(&looker->is_locked, false);
}

/* The thread frees the looker only when it was told so, and libuv closes the handle only when this
 * call no longer uses it. */
void looker_close(struct looker *looker)
{
	if (looker != NULL)
		(void)uv_async_send(&looker->closing);
}

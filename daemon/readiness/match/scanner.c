/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The scanner's thread. The daemon's loop has real-time priority and the thread has not, so the
 * loop never waits for it: results change hands under a lock that the loop only tries, and tries
 * again at the next heartbeat. Everything else belongs to the thread once it runs.
 */
#include "daemon/readiness/match/scanner.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/platform/files.h"
#include "daemon/platform/process.h"

enum {
	STACK_BYTES = 256 * 1024, /* small, because the whole stack is locked in memory */
	/* Scans take at most a fiftieth of a processor, however many files there are. */
	REST_TIMES = 50,
	/* A file that is being written is read when nothing was added for so long. */
	SETTLE_MS = 5,
	MILLION = 1000000,
};

struct scanner {
	uv_loop_t loop;
	uv_async_t closing;
	uv_timer_t timer;
	uint64_t rested, planned; /* earliest and latest time of the next scan, in ms of `loop` */
	uint64_t pause_ms;
	uint32_t which;
	struct watch {
		uv_fs_event_t handle;
		struct scanner *scanner;
		const char *pattern; /* the file names in the directory that matter */
	} watches[CONFIG_MATCHES_MAX];
	struct match_sample samples[CONFIG_MATCHES_MAX];

	atomic_bool is_locked; /* protects `is_new` and `contents` */
	bool is_new;
	struct match_content contents[CONFIG_MATCHES_MAX];

	struct config_match matches[]; /* copies, as the scanner may outlive the configuration */
};

static_assert(CONFIG_MATCHES_MAX <= 32, "a set of them fits `which`");

static void publish(struct scanner *scanner)
{
	while (atomic_exchange(&scanner->is_locked, true))
		uv_sleep(1);
	for (uint8_t i = 0; i < CONFIG_MATCHES_MAX; i++)
		if ((scanner->which >> i & 1) != 0)
			scanner->contents[i] = scanner->samples[i].content;
	scanner->is_new = true;
	atomic_store(&scanner->is_locked, false);
}

static void on_timer(uv_timer_t *timer)
{
	struct scanner *scanner = timer->data;
	const uint64_t began = uv_hrtime();

	for (uint8_t i = 0; i < CONFIG_MATCHES_MAX; i++)
		if ((scanner->which >> i & 1) != 0)
			match_take_sample(&scanner->samples[i]);
	publish(scanner);
	const uint64_t rest_ms = (uv_hrtime() - began) * REST_TIMES / MILLION;
	const uint64_t pause_ms = rest_ms > scanner->pause_ms ? rest_ms : scanner->pause_ms;
	uv_update_time(&scanner->loop);
	scanner->rested = uv_now(&scanner->loop) + rest_ms;
	scanner->planned = uv_now(&scanner->loop) + pause_ms;
	(void)uv_timer_start(timer, on_timer, pause_ms, 0);
}

static void on_change(uv_fs_event_t *handle, const char *name, int events, int status)
{
	const struct watch *watch = handle->data;
	struct scanner *scanner = watch->scanner;
	const uint64_t now = uv_now(&scanner->loop);
	uint64_t due = now + SETTLE_MS;

	(void)events;
	if (status < 0 || (name != NULL && !match_name_fits(watch->pattern, name)))
		return;
	due = due < scanner->rested ? scanner->rested : due;
	due = due > scanner->planned ? scanner->planned : due;
	(void)uv_timer_start(&scanner->timer, on_timer, due > now ? due - now : 0, 0);
}

/* Watches the directory, because files are often replaced by renaming. Without a watch, as for the
 * registry or the account of a service, only the periodic scan finds a change. That is also so
 * where a watch would keep an administrator from renaming the product's folder for an upgrade. */
static void watch_files(struct scanner *scanner, uint8_t match)
{
	struct watch *watch = &scanner->watches[match];
	const char *path = match_path(&scanner->matches[match]);
	const char *end = path == NULL ? NULL : strrchr(path, '/');
	char directory[CONFIG_PATH_BYTES];

	if (end == NULL || PLATFORM_WATCH_HOLDS_DIRECTORY)
		return;
	(void)snprintf(directory, sizeof directory, "%.*s", (int)(end - path) + 1, path);
	watch->scanner = scanner;
	watch->pattern = end + 1;
	watch->handle.data = watch;
	(void)uv_fs_event_init(&scanner->loop, &watch->handle);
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
	struct scanner *scanner = context;

	platform_work_in_background();
	for (uint8_t i = 0; i < CONFIG_MATCHES_MAX; i++)
		if ((scanner->which >> i & 1) != 0)
			watch_files(scanner, i);
	(void)uv_timer_start(&scanner->timer, on_timer, 0, 0);
	(void)uv_run(&scanner->loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&scanner->loop);
	free(scanner);
}

/* Starts the scanner's loop and thread, and cleans up if the thread does not start. */
static int start(struct scanner *scanner)
{
	const uv_thread_options_t options = {.flags = UV_THREAD_HAS_STACK_SIZE,
	                                     .stack_size = STACK_BYTES};
	uv_thread_t thread;
	int failed = uv_loop_init(&scanner->loop);

	if (failed != 0)
		return failed;
	scanner->timer.data = scanner;
	(void)uv_timer_init(&scanner->loop, &scanner->timer);
	failed = uv_async_init(&scanner->loop, &scanner->closing, on_closing);
	if (failed == 0)
		failed = uv_thread_create_ex(&thread, &options, work, scanner);
	if (failed != 0) {
		uv_walk(&scanner->loop, close_handle, NULL);
		(void)uv_run(&scanner->loop, UV_RUN_DEFAULT);
		(void)uv_loop_close(&scanner->loop);
	}
	return failed;
}

enum code scanner_open(struct scanner **scanner, const struct config *config, uint32_t which,
                       struct span pause, struct error *error)
{
	struct scanner *made =
	    calloc(1, sizeof *made + config->match_count * sizeof made->matches[0]);

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->which = which;
	made->pause_ms = (uint64_t)pause.ns / MILLION;
	for (uint8_t i = 0; i < config->match_count; i++) {
		made->matches[i] = config->matches[i];
		made->samples[i].match = &made->matches[i];
	}
	const int failed = start(made);
	if (failed != 0) {
		free(made);
		return error_set(error, CODE_SYSTEM, "cannot start a thread to scan files: %s",
		                 uv_strerror(failed));
	}
	*scanner = made;
	return CODE_OK;
}

void scanner_take(struct scanner *scanner, void *context,
                  void (*take)(void *context, uint8_t match, const struct match_content *content))
{
	if (scanner == NULL || atomic_exchange(&scanner->is_locked, true))
		return;
	for (uint8_t i = 0; i < CONFIG_MATCHES_MAX && scanner->is_new; i++)
		if ((scanner->which >> i & 1) != 0)
			take(context, i, &scanner->contents[i]);
	scanner->is_new = false;
	atomic_store(&scanner->is_locked, false);
}

/* The thread frees the scanner only after this signal, and libuv closes the handle only when this
 * call no longer uses it. */
void scanner_close(struct scanner *scanner)
{
	if (scanner != NULL)
		(void)uv_async_send(&scanner->closing);
}

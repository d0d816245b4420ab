/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of guard_host.h with a worker of the test's own: this very program.
 */
#include "daemon/platform/guard_host.h"

#include <check.h>
#include <string.h>

#include "daemon/platform/loop.h"
#include "daemon/platform/platform.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 20000, HELD_MS = 100, EXIT_ASKED = 5, EXIT_LOST = 9 };
/* For one time: a wait may end a tick of the system early. */
enum { WAITS_MAX = 5 };

/* --- the worker */

static void on_asked(void *context, enum host_request request)
{
	uv_loop_t *loop = context;
	if (request == HOST_STOP)
		uv_stop(loop);
}

/* Works until it is asked to end. */
static int work(void)
{
	bool is_managed;
	uv_loop_t loop;
	struct host_requests *requests;
	struct guard_channel *channel = guard_channel_open(&is_managed);
	if (channel == NULL || guard_channel_is_dead(channel) || uv_loop_init(&loop) != 0 ||
	    host_requests_open(&requests, &loop, HOST_STOP, on_asked, &loop, NULL) != CODE_OK)
		return EXIT_LOST;
	guard_channel_ready(channel);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	return EXIT_ASKED;
}

/* --- the guard */

static struct guard_host *host;
static struct worker_id worker;

static void open_guard(void)
{
	char lacking[256];
	struct error error;
	ck_assert_msg(guard_host_open(&host, lacking, sizeof lacking, &error) == CODE_OK, "%s",
	              error.text);
}

static void close_guard(void)
{
	guard_host_close(host);
}

static struct instant in(int64_t ms)
{
	return instant_plus(platform_now(), span_ms(ms));
}

static struct worker_end until(enum guard_wake wanted)
{
	struct worker_end end = {0};
	const struct instant limit = in(PATIENCE_MS);
	while ((guard_host_wait(host, limit, &end) & wanted) == 0)
		ck_assert_msg(instant_before(platform_now(), limit), "waited in vain");
	return end;
}

static struct instant do_nothing(void *context)
{
	(void)context;
	return INSTANT_NEVER;
}

static const struct guard_duty duty = {.run = do_nothing};

/* It is held before, and says nothing. */
static void start(void)
{
	char name[] = "worker of a test", word[] = "worker";
	char *const argv[] = {name, word, NULL};
	struct worker_end end;
	struct error error;
	ck_assert_msg(guard_host_spawn(host, argv, &duty, &worker, &error) == CODE_OK, "%s",
	              error.text);
	const struct instant held = in(HELD_MS);
	while (instant_before(platform_now(), held))
		ck_assert_uint_eq(guard_host_wait(host, held, &end) & ~(unsigned)WAKE_TIME, 0);
	guard_host_go(host);
	(void)until(WAKE_WORKER_READY);
	ck_assert(guard_host_worker_lives(&worker));
}

START_TEST(a_worker_ends_when_it_is_asked)
{
	start();
	guard_host_ask_worker(host);
	const struct worker_end end = until(WAKE_WORKER_ENDED);
	ck_assert(end.exited);
	ck_assert_int_eq(end.status, EXIT_ASKED);
	ck_assert(!guard_host_worker_lives(&worker));
}
END_TEST

START_TEST(a_worker_that_is_killed_did_not_exit)
{
	start();
	guard_host_kill_worker(host);
	const struct worker_end end = until(WAKE_WORKER_ENDED);
	ck_assert(!end.exited && end.cause[0] != '\0');
}
END_TEST

START_TEST(the_worker_of_another_guard_is_ended)
{
	start();
	const struct instant limit = in(PATIENCE_MS);
	while (!guard_host_end_orphan(&worker, NULL))
		ck_assert(instant_before(platform_now(), limit));
	(void)until(WAKE_WORKER_ENDED);
	worker.started++; /* another process with that number */
	ck_assert(guard_host_end_orphan(&worker, NULL));
}
END_TEST

START_TEST(a_wait_ends_at_its_time_and_hides_no_news)
{
	struct worker_end end;
	start();
	const struct instant at = in(HELD_MS);
	for (int waits = 0; instant_before(platform_now(), at); waits++) {
		ck_assert_int_lt(waits, WAITS_MAX);
		ck_assert_uint_eq(guard_host_wait(host, at, &end), WAKE_TIME);
	}
	ck_assert_uint_eq(guard_host_wait(host, INSTANT_PAST, &end), WAKE_TIME);
	guard_host_kill_worker(host);
	const struct instant limit = in(PATIENCE_MS);
	while (guard_host_worker_lives(&worker))
		ck_assert(instant_before(platform_now(), limit));
	ck_assert_uint_eq(guard_host_wait(host, INSTANT_PAST, &end), WAKE_TIME | WAKE_WORKER_ENDED);
}
END_TEST

int main(int count, char **words)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_worker_ends_when_it_is_asked,
	    a_worker_that_is_killed_did_not_exit,
	    the_worker_of_another_guard_is_ended,
	    a_wait_ends_at_its_time_and_hides_no_news,
	};
	const struct suite suite = {
	    .name = "guard of Windows", .setup = open_guard, .teardown = close_guard};
	if (count > 1 && strcmp(words[1], "worker") == 0)
		return work();
	return suite_run(&suite, tests);
}

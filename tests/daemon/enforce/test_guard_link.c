/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How long a worker waits for its leases before it ends for the next one. The guard is a stand-in,
 * and the test lets the timer expire.
 */
#include "daemon/enforce/guard_link.h"

#include <check.h>
#include <unistd.h>

#include "daemon/io/log.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/process.h"
#include "tests/suite.h"

struct guard_channel {
	bool is_replaced;
};

enum code guard_channel_watch(struct guard_channel *channel, uv_loop_t *loop,
                              void (*gone)(void *context), void *context, struct error *error)
{
	(void)channel, (void)loop, (void)gone, (void)context, (void)error;
	return CODE_OK;
}

void guard_channel_close(struct guard_channel *channel)
{
	(void)channel;
}

void guard_channel_ready(struct guard_channel *channel)
{
	(void)channel;
}

void guard_channel_wake(struct guard_channel *channel)
{
	(void)channel;
}

void guard_channel_replace(struct guard_channel *channel)
{
	channel->is_replaced = true;
}

bool guard_channel_may_exit(const struct guard_channel *channel)
{
	return channel->is_replaced;
}

bool guard_channel_is_dead(const struct guard_channel *channel)
{
	(void)channel;
	return false;
}

enum code guard_channel_start_installed(char *const argv[], int64_t *pid, struct error *error)
{
	(void)argv, (void)error;
	*pid = 0;
	return CODE_OK;
}

bool guard_channel_collect(int64_t pid)
{
	(void)pid;
	return true;
}

/* The log refers to this function, whose file would bring the real channel into the program. */
enum code platform_hold_processor(enum hold_rank rank, struct error *error)
{
	(void)rank, (void)error;
	return CODE_OK;
}

static bool never(void *context)
{
	(void)context;
	return false;
}

static void replaced(void *context)
{
	(void)context;
}

static uint64_t seconds_waited(int64_t heartbeat_ms)
{
	struct guard_channel channel = {0};
	struct guard_link link = {0};
	uv_loop_t loop;
	uint64_t waited_ms = 0;
	struct guard_link_settings settings = {.loop = &loop,
	                                       .channel = &channel,
	                                       .heartbeat = span_ms(heartbeat_ms),
	                                       .hooks = {.prolong = never, .replaced = replaced}};

	ck_assert_int_eq(uv_loop_init(&loop), 0);
	ck_assert_int_eq(log_open(&settings.log, STDERR_FILENO, LEVEL_ERROR, NULL), CODE_OK);
	ck_assert_int_eq(guard_link_open(&link, &settings, NULL), CODE_OK);
	ck_assert(guard_link_replace(&link));
	while (!channel.is_replaced) {
		waited_ms += uv_timer_get_due_in(&link.timer);
		link.timer.timer_cb(&link.timer);
	}
	guard_link_close(&link);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(uv_loop_close(&loop), 0);
	log_close(settings.log);
	return waited_ms / 1000;
}

START_TEST(a_reload_waits_five_seconds_or_two_heartbeats)
{
	ck_assert_uint_eq(seconds_waited(200), 5);
	ck_assert_uint_eq(seconds_waited(8000), 16);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_reload_waits_five_seconds_or_two_heartbeats,
	};
	return suite_run(&(struct suite){.name = "guard_link"}, tests);
}

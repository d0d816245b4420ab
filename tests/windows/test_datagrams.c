/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reading datagrams (sockets.h), on loopback.
 */
#include "daemon/platform/sockets.h"

#include <check.h>
#include <string.h>

#include "config/value.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 20000, BURST = 100, BURST_TURNS = 5, LONGEST = 65507 };

static struct ear {
	struct loop_fixture loop;
	struct udp_reader reader;
	struct sockaddr_in at;
	SOCKET mouth;
	unsigned heard, wanted, lent;
	size_t length; /* of the last */
	bool has_all, is_closed;
	bool stops; /* at the next datagram */
} ear;

static void lend(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	static char room[LONGEST];
	(void)handle, (void)suggested;
	ear.lent++;
	*buffer = uv_buf_init(room, sizeof room);
}

/* Each ends with its number. */
static void received(uv_udp_t *udp, ssize_t length, const uv_buf_t *buffer,
                     const struct sockaddr *from, unsigned flags)
{
	struct sockaddr_in mouth;
	int size = sizeof mouth;
	if (from == NULL)
		return;
	ck_assert_int_eq(getsockname(ear.mouth, (struct sockaddr *)&mouth, &size), 0);
	ck_assert_uint_eq(((const struct sockaddr_in *)from)->sin_port, mouth.sin_port);
	ck_assert_uint_eq(flags, 0);
	if (length > 0)
		ck_assert_int_eq(buffer->base[length - 1], (int)ear.heard);
	ear.length = (size_t)length;
	ear.has_all = ++ear.heard == ear.wanted;
	if (ear.stops)
		ck_assert_int_eq(uv_udp_recv_stop(udp), 0);
}

static void open_ear(void)
{
	struct address address;
	int size = sizeof ear.at;
	ear = (struct ear){.reader = {.lend = lend, .received = received}};
	loop_fixture_open(&ear.loop);
	ck_assert_int_eq(value_address("127.0.0.1", &address, NULL), CODE_OK);
	ck_assert_int_eq(uv_udp_init(&ear.loop.loop, &ear.reader.udp), 0);
	ck_assert_int_eq(platform_udp_open(&ear.reader.udp, &address, 0, 0, NULL), CODE_OK);
	ck_assert_int_eq(uv_udp_getsockname(&ear.reader.udp, (struct sockaddr *)&ear.at, &size), 0);
	ck_assert_int_eq(platform_udp_read(&ear.reader), 0);
	ear.mouth = socket(AF_INET, SOCK_DGRAM, 0);
}

static void on_closed(uv_handle_t *handle)
{
	(void)handle;
	platform_udp_closed(&ear.reader);
	ear.is_closed = true;
}

/* A read is pending. */
static void close_ear(void)
{
	(void)closesocket(ear.mouth);
	uv_close((uv_handle_t *)&ear.reader.udp, on_closed);
	ck_assert(loop_fixture_run(&ear.loop, &ear.is_closed, PATIENCE_MS));
	ck_assert_uint_eq(ear.heard, ear.wanted);
	loop_fixture_close(&ear.loop);
}

static void say(int length)
{
	static char bytes[LONGEST];
	memset(bytes, (int)ear.wanted++, sizeof bytes);
	ck_assert_int_eq(
	    sendto(ear.mouth, bytes, length, 0, (struct sockaddr *)&ear.at, sizeof ear.at), length);
}

static void hear_all(void)
{
	ear.has_all = false;
	ck_assert(loop_fixture_run(&ear.loop, &ear.has_all, PATIENCE_MS));
}

START_TEST(the_read_that_waits_gets_the_datagram_whatever_its_length)
{
	static const int lengths[] = {200, 0, LONGEST, 1};
	for (size_t i = 0; i < sizeof lengths / sizeof *lengths; i++) {
		say(lengths[i]);
		hear_all();
		ck_assert_uint_eq(ear.length, (size_t)lengths[i]);
	}
	ck_assert_uint_eq(ear.lent, 0); /* else libuv has read for itself */
}
END_TEST

START_TEST(a_burst_arrives_once_and_in_order)
{
	for (int i = 0; i < BURST; i++)
		say(100);
	hear_all();
}
END_TEST

static uint64_t turns(void)
{
	uv_metrics_t metrics;
	ck_assert_int_eq(uv_metrics_info(&ear.loop.loop, &metrics), 0);
	return metrics.loop_count;
}

START_TEST(a_backlog_is_read_in_batches_and_what_follows_is_not)
{
	for (int i = 0; i < BURST; i++)
		say(100);
	hear_all();
	ck_assert_uint_le(turns(), BURST_TURNS);
	ear.lent = 0;
	say(100);
	hear_all();
	ck_assert_uint_eq(ear.lent, 0);
}
END_TEST

/* As after an error: libuv stops when a read has ended, and posts no other. */
START_TEST(reading_begins_again_after_it_has_stopped)
{
	ear.stops = true;
	say(100);
	hear_all();
	ear.stops = false;
	for (int i = 0; i < BURST; i++)
		say(100);
	ck_assert_int_eq(platform_udp_read(&ear.reader), 0);
	hear_all();
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_read_that_waits_gets_the_datagram_whatever_its_length,
	    a_burst_arrives_once_and_in_order,
	    a_backlog_is_read_in_batches_and_what_follows_is_not,
	    reading_begins_again_after_it_has_stopped,
	};
	const struct suite suite = {
	    .name = "datagrams of Windows", .setup = open_ear, .teardown = close_ear};
	return suite_run(&suite, tests);
}

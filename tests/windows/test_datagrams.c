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

enum { PATIENCE_MS = 20000, BURST = 100, LONGEST = 65507 };

static struct subscriber {
	struct loop_fixture loop;
	uv_udp_t udp;
	struct sockaddr_in at;
	SOCKET mouth;
	unsigned heard, wanted;
	size_t length; /* of the last */
	bool has_all, is_closed;
	bool stops; /* at the next datagram */
} subscriber;

static void lend(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	static char room[LONGEST];
	(void)handle, (void)suggested;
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
	ck_assert_int_eq(getsockname(subscriber.mouth, (struct sockaddr *)&mouth, &size), 0);
	ck_assert_uint_eq(((const struct sockaddr_in *)from)->sin_port, mouth.sin_port);
	ck_assert_uint_eq(flags, 0);
	if (length > 0)
		ck_assert_int_eq(buffer->base[length - 1], (int)subscriber.heard);
	subscriber.length = (size_t)length;
	subscriber.has_all = ++subscriber.heard == subscriber.wanted;
	if (subscriber.stops)
		ck_assert_int_eq(uv_udp_recv_stop(udp), 0);
}

static void open_ear(void)
{
	struct address address;
	int size = sizeof subscriber.at;
	subscriber = (struct subscriber){0};
	loop_fixture_open(&subscriber.loop);
	ck_assert_int_eq(value_address("127.0.0.1", &address, NULL), CODE_OK);
	ck_assert_int_eq(uv_udp_init(&subscriber.loop.loop, &subscriber.udp), 0);
	ck_assert_int_eq(platform_udp_open(&subscriber.udp, NULL, &address, 0, 0, NULL), CODE_OK);
	ck_assert_int_eq(
	    uv_udp_getsockname(&subscriber.udp, (struct sockaddr *)&subscriber.at, &size), 0);
	ck_assert_int_eq(uv_udp_recv_start(&subscriber.udp, lend, received), 0);
	subscriber.mouth = socket(AF_INET, SOCK_DGRAM, 0);
}

static void on_closed(uv_handle_t *handle)
{
	(void)handle;
	subscriber.is_closed = true;
}

/* A read is pending. */
static void close_ear(void)
{
	(void)closesocket(subscriber.mouth);
	platform_udp_close(&subscriber.udp, on_closed);
	ck_assert(loop_fixture_run(&subscriber.loop, &subscriber.is_closed, PATIENCE_MS));
	ck_assert_uint_eq(subscriber.heard, subscriber.wanted);
	loop_fixture_close(&subscriber.loop);
}

static void say(int length)
{
	static char bytes[LONGEST];
	memset(bytes, (int)subscriber.wanted++, sizeof bytes);
	ck_assert_int_eq(sendto(subscriber.mouth, bytes, length, 0,
	                        (struct sockaddr *)&subscriber.at, sizeof subscriber.at),
	                 length);
}

static void hear_all(void)
{
	subscriber.has_all = false;
	ck_assert(loop_fixture_run(&subscriber.loop, &subscriber.has_all, PATIENCE_MS));
}

START_TEST(a_datagram_arrives_whatever_its_length)
{
	static const int lengths[] = {200, 0, LONGEST, 1};
	for (size_t i = 0; i < sizeof lengths / sizeof *lengths; i++) {
		say(lengths[i]);
		hear_all();
		ck_assert_uint_eq(subscriber.length, (size_t)lengths[i]);
	}
}
END_TEST

START_TEST(a_burst_arrives_once_and_in_order)
{
	for (int i = 0; i < BURST; i++)
		say(100);
	hear_all();
}
END_TEST

/* As after an error: libuv stops when a read has ended, and posts no other. */
START_TEST(reading_begins_again_after_it_has_stopped)
{
	subscriber.stops = true;
	say(100);
	hear_all();
	subscriber.stops = false;
	for (int i = 0; i < BURST; i++)
		say(100);
	ck_assert_int_eq(uv_udp_recv_start(&subscriber.udp, lend, received), 0);
	hear_all();
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_datagram_arrives_whatever_its_length,
	    a_burst_arrives_once_and_in_order,
	    reading_begins_again_after_it_has_stopped,
	};
	const struct suite suite = {
	    .name = "datagrams of Windows", .setup = open_ear, .teardown = close_ear};
	return suite_run(&suite, tests);
}

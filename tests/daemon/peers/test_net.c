/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sockets of a member, with other members and strangers on loopback.
 */
#include "daemon/peers/udp/net.h"

#include <check.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "config/value.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/suite.h"

enum {
	PORT = 7360,
	MEMBERS = 3,
	STRANGER = MEMBERS,
	/* Twice what the largest queue has room for. */
	FLOOD = 30000,
	PATIENCE_MS = 10000,
};

/* Of the member that is tested, two others, and a stranger. */
static const char *const hosts[][MEMBERS + 1] = {
    {"127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4"},
    {"fd00:9::1", "fd00:9::2", "fd00:9::3", "fd00:9::4"},
};

struct ear {
	struct loop_fixture loop;
	struct net *net;
	unsigned heard[MEMBERS + 1]; /* of whom */
	bool has_last, is_closed;
};

static struct config config;

static void received(void *context, struct arrival arrival, const uint8_t *bytes, size_t length)
{
	struct ear *ear = context;
	ck_assert_uint_eq(arrival.path, 0);
	ear->heard[arrival.source == NO_MEMBER ? STRANGER : arrival.source]++;
	ear->has_last |= bytes[length - 1] == '!';
}

static enum code ear_open(struct ear *ear, int family)
{
	const struct net_hooks hooks = {.context = ear, .received = received};
	memset(ear, 0, sizeof *ear);
	memset(&config, 0, sizeof config);
	config.setup.member_count = MEMBERS;
	for (int i = 0; i < MEMBERS; i++) {
		config.members[i].address_count = 1;
		config.members[i].port = PORT;
		ck_assert_int_eq(
		    value_address(hosts[family][i], &config.members[i].addresses[0], NULL),
		    CODE_OK);
	}
	loop_fixture_open(&ear->loop);
	return net_open(&ear->net, &ear->loop.loop, &config, &hooks, NULL);
}

static void closed(void *context)
{
	struct ear *ear = context;
	ear->is_closed = true;
}

static void ear_close(struct ear *ear)
{
	net_close(ear->net, closed, ear);
	ck_assert(loop_fixture_run(&ear->loop, &ear->is_closed, PATIENCE_MS));
	loop_fixture_close(&ear->loop);
}

static struct addrinfo *find(const char *host, const char *port)
{
	const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
	                               .ai_socktype = SOCK_DGRAM};
	struct addrinfo *found;
	ck_assert_int_eq(getaddrinfo(host, port, &hints, &found), 0);
	return found;
}

static void say(int family, int who, const char *text, int times)
{
	struct addrinfo *from = find(hosts[family][who], "0"), *to = find(hosts[family][0], "7360");
	const int fd = socket(from->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	const ssize_t length = (ssize_t)strlen(text);
	ck_assert_int_eq(bind(fd, from->ai_addr, from->ai_addrlen), 0);
	/* Loopback delivers before sendto returns. */
	for (int i = 0; i < times; i++)
		ck_assert_int_eq(sendto(fd, text, (size_t)length, 0, to->ai_addr, to->ai_addrlen),
		                 length);
	close(fd);
	freeaddrinfo(from);
	freeaddrinfo(to);
}

static void enter(void)
{
	net_fixture_enter();
	for (int i = 0; i <= MEMBERS; i++) {
		char words[64];
		(void)snprintf(words, sizeof words, "addr add %s/128 dev lo nodad", hosts[1][i]);
		net_fixture_ip(words);
	}
}

/* Fault 60: with a queue for all, none of the others would get in. */
START_TEST(a_flood_from_one_address_pushes_out_no_datagram_of_others)
{
	struct ear ear;
	const int flooder = _i % 2 == 0 ? 1 : STRANGER;
	enter();
	ck_assert_int_eq(ear_open(&ear, _i / 2), CODE_OK);
	say(_i / 2, flooder, "FOVD.", FLOOD);
	say(_i / 2, 2, "FOVD!", 1);
	ck_assert(loop_fixture_run(&ear.loop, &ear.has_last, PATIENCE_MS));
	ck_assert_uint_eq(ear.heard[2], 1);
	ck_assert_uint_gt(ear.heard[flooder], 0);
	/* Nor do they wait for what the flood left in its queue. */
	ck_assert_uint_lt(ear.heard[flooder], 200);
	ear_close(&ear);
}
END_TEST

static void stop_reading(uv_handle_t *handle, void *unused)
{
	(void)unused;
	if (handle->type == UV_UDP)
		ck_assert_int_eq(uv_udp_recv_stop((uv_udp_t *)handle), 0);
}

/* As libuv does on Windows after an error. */
START_TEST(a_socket_that_stopped_reading_reads_again_with_the_next_heartbeat)
{
	static struct statement statement;
	static struct admission admission;
	struct ear ear;
	enter();
	ck_assert_int_eq(ear_open(&ear, 0), CODE_OK);
	uv_walk(&ear.loop.loop, stop_reading, NULL);
	net_send(ear.net, &statement, &admission);
	say(0, STRANGER, "FOVD!", 1);
	ck_assert(loop_fixture_run(&ear.loop, &ear.has_last, PATIENCE_MS));
	ear_close(&ear);
}
END_TEST

START_TEST(everybody_is_heard)
{
	struct ear ear;
	enter();
	ck_assert_int_eq(ear_open(&ear, _i), CODE_OK);
	for (int who = 1; who < STRANGER; who++)
		say(_i, who, "FOVD.", who);
	say(_i, STRANGER, "FOVD.", STRANGER);
	say(_i, STRANGER, "FOVD!", 1);
	ck_assert(loop_fixture_run(&ear.loop, &ear.has_last, PATIENCE_MS));
	ear.has_last = false;
	say(_i, 1, "FOVD!", 1);
	ck_assert(loop_fixture_run(&ear.loop, &ear.has_last, PATIENCE_MS));
	ck_assert_uint_eq(ear.heard[1], 1 + 1);
	ck_assert_uint_eq(ear.heard[2], 2);
	ck_assert_uint_eq(ear.heard[STRANGER], STRANGER + 1);
	ear_close(&ear);
}
END_TEST

START_TEST(a_second_daemon_of_the_same_user_does_not_share_the_port)
{
	struct ear first, second;
	enter();
	ck_assert_int_eq(ear_open(&first, 0), CODE_OK);
	ck_assert_int_eq(ear_open(&second, 0), CODE_EXISTS);
	uv_run(&second.loop.loop, UV_RUN_DEFAULT); /* what it had opened is freed there */
	loop_fixture_close(&second.loop);
	ear_close(&first);
}
END_TEST

/* The child is one that a killed worker had made, and that has not run its program yet. */
START_TEST(a_new_worker_waits_for_a_port_that_is_about_to_be_free)
{
	struct ear ear;
	enter();
	ck_assert_int_eq(ear_open(&ear, 0), CODE_OK);
	const pid_t child = fork();
	ck_assert_int_ge(child, 0);
	if (child == 0) {
		uv_sleep(20);
		_exit(0);
	}
	ear_close(&ear);
	ck_assert_int_eq(ear_open(&ear, 0), CODE_OK);
	ear_close(&ear);
	ck_assert_int_eq(waitpid(child, NULL, 0), child);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_second_daemon_of_the_same_user_does_not_share_the_port,
	    a_new_worker_waits_for_a_port_that_is_about_to_be_free,
	    a_socket_that_stopped_reading_reads_again_with_the_next_heartbeat,
	};
	const struct suite suite = {
	    .name = "net",
	    .seconds = 30,
	    .is_possible = net_fixture_is_possible,
	    .loops = {{a_flood_from_one_address_pushes_out_no_datagram_of_others, 4},
	              {everybody_is_heard, 2}},
	};
	return suite_run(&suite, tests);
}

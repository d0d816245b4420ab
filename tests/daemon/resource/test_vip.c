/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Announcements and rivals of a virtual address, in a network of its own.
 */
#include "daemon/resource/engine/runner.h"

#include <check.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/platform/network.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

static struct stage *open_lab(void)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	stage_open(stage);
	return stage;
}

/* Requests of gratuitous ARP from left0 that wait to be read; an announcement is one request, one
 * reply. */
static unsigned count_announcements(int ear)
{
	uint8_t frame[256], mac[6];
	unsigned count = 0;
	net_fixture_mac("left0", mac);
	for (;;) {
		ssize_t length = recv(ear, frame, sizeof frame, MSG_DONTWAIT);
		if (length < 0)
			return count;
		count += length >= 42 && frame[12] == 8 && frame[13] == 6 && frame[21] == 1 &&
		         memcmp(frame + 28, frame + 38, 4) == 0 && memcmp(frame + 6, mac, 6) == 0;
	}
}

/* If the announcements never come, the time limit of Check fails the test. */
static void await_announcements(struct stage *stage, int ear, unsigned wanted)
{
	for (unsigned count = 0; count < wanted; count += count_announcements(ear))
		stage_for(stage, 10);
}

START_TEST(an_address_is_announced_in_a_burst_of_five)
{
	struct stage *stage = open_lab();
	int ear = net_fixture_listen("right0");
	runner_start(stage->runner, 0, 1);
	unsigned count = count_announcements(ear);
	ck_assert_uint_ge(count, 1); /* at once */
	/* At 100 ms, 500 ms, 1 s and 3 s; a busy machine is late, and then so is the next. */
	while (count < 5) {
		stage_for(stage, 50);
		count += count_announcements(ear);
	}
	stage_for(stage, 500);
	ck_assert_uint_eq(count + count_announcements(ear), 5);
	stage_release(stage, 0, 1, false);
	stage_for(stage, 200);
	ck_assert_uint_eq(count_announcements(ear), 0);
	close(ear);
	stage_close(stage);
}
END_TEST

START_TEST(nothing_is_announced_without_the_right_to_act)
{
	struct stage *stage = open_lab();
	stage_start(stage, 0, 1);
	int ear = net_fixture_listen("right0");
	stage->roles[0].may_act = false; /* as after a pause in which the lease ran out */
	stage_for(stage, 300);
	ck_assert_uint_eq(count_announcements(ear), 0);
	stage_release(stage, 0, 1, true);
	close(ear);
	stage_close(stage);
}
END_TEST

START_TEST(an_address_that_comes_back_in_a_moment_is_announced_at_once)
{
	struct stage *stage = open_lab();
	stage_start(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	int ear = net_fixture_listen("right0");
	stage_start(stage, 0, 2);
	/* Clients send to where it was until they hear of this. */
	ck_assert_uint_eq(count_announcements(ear), 1);
	stage_release(stage, 0, 2, false);
	close(ear);
	stage_close(stage);
}
END_TEST

static bool has_started(struct stage *stage)
{
	return stage->roles[0].started > 0;
}

START_TEST(a_start_that_outlasts_a_heartbeat_returns_to_the_loop)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	stage->config.setup.timing.heartbeat = (struct span){1};
	stage_vip(stage, 0, "a", "10.9.0.100/24");
	stage_vip(stage, 0, "b", "10.9.0.101/24");
	stage_vip(stage, 0, "c", "10.9.0.102/24");
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	ck_assert(stage_has_address("10.9.0.100") && !stage_has_address("10.9.0.102"));
	stage_release(stage, 0, 1, false);
	ck_assert(!stage_has_address("10.9.0.100") && !stage_has_address("10.9.0.102"));
	runner_start(stage->runner, 0, 2);
	stage_until(stage, has_started, "the rest follows");
	ck_assert(stage_has_address("10.9.0.102"));
	stage_release(stage, 0, 2, false);
	stage_close(stage);
}
END_TEST

/* Fault 38: an announcement could not leave. */
START_TEST(carrier_that_comes_back_begins_a_new_burst)
{
	struct stage *stage = open_lab();
	stage_start(stage, 0, 1);
	stage_for(stage, 700);
	net_fixture_ip("link set right0 down");
	stage_until(stage, stage_is_unfit, "carrier is lost");
	net_fixture_ip("link set right0 up");
	int ear = net_fixture_listen("right0");
	stage_until(stage, stage_is_fit, "carrier is back");
	await_announcements(stage, ear, 3); /* the first burst had at most two left */
	stage_release(stage, 0, 1, false);
	close(ear);
	stage_close(stage);
}
END_TEST

/* Fault 36: another station has the address. */
START_TEST(a_rival_is_answered_by_a_burst_and_never_by_a_storm)
{
	struct stage *stage = open_lab();
	stage_start(stage, 0, 1);
	stage_for(stage, 700);
	int ear = net_fixture_listen("right0");
	uint8_t frame[42] = {
	    0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 2,  2, 3, 4,   5, 6, 8, 6, /* Ethernet */
	    0,    1,    8,    0,    6,    4,    0,  1,                     /* request */
	    2,    2,    3,    4,    5,    6,    10, 9, 0, 100,             /* sender */
	    0,    0,    0,    0,    0,    0,    10, 9, 0, 100,             /* target */
	};
	uint64_t begin = uv_hrtime();
	for (int i = 0; i < 50; i++) {
		net_fixture_send("right0", frame, sizeof frame);
		stage_for(stage, 5);
	}
	ck_assert(stage_logged(stage, "MAC address 02:02:03:04:05:06 claims 10.9.0.100"));
	unsigned count = count_announcements(ear);
	ck_assert_uint_ge(count, 2);
	/* At most a burst a second, of which three fall into its first second. */
	ck_assert_uint_le(count, 3 * (1 + (uv_hrtime() - begin) / 900000000));
	struct address_conflict conflict = stage_view(stage, "ip").conflict;
	char mac[MAC_TEXT_BYTES];
	mac_format(conflict.mac, mac);
	ck_assert_str_eq(mac, "02:02:03:04:05:06");
	ck_assert_uint_ge(conflict.signs, 10);
	ck_assert_uint_le(conflict.signs, 50);
	stage_release(stage, 0, 1, false);
	close(ear);
	stage_close(stage);
}
END_TEST

/* As another station. Only the kernel, which drops it, looks at the checksum. */
static void advertise(const struct address *address)
{
	uint8_t frame[86] = {0x33, 0x33, 0, 0, 0, 1, 2, 2, 3, 4, 5, 6, 0x86, 0xdd, 0x60};
	frame[19] = 32;
	frame[20] = 58;
	frame[54] = 136;
	memcpy(frame + 62, address->bytes, 16);
	net_fixture_send("right0", frame, sizeof frame);
}

static bool has_sign(struct stage *stage)
{
	return stage_view(stage, "one").conflict.signs + stage_view(stage, "two").conflict.signs >
	       0;
}

/* The kernel's filter cannot tell these two apart. */
START_TEST(a_rival_counts_for_the_address_that_it_claims_and_no_other)
{
	static const char *const names[] = {"one", "two"};
	net_fixture_enter();
	struct stage *stage = stage_new();
	stage_vip(stage, 0, "one", "fd00:9::100/64");
	stage_vip(stage, 0, "two", "fd00:9::1:0:100/64");
	stage_open(stage);
	stage_start(stage, 0, 1);
	advertise(&stage->config.resources[_i].address);
	stage_until(stage, has_sign, "a rival is heard");
	ck_assert_uint_eq(stage_view(stage, names[_i]).conflict.signs, 1);
	ck_assert_uint_eq(stage_view(stage, names[1 - _i]).conflict.signs, 0);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_rival_of_an_ipv6_address_is_counted_while_it_is_here)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	stage_vip(stage, 0, "ip", "fd00:9::100/64");
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_for(stage, 50);
	ck_assert_uint_eq(stage_view(stage, "ip").conflict.signs, 0);
	advertise(&stage->config.resources[0].address);
	stage_until_logged(stage, "claims fd00:9::100 (seen 1 times)");
	ck_assert_uint_eq(stage_view(stage, "ip").conflict.signs, 1);
	stage_release(stage, 0, 1, false);
	advertise(&stage->config.resources[0].address);
	stage_for(stage, 50);
	ck_assert_uint_eq(stage_view(stage, "ip").conflict.signs, 1);
	stage_close(stage);
}
END_TEST

START_TEST(an_address_is_announced_again_when_asked_for)
{
	struct stage *stage = open_lab();
	ck_assert_uint_eq(runner_announce(stage->runner, 0), 0);
	stage_start(stage, 0, 1);
	stage_for(stage, 700);
	int ear = net_fixture_listen("right0");
	ck_assert_uint_eq(runner_announce(stage->runner, 0), 1);
	ck_assert_uint_eq(count_announcements(ear), 1);
	await_announcements(stage, ear, 4); /* the rest of the burst */
	stage_release(stage, 0, 1, false);
	ck_assert_uint_eq(runner_announce(stage->runner, 0), 0);
	close(ear);
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_address_is_announced_in_a_burst_of_five,
	    nothing_is_announced_without_the_right_to_act,
	    an_address_that_comes_back_in_a_moment_is_announced_at_once,
	    a_start_that_outlasts_a_heartbeat_returns_to_the_loop,
	    carrier_that_comes_back_begins_a_new_burst,
	    a_rival_is_answered_by_a_burst_and_never_by_a_storm,
	    a_rival_of_an_ipv6_address_is_counted_while_it_is_here,
	    an_address_is_announced_again_when_asked_for,
	};
	const struct suite suite = {
	    .name = "vip",
	    .seconds = 60,
	    .is_possible = net_fixture_is_possible,
	    .loops = {{a_rival_counts_for_the_address_that_it_claims_and_no_other, 2}},
	};
	return suite_run(&suite, tests);
}

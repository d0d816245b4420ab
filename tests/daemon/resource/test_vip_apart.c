/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role's address with a link address of its own, as the runner starts, repairs and releases it.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "daemon/resource/engine/runner.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

enum { ROUNDS = 20 };

static const uint8_t mac[MAC_ADDRESS_BYTES] = {2, 0x10, 0x20, 0x30, 0x40, 0x50};
static const char NAME[] = "vip-20304050";

static struct stage *open_lab(void)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct config_resource *ip = stage_vip(stage, 0, "ip", "10.9.0.100/24");
	ip->mac_is_virtual = true;
	memcpy(ip->mac, mac, sizeof ip->mac);
	stage_open(stage);
	return stage;
}

static bool is_up(struct stage *stage)
{
	(void)stage;
	return net_fixture_ip_says("address show up type macvlan", "10.9.0.100");
}

static bool is_removed(struct stage *stage)
{
	(void)stage;
	return !net_fixture_ip_says("link show", NAME);
}

START_TEST(it_comes_back_while_its_old_interface_is_being_removed)
{
	struct stage *stage = open_lab();
	for (unsigned i = 0; i < ROUNDS; i++) {
		stage_start(stage, 0, i + 1);
		ck_assert_msg(is_up(stage), "round %u", i);
		stage_release(stage, 0, i + 1, i % 2 == 0);
		ck_assert_msg(!is_up(stage), "round %u", i);
		stage_for(stage, i % 4 * 10);
	}
	stage_until(stage, is_removed, "the interface is removed");
	stage_close(stage);
}
END_TEST

static const char *const deeds[] = {"link set vip-20304050 down", "link del vip-20304050",
                                    "address flush dev vip-20304050"};

START_TEST(what_somebody_does_to_its_interface_is_put_right)
{
	struct stage *stage = open_lab();
	stage_start(stage, 0, 1);
	net_fixture_ip(deeds[_i]);
	ck_assert(!is_up(stage));
	stage_until(stage, is_up, "it is back");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* Its interface was switched off, or nobody came to that. */
START_TEST(the_next_worker_removes_what_one_left)
{
	struct stage *stage = open_lab();
	char report[STAGE_REPORT_BYTES];
	stage_start(stage, 0, 1);
	stage_forget(stage);
	if (_i == 1)
		net_fixture_ip(deeds[0]);
	ck_assert_int_eq(stage_clean(stage, NULL, report, NULL), CODE_OK);
	ck_assert(is_removed(stage));
	stage_again(stage);
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    it_comes_back_while_its_old_interface_is_being_removed,
	};
	const struct suite suite = {
	    .name = "vip apart",
	    .seconds = 60,
	    .is_possible = net_fixture_is_possible,
	    .loops = {{what_somebody_does_to_its_interface_is_put_right, 3},
	              {the_next_worker_removes_what_one_left, 2}},
	};
	return suite_run(&suite, tests);
}

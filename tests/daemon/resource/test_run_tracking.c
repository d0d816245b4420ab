/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What resources have up stands in the guard's ledger from before it is up until it is down, so
 * that the guard can end it; and what the guard ended does not come back without the right to act.
 */
#include "daemon/resource/tracking.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/enforce/lease_expiry.h"
#include "daemon/enforce/ledger.h"
#include "daemon/platform/network.h"
#include "daemon/platform/platform.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/daemon/fixtures/shared_memory_fixture.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

static struct stage *open_lab(void)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error;
	bool fresh;
	for (uint8_t i = 0; i < STAGE_ROLES; i++)
		stage->config.setup.roles[i].id = 100 + i;
	ck_assert_msg(shared_memory_open(&stage->memory, stage->directory, &fresh, &error) ==
	                  CODE_OK,
	              "%s", error.text);
	return stage;
}

static unsigned count(const struct stage *stage, enum ledger_state state)
{
	unsigned found = 0;
	for (size_t i = 0; i < LEDGER_ENTRIES; i++)
		found += atomic_load(&stage->memory->entries[i].state) == (uint32_t)state;
	return found;
}

/* The guard takes every lease for over. */
static void strike(struct stage *stage, unsigned scripts)
{
	struct network *network;
	ck_assert_int_eq(network_open(&network, NULL), CODE_OK);
	for (int i = 0; i < 3000; i++) {
		struct instant next = guard_enforce(stage->memory, network, platform_now(), true);
		if (next.ns == INSTANT_NEVER.ns)
			break;
		nanosleep(&(struct timespec){.tv_nsec = 5000000}, NULL);
	}
	network_close(network);
	/* What only `stop` brings down the guard leaves alone. */
	ck_assert_uint_eq(count(stage, LEDGER_UP), scripts);
}

START_TEST(what_is_up_is_in_the_ledger_and_what_is_down_is_not)
{
	struct stage *stage = open_lab();
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	stage_process(stage, 0, "db", "/bin/sleep 60");
	stage_script(stage, 0, "fs", "/bin/sh -c 'sleep 60 &'", "/bin/true");
	stage_open(stage);
	ck_assert(!ledger_is_used(stage->memory));
	stage_start(stage, 0, 1);
	const struct ledger_entry *ip = ledger_find(stage->memory, LEDGER_ADDRESS, "ip");
	const struct ledger_entry *db = ledger_find(stage->memory, LEDGER_CHILD, "db");
	ck_assert_ptr_nonnull(ip);
	ck_assert_uint_eq(ip->role, 100);
	ck_assert_str_eq(ip->address.interface, "left0");
	ck_assert_ptr_nonnull(db);
	ck_assert_int_eq(db->child.pid, stage_view(stage, "db").pid);
	ck_assert_ptr_nonnull(ledger_find(stage->memory, LEDGER_CHILD, "fs"));
	/* What its `stop` has to bring down, beside the process that its `start` left. */
	ck_assert_ptr_nonnull(ledger_find(stage->memory, LEDGER_SCRIPT, "fs"));
	ck_assert_uint_eq(count(stage, LEDGER_UP), 4);
	stage_release(stage, 0, 1, false);
	ck_assert(!ledger_is_used(stage->memory));
	stage_close(stage);
}
END_TEST

static bool is_failed(struct stage *stage)
{
	return stage->now->failed > 0;
}

START_TEST(what_has_no_place_in_the_ledger_is_not_started)
{
	struct stage *stage = open_lab();
	char text[64];
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	stage_process(stage, 1, "db", "/bin/sh -c 'echo ran >ran'");
	for (unsigned i = 0; i < LEDGER_ENTRIES; i++) {
		struct ledger_entry entry = {.kind = LEDGER_CHILD};
		snprintf(entry.resource, sizeof entry.resource, "r%u", i);
		ck_assert(ledger_add(stage->memory, &entry));
	}
	stage_open(stage);
	for (uint8_t role = 0; role < 2; role++) {
		stage->now = &stage->roles[role];
		runner_start(stage->runner, role, 1);
		stage_until(stage, is_failed, "the role fails");
		ck_assert_ptr_nonnull(
		    strstr(stage->now->why, "the guard process cannot track more than"));
		stage_release(stage, role, 1, false);
	}
	ck_assert(!stage_has_address("10.9.0.100"));
	ck_assert_str_eq(stage_file(stage, "ran", text, sizeof text), "");
	ck_assert_str_eq(stage_file(stage, "left.address.ip", text, sizeof text), "");
	ck_assert_str_eq(stage_file(stage, "left.process.db", text, sizeof text), "");
	stage_close(stage);
}
END_TEST

static bool has_file(struct stage *stage, const char *name, const char *line)
{
	char text[RECORD_BYTES];
	return strstr(stage_file(stage, name, text, sizeof text), line) != NULL;
}

static struct stage *open_prepared(uint64_t epoch)
{
	struct stage *stage = open_lab();
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	stage_open(stage);
	runner_prepare(stage->runner, 0, epoch);
	ck_assert(has_file(stage, "draft-left.address.ip", "end"));
	return stage;
}

START_TEST(a_draft_is_no_record_and_goes_with_the_runner)
{
	struct stage *stage = open_prepared(7);
	ck_assert(!has_file(stage, "left.address.ip", "end"));
	ck_assert(!ledger_is_used(stage->memory));
	ck_assert(!stage_has_address("10.9.0.100"));
	stage_forget(stage);
	ck_assert(!has_file(stage, "draft-left.address.ip", "end"));
	stage_again(stage);
	stage_close(stage);
}
END_TEST

START_TEST(the_next_worker_removes_the_drafts_of_a_killed_one)
{
	char report[STAGE_REPORT_BYTES];
	struct stage *stage = open_prepared(7);
	stage_forget(stage);
	stage_write(stage, "draft-left.address.renamed", "end");
	ck_assert_int_eq(stage_clean(stage, NULL, report, &(struct error){0}), CODE_OK);
	ck_assert(!has_file(stage, "draft-left.address.renamed", "end"));
	stage_again(stage);
	stage_close(stage);
}
END_TEST

START_TEST(a_draft_is_not_written_through_a_link)
{
	char link[FILE_PATH_BYTES];
	struct stage *stage = open_prepared(6);
	stage_write(stage, "victim", "unchanged");
	stage_remove(stage, "draft-left.address.ip");
	snprintf(link, sizeof link, "%s/draft-left.address.ip", stage->directory);
	ck_assert_int_eq(symlink("victim", link), 0);
	runner_prepare(stage->runner, 0, 7);
	ck_assert(has_file(stage, "victim", "unchanged"));
	ck_assert(has_file(stage, "draft-left.address.ip", "epoch 7\n"));
	stage_close(stage);
}
END_TEST

START_TEST(a_draft_becomes_the_record)
{
	struct stage *stage = open_prepared(7);
	stage_write(stage, "draft-left.address.ip", "drafted");
	stage_start(stage, 0, 7);
	ck_assert(has_file(stage, "left.address.ip", "drafted"));
	ck_assert_ptr_nonnull(ledger_find(stage->memory, LEDGER_ADDRESS, "ip"));
	stage_release(stage, 0, 7, false);
	stage_close(stage);
}
END_TEST

START_TEST(the_record_is_right_although_the_draft_is_old_or_gone)
{
	struct stage *stage = open_prepared(6);
	stage_start(stage, 0, 7);
	ck_assert(has_file(stage, "left.address.ip", "epoch 7\n"));
	ck_assert(!has_file(stage, "draft-left.address.ip", "end"));
	stage_release(stage, 0, 7, false);
	runner_prepare(stage->runner, 0, 8);
	stage_remove(stage, "draft-left.address.ip");
	stage_start(stage, 0, 8);
	ck_assert(has_file(stage, "left.address.ip", "epoch 8\n"));
	stage_release(stage, 0, 8, false);
	stage_close(stage);
}
END_TEST

static bool are_both_up(struct stage *stage)
{
	return count(stage, LEDGER_UP) == 2;
}

START_TEST(what_the_guard_ended_comes_back_only_with_the_right_to_act)
{
	struct stage *stage = open_lab();
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	stage_process(stage, 0, "db", "/bin/sh -c 'sleep 60 & wait'");
	stage_open(stage);
	stage_start(stage, 0, 1);
	int64_t pid = stage_view(stage, "db").pid;
	stage->roles[0].may_act = false;
	strike(stage, 0);
	ck_assert(!stage_has_address("10.9.0.100"));
	ck_assert(!stage_is_alive(pid));
	stage_until_logged(stage, "was killed by the guard process when the role's lease expired");
	stage_for(stage, 400);
	ck_assert(!stage_has_address("10.9.0.100"));
	ck_assert(!stage_view(stage, "db").has_pid);
	ck_assert_uint_eq(count(stage, LEDGER_UP), 0);
	stage->roles[0].may_act = true;
	stage_until(stage, are_both_up, "the address and the process are back");
	ck_assert(stage_has_address("10.9.0.100"));
	ck_assert(stage_view(stage, "db").has_pid);
	stage_release(stage, 0, 1, true);
	ck_assert(!ledger_is_used(stage->memory));
	stage_close(stage);
}
END_TEST

START_TEST(what_the_guard_ended_is_started_by_the_next_worker_that_still_may)
{
	struct stage *stage = open_lab();
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_forget(stage);
	strike(stage, 0);
	ck_assert(!stage_has_address("10.9.0.100"));
	stage_again(stage);
	stage_adopt(stage, 0, 1);
	ck_assert(stage_has_address("10.9.0.100"));
	ck_assert_uint_eq(count(stage, LEDGER_UP), 1);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* All processes of a script have entries of their own. */
START_TEST(the_guard_ends_what_a_script_left_and_its_command_under_way)
{
	struct stage *stage = open_lab();
	char text[64];
	struct config_resource *fs =
	    stage_script(stage, 0, "fs", "/bin/sh -c 'sleep 60 & echo $! >left'", "/bin/true");
	stage_command(&fs->status, "/bin/sh -c 'echo $$ >asked; exec sleep 60'");
	fs->status_timeout = span_ms(60000);
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_until_written(stage, "asked");
	long left = strtol(stage_file(stage, "left", text, sizeof text), NULL, 10);
	long asked = strtol(stage_file(stage, "asked", text, sizeof text), NULL, 10);
	ck_assert(stage_is_alive(left) && stage_is_alive(asked));
	ck_assert_ptr_nonnull(ledger_find(stage->memory, LEDGER_COMMAND, "fs"));
	stage->roles[0].may_act = false;
	strike(stage, 1);
	ck_assert(!stage_is_alive(left) && !stage_is_alive(asked));
	stage_release(stage, 0, 1, true);
	ck_assert(!ledger_is_used(stage->memory));
	stage_close(stage);
}
END_TEST

/* It is all that brings down what the script set up. */
START_TEST(the_guard_ends_what_a_script_left_and_lets_its_stop_go_on)
{
	struct stage *stage = open_lab();
	char text[64];
	stage_script(stage, 0, "fs", "/bin/sh -c 'sleep 60 &'",
	             "/bin/sh -c 'echo >stopping; until [ -e go ]; do sleep 0.02; done; "
	             "echo stopped >stopped'");
	stage_open(stage);
	stage_start(stage, 0, 1);
	runner_release(stage->runner, 0, 1, false, (struct span){0});
	stage_until_written(stage, "stopping");
	ck_assert_ptr_nonnull(ledger_find(stage->memory, LEDGER_CHILD, "fs"));
	strike(stage, 1);
	stage_write(stage, "go", "");
	stage_release(stage, 0, 1, true);
	ck_assert_str_eq(stage_file(stage, "stopped", text, sizeof text), "stopped\n");
	ck_assert(!ledger_is_used(stage->memory));
	stage_close(stage);
}
END_TEST

static bool is_asked(struct stage *stage)
{
	char text[64];
	return *stage_file(stage, "asked", text, sizeof text) != '\0';
}

/* Without its answer nothing would ever prove the resource down. */
START_TEST(the_guard_lets_the_monitor_go_on_that_confirms_a_stop)
{
	struct stage *stage = open_lab();
	char text[64];
	stage_ocf(stage, 0, "fs",
	          "case $1 in\n"
	          "stop) echo x >>$d/stops ;;\n"
	          "monitor) [ -e $d/stops ] || exit 0; echo x >$d/asked; "
	          "until [ -e $d/go ]; do sleep 0.02; done; exit 7 ;;\n"
	          "esac")
	    ->status_timeout = span_ms(5000);
	stage_open(stage);
	stage_start(stage, 0, 1);
	runner_release(stage->runner, 0, 1, false, (struct span){0});
	stage_until(stage, is_asked, "monitor is asked whether it is down");
	strike(stage, 1);
	stage_write(stage, "go", "");
	stage_release(stage, 0, 1, true);
	ck_assert_str_eq(stage_file(stage, "stops", text, sizeof text), "x\n");
	ck_assert(!ledger_is_used(stage->memory));
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_is_up_is_in_the_ledger_and_what_is_down_is_not,
	    what_has_no_place_in_the_ledger_is_not_started,
	    a_draft_is_no_record_and_goes_with_the_runner,
	    the_next_worker_removes_the_drafts_of_a_killed_one,
	    a_draft_is_not_written_through_a_link,
	    a_draft_becomes_the_record,
	    the_record_is_right_although_the_draft_is_old_or_gone,
	    what_the_guard_ended_comes_back_only_with_the_right_to_act,
	    what_the_guard_ended_is_started_by_the_next_worker_that_still_may,
	    the_guard_ends_what_a_script_left_and_its_command_under_way,
	    the_guard_ends_what_a_script_left_and_lets_its_stop_go_on,
	    the_guard_lets_the_monitor_go_on_that_confirms_a_stop,
	};
	const struct suite suite = {
	    .name = "trail",
	    .seconds = 60,
	    .is_possible = net_fixture_is_possible,
	};
	return suite_run(&suite, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a killed daemon left is released by the next before it does anything else.
 */
#include "daemon/resource/engine/runner.h"

#include <check.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "config/option.h"
#include "daemon/io/file.h"
#include "daemon/resource/run_record.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

/* Starts role 0 in a process that is killed once the role is up. */
static void leave_behind(struct stage *stage)
{
	int channel[2];
	char byte;
	ck_assert_int_eq(pipe(channel), 0);
	pid_t pid = fork();
	if (pid == 0) {
		ck_assert_int_eq(uv_loop_fork(&stage->loop), 0);
		stage_open(stage);
		stage_start(stage, 0, 1);
		stage_for(stage, 100);
		if (write(channel[1], "u", 1) == 1)
			pause();
		_exit(1);
	}
	close(channel[1]);
	ck_assert_int_eq(read(channel[0], &byte, 1), 1);
	close(channel[0]);
	kill(pid, SIGKILL);
	waitpid(pid, NULL, 0);
}

/* The stage without ever opening a runner in this process. */
static void finish(struct stage *stage)
{
	stage_open(stage);
	stage_close(stage);
}

/* Fault 2: guard and daemon were killed. */
START_TEST(addresses_processes_and_scripts_of_a_killed_daemon_are_released)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	char report[STAGE_REPORT_BYTES], text[256];
	stage_process(stage, 0, "db", "/bin/sh -c 'echo $$ >pid; exec sleep 60'");
	stage_script(stage, 0, "fs", "/bin/sh -c 'sleep 60 & echo $! >pid2'",
	             "/bin/sh -c 'echo stop $FAILOVERD_ROLE $FAILOVERD_EPOCH >stopped'");
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	leave_behind(stage);
	ck_assert(stage_has_address("10.9.0.100"));
	long db = strtol(stage_file(stage, "pid", text, sizeof text), NULL, 10);
	long fs = strtol(stage_file(stage, "pid2", text, sizeof text), NULL, 10);
	ck_assert(stage_is_alive(db) && stage_is_alive(fs));
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	ck_assert(!stage_has_address("10.9.0.100"));
	ck_assert(!stage_is_alive(db) && !stage_is_alive(fs));
	ck_assert_str_eq(stage_file(stage, "stopped", text, sizeof text), "stop role0 1\n");
	ck_assert_ptr_nonnull(
	    strstr(report, "resource ip: found 10.9.0.100 on interface left0: removed"));
	ck_assert_ptr_nonnull(strstr(report, "resource db: an earlier daemon left process"));
	ck_assert_ptr_nonnull(strstr(report, "resource fs: an earlier daemon"));
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	ck_assert_str_eq(report, ""); /* and nothing is left to do */
	finish(stage);
}
END_TEST

START_TEST(an_address_is_removed_although_its_interface_has_another_name_by_now)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	char report[STAGE_REPORT_BYTES];
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	leave_behind(stage);
	net_fixture_ip("link set left0 name other0");
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	ck_assert(!stage_has_address("10.9.0.100"));
	ck_assert_ptr_nonnull(strstr(report, "10.9.0.100 on interface other0: removed"));
	finish(stage);
}
END_TEST

START_TEST(an_address_that_moved_in_the_configuration_is_removed_where_it_was)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	char report[STAGE_REPORT_BYTES];
	struct config_resource *ip = stage_vip(stage, 0, "ip", "10.9.0.100/24");
	leave_behind(stage);
	snprintf(ip->interface, sizeof ip->interface, "right0");
	ip->address.bytes[3] = 7;
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	ck_assert(!stage_has_address("10.9.0.100"));
	finish(stage);
}
END_TEST

/* Fault 22: an address is left in the configuration of the host. */
START_TEST(an_address_without_record_is_removed_all_the_same)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	char report[STAGE_REPORT_BYTES];
	stage_vip(stage, 0, "ip", "10.9.0.100/24");
	stage_vip(stage, 2, "elsewhere", "10.9.0.102/24"); /* not even of a role of this node */
	net_fixture_ip("address add 10.9.0.100/32 dev left0");
	net_fixture_ip("address add 10.9.0.102/24 dev left0");
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	ck_assert(!stage_has_address("10.9.0.100"));
	ck_assert(!stage_has_address("10.9.0.102"));
	finish(stage);
}
END_TEST

START_TEST(a_script_that_does_not_stop_is_an_error_that_says_what_to_do)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	char report[STAGE_REPORT_BYTES];
	stage_script(stage, 0, "fs", "/bin/true", "/bin/sh -c 'test -e allowed'");
	leave_behind(stage);
	ck_assert_int_ne(stage_clean(stage, NULL, report, &error), CODE_OK);
	ck_assert_ptr_nonnull(
	    strstr(error.text, "resource fs: its stop command exited with status 1"));
	ck_assert_ptr_nonnull(strstr(error.text, "left.script.fs"));
	stage_write(stage, "allowed", "");
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	finish(stage);
}
END_TEST

/* Whoever has the rights of the daemon's user can write a record. */
START_TEST(a_stop_that_the_file_does_not_confirm_runs_as_who_could_write_its_record)
{
	enum { SOMEBODY = 65534 };
	char report[STAGE_REPORT_BYTES], text[64];
	struct error error = {.text = ""};
	net_fixture_enter();
	struct stage *stage = stage_new();
	stage_script(stage, 0, "fs", "/bin/true", "/bin/sh -c 'id -u >who'");
	if (chown(stage->directory, SOMEBODY, SOMEBODY) == 0) {
		leave_behind(stage);
		ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s",
		              error.text);
		ck_assert_str_eq(stage_file(stage, "who", text, sizeof text), "0\n");
		stage_remove(stage, "who");
		leave_behind(stage);
		snprintf(stage->config.resources[0].name, NAME_BYTES, "another");
		ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s",
		              error.text);
		ck_assert_str_eq(stage_file(stage, "who", text, sizeof text), "65534\n");
	}
	finish(stage);
}
END_TEST

static enum code age(void *context, const char *name, const struct run_record *record,
                     struct error *error)
{
	struct run_record older = *record;
	(void)name;
	older.boot.bytes[0] ^= 1;
	return run_record_write(context, "script", &older, error);
}

START_TEST(records_of_another_boot_are_forgotten)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	char report[STAGE_REPORT_BYTES], text[64];
	stage_script(stage, 0, "fs", "/bin/true", "/bin/false");
	leave_behind(stage);
	ck_assert_int_eq(run_records_read(stage->directory, age, stage->directory, &error),
	                 CODE_OK);
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	ck_assert_str_eq(report, "");
	ck_assert_str_eq(stage_file(stage, "left.script.fs", text, sizeof text), "");
	finish(stage);
}
END_TEST

/* Although the configuration knows nothing of it any more. */
START_TEST(an_agent_is_called_and_understood_as_when_it_was_started)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	char report[STAGE_REPORT_BYTES], text[64];
	struct config_resource *data = stage_ocf(
	    stage, 0, "data",
	    "case $1 in\n"
	    "start) touch $d/up ;;\n"
	    "stop) echo $OCF_RESKEY_device >$d/device; [ ! -e $d/mended ] || rm $d/up ;;\n"
	    "monitor) [ -e $d/up ] || exit 7 ;;\n"
	    "esac");
	ck_assert_int_eq(option_add(&data->parameters, "device", "/dev/x", &error), CODE_OK);
	leave_behind(stage);
	stage->config.resource_count = stage->config.roles[0].resource_count = 0;
	ck_assert_int_eq(stage_clean(stage, NULL, report, &error), CODE_SYSTEM);
	ck_assert_ptr_nonnull(strstr(error.text, "stop command succeeded, but it still runs"));
	ck_assert_str_eq(stage_file(stage, "device", text, sizeof text), "/dev/x\n");
	stage_write(stage, "mended", "");
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	finish(stage);
}
END_TEST

static enum code change_type(void *context, const char *name, const struct run_record *record,
                             struct error *error)
{
	struct run_record newer = *record;
	(void)name;
	snprintf(newer.type, sizeof newer.type, "vip");
	return run_record_write(context, "script", &newer, error);
}

/* Nobody can tell what its commands say. */
START_TEST(a_script_of_a_type_that_is_none_is_not_stopped)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	char report[STAGE_REPORT_BYTES], text[64];
	stage_script(stage, 0, "fs", "/bin/true", "/bin/sh -c 'echo ran >ran'");
	leave_behind(stage);
	ck_assert_int_eq(run_records_read(stage->directory, change_type, stage->directory, &error),
	                 CODE_OK);
	ck_assert_int_eq(stage_clean(stage, NULL, report, &error), CODE_DAMAGED);
	ck_assert_ptr_nonnull(strstr(error.text, "left.script.fs"));
	ck_assert_str_eq(stage_file(stage, "ran", text, sizeof text), "");
	finish(stage);
}
END_TEST

static enum code rename_record(void *context, const char *name, const struct run_record *record,
                               struct error *error)
{
	file_remove_in(context, name);
	return run_record_write(context, "unheard-of", record, error);
}

/* After a downgrade: a newer version may have kinds of resources that this one has not. */
START_TEST(a_record_that_no_kind_knows_is_an_error_until_the_next_boot)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct error error = {.text = ""};
	struct run_record record;
	char report[STAGE_REPORT_BYTES];
	stage_script(stage, 0, "fs", "/bin/true", "/bin/false");
	leave_behind(stage);
	ck_assert_int_eq(run_record_find(stage->directory, "script", "fs", &record, NULL), CODE_OK);
	ck_assert_int_eq(
	    run_records_read(stage->directory, rename_record, stage->directory, &error), CODE_OK);
	ck_assert_int_eq(stage_clean(stage, NULL, report, &error), CODE_DAMAGED);
	ck_assert_ptr_nonnull(strstr(error.text, "left.unheard-of.fs"));
	ck_assert_ptr_nonnull(strstr(error.text, "stop resource fs on this host by hand"));
	record.boot.bytes[0] ^= 1;
	ck_assert_int_eq(run_record_write(stage->directory, "unheard-of", &record, NULL), CODE_OK);
	ck_assert_msg(stage_clean(stage, NULL, report, &error) == CODE_OK, "%s", error.text);
	ck_assert_int_eq(run_record_find(stage->directory, "unheard-of", "fs", &record, NULL),
	                 CODE_NOT_FOUND);
	finish(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    addresses_processes_and_scripts_of_a_killed_daemon_are_released,
	    an_address_is_removed_although_its_interface_has_another_name_by_now,
	    an_address_that_moved_in_the_configuration_is_removed_where_it_was,
	    an_address_without_record_is_removed_all_the_same,
	    a_script_that_does_not_stop_is_an_error_that_says_what_to_do,
	    a_stop_that_the_file_does_not_confirm_runs_as_who_could_write_its_record,
	    records_of_another_boot_are_forgotten,
	    an_agent_is_called_and_understood_as_when_it_was_started,
	    a_script_of_a_type_that_is_none_is_not_stopped,
	    a_record_that_no_kind_knows_is_an_error_until_the_next_boot,
	};
	const struct suite suite = {
	    .name = "clean",
	    .seconds = 60,
	    .is_possible = net_fixture_is_possible,
	};
	return suite_run(&suite, tests);
}

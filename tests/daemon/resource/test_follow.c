/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role that may be up only where something else is, which nobody here moves.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "config/value.h"
#include "daemon/platform/network.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

static struct config_resource *add_follow(struct stage *stage)
{
	struct config_resource *resource = stage_process(stage, 0, "beside", "/bin/true");
	resource->type = RESOURCE_FOLLOW;
	memset(&resource->start, 0, sizeof resource->start);
	resource->status_interval = span_ms(20);
	resource->status_timeout = span_ms(5000);
	return resource;
}

START_TEST(a_node_is_fit_while_the_command_finds_it)
{
	struct stage *stage = stage_new();
	char flag[128];
	stage_command(&add_follow(stage)->start, "/bin/sh -c 'echo looking; test -e here'");
	stage_open(stage);
	stage_until(stage, stage_is_unfit, "it is not here");
	ck_assert_str_eq(stage->roles[0].unfit_why, "the command exited with status 1: looking");
	(void)snprintf(flag, sizeof flag, "%s/here", stage->directory);
	FILE *file = fopen(flag, "we");
	ck_assert_ptr_nonnull(file);
	ck_assert_int_eq(fclose(file), 0);
	stage_until(stage, stage_is_fit, "it came");
	stage_start(stage, 0, 1);
	ck_assert_int_eq(unlink(flag), 0);
	stage_until(stage, stage_is_unfit, "it went");
	ck_assert_uint_eq(stage->roles[0].failed, 0);
	stage_release(stage, 0, 9, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_node_is_fit_while_it_has_the_address)
{
	net_fixture_enter();
	struct stage *stage = stage_new();
	struct config_resource *beside = add_follow(stage);
	struct error error;
	beside->status_interval = span_ms(3600 * 1000); /* the kernel tells */
	ck_assert_int_eq(value_network("10.9.0.51/24", &beside->address, &beside->prefix, &error),
	                 CODE_OK);
	struct network *others = NULL; /* the other system */
	struct network_address address = {
	    .interface = "left0", .address = beside->address, .prefix = beside->prefix};
	ck_assert_int_eq(network_open(&others, &error), CODE_OK);
	stage_open(stage);
	stage_until(stage, stage_is_unfit, "it is not here");
	ck_assert_str_eq(stage->roles[0].unfit_why, "address 10.9.0.51 is not on this host");
	ck_assert_int_eq(network_add(others, &address, NETWORK_FOR_EVER, &error), CODE_OK);
	stage_until(stage, stage_is_fit, "it came");
	ck_assert_int_eq(network_remove(others, &address, &error), CODE_OK);
	stage_until(stage, stage_is_unfit, "it went");
	network_close(others);
	stage_close(stage);
}
END_TEST

START_TEST(a_command_that_hangs_finds_nothing)
{
	struct stage *stage = stage_new();
	struct config_resource *beside = add_follow(stage);
	beside->status_timeout = span_ms(100);
	stage_command(&beside->start, "/bin/sh -c 'trap \"\" TERM; while :; do sleep 1; done'");
	stage_open(stage);
	stage_until(stage, stage_is_unfit, "it was killed");
	ck_assert_str_eq(stage->roles[0].unfit_why, "the command was killed after 100ms");
	stage_close(stage);
}
END_TEST

static bool is_unmonitored(struct stage *stage)
{
	struct resource_view view;
	runner_view(stage->runner, 0, &view);
	return view.unmonitored[0] != '\0';
}

START_TEST(only_the_owner_outlasts_a_command_that_cannot_run)
{
	struct stage *stage = stage_new();
	char program[128];
	(void)snprintf(program, sizeof program, "%s/look", stage->directory);
	ck_assert_int_eq(symlink("/bin/true", program), 0);
	stage_command(&add_follow(stage)->start, program);
	stage_open(stage);
	stage_start(stage, 0, 1);
	ck_assert_int_eq(unlink(program), 0);
	stage_until(stage, is_unmonitored, "the owner reports it");
	ck_assert(stage_is_fit(stage));
	stage->roles[0].may_act = false;
	stage_release(stage, 0, 9, false);
	stage_until(stage, stage_is_unfit, "a standby cannot take the role");
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_node_is_fit_while_the_command_finds_it,
	    a_node_is_fit_while_it_has_the_address,
	    a_command_that_hangs_finds_nothing,
	    only_the_owner_outlasts_a_command_that_cannot_run,
	};
	return suite_run(&(struct suite){.name = "follow", .seconds = 60}, tests);
}

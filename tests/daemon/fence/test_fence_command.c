/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `agent = command`: ordinary commands power a node off, and say whether it is.
 */
#include <check.h>
#include <string.h>

#include "daemon/fence/agent.h"
#include "tests/daemon/fixtures/fence_fixture.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 20000 };

static const struct {
	const char *off, *is_off;
	bool verify, succeeds;
	const char *text;
} rows[] = {
    {"/bin/test 'a b' = 'a b'", "/bin/echo off", true, true, "powered off and verified"},
    {"/bin/true", "/bin/echo no route", true, false, "output is not \"off\": no route"},
    {"/bin/true", "/bin/true", true, false, "output is not \"off\""},
    {"/bin/true", NULL, false, true, "not verified"},
    {"/bin/false", "/bin/true", true, false, "off: exited with status 1"},
    {"/bin/true", "/bin/false", true, false, "status is still on"},
    {"/bin/true", "/bin/sh -c 'exit 2'", true, false, "status: exited with status 2"},
    {"/bin/true", NULL, true, false, "`is_off = COMMAND` is missing"},
    {"/no/such", "/bin/true", true, false, "off: no program /no/such"},
    {"true", "/bin/true", true, false, "absolute"},
};

START_TEST(a_node_is_off_only_if_both_commands_succeed)
{
	struct fence_fixture *lab = fence_fixture_open();
	struct config_fence *fence = fence_fixture_agent(lab, BETA, "command", PATIENCE_MS);
	fence->verify = rows[_i].verify;
	fence_fixture_option(fence, "off", rows[_i].off);
	if (rows[_i].is_off != NULL)
		fence_fixture_option(fence, "is_off", rows[_i].is_off);
	fence_fixture_start(lab, BETA);
	fence_fixture_until_ended(lab, 1, PATIENCE_MS);
	ck_assert_msg(lab->result.is_off == rows[_i].succeeds, "%s", lab->text);
	ck_assert_msg(strstr(lab->text, rows[_i].text) != NULL, "%s", lab->text);
	fence_fixture_close(lab);
}
END_TEST

static const struct {
	const char *is_off;
	bool says_off, says_on;
} answers[] = {
    {"/bin/echo off", true, false},
    {"/bin/echo on", false, true},
    {"/bin/false", false, true},
    {"/bin/echo no route", false, false},
    {"/bin/sh -c 'echo off; exit 2'", false, false},
};

START_TEST(a_question_needs_no_command_that_switches)
{
	struct fence_fixture *lab = fence_fixture_open();
	struct config_fence *fence = fence_fixture_agent(lab, BETA, "command", PATIENCE_MS);
	fence_fixture_option(fence, "is_off", answers[_i].is_off);
	fence_fixture_ask(lab, BETA);
	fence_fixture_until_ended(lab, 1, PATIENCE_MS);
	ck_assert_msg(lab->result.is_off == answers[_i].says_off, "%s", lab->text);
	ck_assert_msg(lab->result.is_on == answers[_i].says_on, "%s", lab->text);
	fence_fixture_close(lab);
}
END_TEST

static const struct {
	const char *text;
	enum fence_method method;
} metadata[] = {
    {"<actions>\n\t<action name=\"on\" on_target=\"1\" automatic=\"1\"/>", FENCE_FABRIC},
    {"a warning\n<action automatic = '1'\nname='on'>", FENCE_FABRIC},
    {"<action name=\"on\" required=\"true\"/>", FENCE_FABRIC},
    {"<action name=\"on\" automatic=\"0\"/>", FENCE_POWER},
    {"<action name=\"on\"/><action name=\"off\" automatic=\"1\"/>", FENCE_POWER},
    {"<action name=\"online\" automatic=\"1\"/>", FENCE_POWER},
    {"<parameter name=\"on\" required=\"1\">", FENCE_POWER},
    {"<action name=\"on\" automatic=", FENCE_POWER},
    {"<parameter name=\"devices\"/><parameter name=\"sbd_path\" unique=\"0\">", FENCE_SBD},
    {"<resource-agent name=\"fence_kdump\" shortdesc=\"\">", FENCE_KDUMP},
    {"<parameter name=\"ping_targets\">", FENCE_CONDITION},
    {"<longdesc>Like fence_kdump, with name=\"sbd_path\"</longdesc>", FENCE_POWER},
    {"x.py:1: a <b isn't true\n<parameter name=\"sbd_path\">", FENCE_SBD},
    {"<string>:1: if a <b + \"\n<resource-agent name=\"fence_kdump\">", FENCE_KDUMP},
    {"<action help=\"a > b\" name=\"on\" automatic=\"1\"/>", FENCE_FABRIC},
    {"<action help=\"x name='on' \" automatic=\"1\"/>", FENCE_POWER},
    {"<!-- <parameter name=\"sbd_path\"> -->", FENCE_POWER},
    {"", FENCE_POWER},
};

START_TEST(the_metadata_tells_what_an_agent_does)
{
	ck_assert_int_eq(metadata_method(metadata[_i].text), metadata[_i].method);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {NULL};
	const struct suite suite = {
	    .name = "fence by commands",
	    .seconds = 60,
	    .loops = {{a_node_is_off_only_if_both_commands_succeed, sizeof rows / sizeof *rows},
	              {the_metadata_tells_what_an_agent_does, sizeof metadata / sizeof *metadata},
	              {a_question_needs_no_command_that_switches,
	               sizeof answers / sizeof *answers}},
	};
	return suite_run(&suite, tests);
}

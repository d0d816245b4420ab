/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fence agents on Windows: where they are found, and how they are started.
 */
#include "daemon/fence/agent.h"

#include <check.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "config/option.h"
#include "config/value.h"
#include "daemon/platform/windows/process/spawn.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 30000 };

struct outcome {
	bool has_ended;
	struct agent_result result;
};

static void on_said(void *context, const char *line, uint64_t left_out)
{
	(void)context;
	(void)line;
	(void)left_out;
}

static void on_ended(void *context, const struct agent_result *result)
{
	*(struct outcome *)context = (struct outcome){true, *result};
}

static void expect(struct config_fence *fence, const char *text)
{
	struct loop_fixture loop;
	struct outcome outcome = {0};
	const struct agent_events events = {&outcome, on_said, on_ended};
	const struct agent_order order = {.purpose = FENCE_TO_SWITCH};
	fence->timeout = span_ms(PATIENCE_MS);
	fence->verify = true;
	ck_assert_int_ge(sodium_init(), 0);
	loop_fixture_open(&loop);
	struct agent *agent = agent_start(&loop.loop, fence, &order, &events);
	ck_assert(loop_fixture_run(&loop, &outcome.has_ended, PATIENCE_MS));
	agent_close(agent);
	loop_fixture_close(&loop);
	ck_assert_str_eq(outcome.result.text, text);
}

START_TEST(an_agent_is_found_beside_this_program_and_by_its_path)
{
	struct config_fence by_name = {.agent = "fence_batch"}, by_path = {0};
	ck_assert_uint_gt(GetModuleFileNameA(NULL, by_path.agent, sizeof by_path.agent), 0);
	(void)snprintf(strrchr(by_path.agent, '\\') + 1, 16, "fence_batch.cmd");
	FILE *file = fopen(by_path.agent, "w");
	ck_assert_ptr_nonnull(file);
	(void)fputs("@echo off\nset /p line=\nif \"%line%\"==\"action=off\" exit 0\nexit 2\n",
	            file);
	(void)fclose(file);
	expect(&by_name, "powered off and verified");
	expect(&by_path, "powered off and verified");
	(void)remove(by_path.agent);
	expect(&(struct config_fence){.agent = "hostname"}, /* which is in PATH */
	       "no program hostname on this host; install it (fence-agents)");
}
END_TEST

START_TEST(commands_stand_in_for_an_agent)
{
	char here[MAX_PATH], command[2 * MAX_PATH];
	struct config_fence fence = {.agent = "command"};
	ck_assert_uint_gt(GetModuleFileNameA(NULL, here, sizeof here), 0);
	*strrchr(here, '\\') = '\0';
	(void)snprintf(command, sizeof command, "'%s\\actor.exe' say off", here);
	ck_assert_int_eq(option_add(&fence.options, "off", command, NULL), CODE_OK);
	ck_assert_int_eq(option_add(&fence.options, "is_off", command, NULL), CODE_OK);
	expect(&fence, "powered off and verified");
}
END_TEST

START_TEST(a_script_is_given_to_powershell_as_a_file)
{
	static struct arguments arguments;
	struct command command;
	struct error error;
	ck_assert_int_eq(value_command("'C:/a b/off.PS1' 'x; y'", &command, &error), CODE_OK);
	ck_assert_int_eq(arguments_of(&command, &arguments, &error), CODE_OK);
	ck_assert_ptr_nonnull(wcsstr(arguments.program, L"\\powershell.exe"));
	ck_assert(GetFileAttributesW(arguments.program) != INVALID_FILE_ATTRIBUTES);
	ck_assert(wcscmp(arguments.line, L"powershell.exe -NoProfile -NonInteractive -File "
	                                 L"\"C:\\a b\\off.PS1\" \"x; y\"") == 0);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_agent_is_found_beside_this_program_and_by_its_path,
	    commands_stand_in_for_an_agent,
	    a_script_is_given_to_powershell_as_a_file,
	};
	return suite_run(&(struct suite){.name = "fence agents of Windows"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of child.h with real processes of Windows. `actor`, which stands beside this
 * program, is what they run.
 */
#include "daemon/platform/child.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/windows/process/spawn.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 20000, ROUNDS = 25, WORDS = 6, OUTPUT_BYTES = 16384 };

static const char *const environment[] = {"FAILOVERD_RESOURCE=test", NULL};

struct act {
	struct loop_fixture loop;
	struct child *child;
	bool has_begun, has_ended, has_said;
	char output[OUTPUT_BYTES];
	size_t length;
	struct child_end end;
};

static void on_began(void *context, const char *problem)
{
	struct act *act = context;
	ck_assert_ptr_null(problem);
	ck_assert(!act->has_begun && !act->has_ended);
	act->has_begun = true;
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct act *act = context;
	ck_assert_uint_lt(act->length + length, OUTPUT_BYTES);
	memcpy(act->output + act->length, bytes, length);
	act->length += length;
	act->output[act->length] = '\0';
	act->has_said = true;
}

static void on_ended(void *context, struct child_end end)
{
	struct act *act = context;
	act->end = end;
	act->has_ended = true;
}

static struct child_events events_of(struct act *act)
{
	return (struct child_events){
	    .context = act, .began = on_began, .output = on_output, .ended = on_ended};
}

static void add_word(struct command *command, const char *word)
{
	const size_t size = strlen(word) + 1;
	ck_assert_uint_le(command->length + size, sizeof command->words);
	memcpy(command->words + command->length, word, size);
	command->length = (uint16_t)(command->length + size);
	command->word_count++;
}

static struct command actor(const char *what)
{
	struct command command = {0};
	char path[MAX_PATH];
	ck_assert_uint_gt(GetModuleFileNameA(NULL, path, sizeof path), 0);
	(void)snprintf(strrchr(path, '\\') + 1, 16, "actor.exe");
	add_word(&command, path);
	add_word(&command, what);
	return command;
}

/* As `input` of start: the child keeps reading. */
static const char LISTENS[] = "";

static struct act *start(const struct command *command, const char *input, const char *output_path)
{
	struct error error;
	struct act *act = calloc(1, sizeof *act);
	loop_fixture_open(&act->loop);
	const struct child_options options = {.command = command,
	                                      .environment = environment,
	                                      .directory = "",
	                                      .name = "test",
	                                      .output_path = output_path,
	                                      .input = input == LISTENS ? NULL : input,
	                                      .listens = input == LISTENS,
	                                      .input_length = input == NULL ? 0 : strlen(input)};
	const struct child_events events = events_of(act);
	const enum code code =
	    platform_child_start(&act->child, &act->loop.loop, &options, &events, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
	return act;
}

static void until(struct act *act, const bool *flag)
{
	ck_assert_msg(loop_fixture_run(&act->loop, flag, PATIENCE_MS), "waited in vain");
}

static void close_act(struct act *act)
{
	platform_child_close(act->child);
	loop_fixture_close(&act->loop);
	free(act);
}

static void finish(struct act *act)
{
	const struct instant until = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	while (!platform_child_kill(act->child))
		ck_assert_msg(instant_before(platform_now(), until), "it does not go");
	close_act(act);
}

/* --- words */

static uint64_t seed;

static unsigned pick(unsigned below)
{
	seed ^= seed << 13;
	seed ^= seed >> 7;
	seed ^= seed << 17;
	return (unsigned)(seed >> 33) % below;
}

static void random_word(char word[64])
{
	static const char *const parts[] = {"a",        " ", "\"", "\\", "\\\\", "\t", "%PATH%",
	                                    "\xc3\xa4", "^", "&",  "'",  "\\\"", "*",  "z"};
	const unsigned count = pick(8);
	size_t length = 0;
	word[0] = '\0';
	for (unsigned i = 0; i < count; i++)
		length += (size_t)snprintf(word + length, 64 - length, "%s",
		                           parts[pick(sizeof parts / sizeof *parts)]);
}

static void expect_word(char *expected, size_t *length, const char *word)
{
	wchar_t wide[64];
	ck_assert_int_gt(MultiByteToWideChar(CP_UTF8, 0, word, -1, wide, 64), 0);
	for (const wchar_t *at = wide; *at != L'\0'; at++)
		*length += (size_t)snprintf(expected + *length, OUTPUT_BYTES - *length, "%x ",
		                            (unsigned)*at);
	*length += (size_t)snprintf(expected + *length, OUTPUT_BYTES - *length, "\r\n");
}

START_TEST(a_program_gets_its_words_as_they_are)
{
	const char *given = getenv("FAILOVERD_TEST_SEED");
	seed = given != NULL ? strtoull(given, NULL, 10) : 1;
	(void)fprintf(stderr, "FAILOVERD_TEST_SEED=%llu\n", (unsigned long long)seed);
	for (int round = 0; round < ROUNDS; round++) {
		struct command command = actor("words");
		char word[64], expected[OUTPUT_BYTES] = "";
		size_t length = 0;
		for (int i = 0; i < WORDS; i++) {
			random_word(word);
			add_word(&command, word);
			expect_word(expected, &length, word);
		}
		struct act *act = start(&command, NULL, NULL);
		platform_child_go(act->child);
		until(act, &act->has_ended);
		ck_assert_str_eq(act->output, expected);
		finish(act);
	}
}
END_TEST

START_TEST(a_program_finds_no_slash_in_its_own_path)
{
	static struct arguments arguments;
	struct command command = {0};
	add_word(&command, "C:/Windows/System32/cmd.exe");
	add_word(&command, "/c");
	ck_assert_int_eq(arguments_of(&command, &arguments, NULL), CODE_OK);
	ck_assert_int_eq(wcscmp(arguments.line, L"C:\\Windows\\System32\\cmd.exe /c"), 0);
}
END_TEST

START_TEST(a_batch_file_gets_words_and_no_commands)
{
	static struct arguments arguments;
	struct command command = {0};
	add_word(&command, "C:/a b/start.CMD");
	add_word(&command, "x&y");
	ck_assert_int_eq(arguments_of(&command, &arguments, NULL), CODE_OK);
	ck_assert_int_eq(wcscmp(arguments.line,
	                        L"cmd.exe /d /e:on /v:off /c \"\"C:\\a b\\start.CMD\" \"x&y\"\""),
	                 0);
	for (const char *bad = "\"%\n"; *bad != '\0'; bad++) {
		struct command refused = command;
		add_word(&refused, (const char[]){'a', *bad, '\0'});
		ck_assert_int_eq(arguments_of(&refused, &arguments, NULL), CODE_INVALID);
	}
}
END_TEST

/* --- life and death */

START_TEST(a_child_is_held_until_it_may_go)
{
	const struct command command = actor("echo");
	struct act *act = start(&command, "one two", NULL);
	ck_assert(!loop_fixture_run(&act->loop, &act->has_ended, 100));
	ck_assert(!act->has_begun && !act->has_said);
	platform_child_go(act->child);
	until(act, &act->has_ended);
	ck_assert(act->has_begun && act->end.known && act->end.exited);
	ck_assert_int_eq(act->end.status, 7);
	ck_assert_str_eq(act->output, "one two");
	finish(act);
}
END_TEST

START_TEST(a_child_that_does_not_read_holds_nobody_up)
{
	static const char bytes[CHILD_QUEUE_BYTES];
	const struct command command = actor("sleep");
	struct act *act = start(&command, LISTENS, NULL);
	platform_child_go(act->child);
	ck_assert(platform_child_write(act->child, bytes, sizeof bytes));
	while (platform_child_write(act->child, bytes, sizeof bytes))
		;
	ck_assert(!platform_child_is_gone(act->child));
	finish(act);
}
END_TEST

START_TEST(a_program_that_is_not_there_is_named)
{
	struct command command = {0};
	struct error error;
	struct child *child;
	struct loop_fixture loop;
	const struct child_events events = {0};
	loop_fixture_open(&loop);
	add_word(&command, "C:\\no\\such.exe");
	const struct child_options options = {
	    .command = &command, .environment = environment, .directory = "", .name = "test"};
	ck_assert_int_eq(platform_child_start(&child, &loop.loop, &options, &events, &error),
	                 CODE_NOT_FOUND);
	ck_assert_ptr_nonnull(strstr(error.text, "cannot run C:\\no\\such.exe: "));
	loop_fixture_close(&loop);
}
END_TEST

START_TEST(what_is_killed_is_reported_as_killed)
{
	const struct command command = actor("sleep");
	struct act *act = start(&command, NULL, NULL);
	platform_child_go(act->child);
	until(act, &act->has_said);
	ck_assert(platform_child_has(act->child, platform_child_id(act->child)->pid));
	ck_assert(!platform_child_has(act->child, GetCurrentProcessId()));
	(void)platform_child_kill(act->child);
	until(act, &act->has_ended);
	ck_assert(act->end.known && act->end.was_killed && !act->end.exited);
	finish(act);
}
END_TEST

/* The test has to have no console: see tests/windows/session. */
START_TEST(a_child_is_asked_as_by_a_console)
{
	const struct command command = actor("sleep");
	struct act *act = start(&command, NULL, NULL);
	platform_child_go(act->child);
	until(act, &act->has_said);
	platform_child_terminate(act->child, "");
	until(act, &act->has_ended);
	ck_assert(!act->end.was_killed);
	ck_assert_int_ne(act->end.status, 3);
	finish(act);
}
END_TEST

START_TEST(what_a_child_leaves_behind_is_found)
{
	const struct command command = actor("leave");
	struct act *act = start(&command, NULL, NULL);
	platform_child_go(act->child);
	until(act, &act->has_ended);
	until(act, &act->has_said);
	ck_assert(act->end.exited && !platform_child_is_gone(act->child));
	finish(act);
}
END_TEST

/* --- the next daemon */

static void path_of_output(char path[MAX_PATH])
{
	ck_assert_uint_gt(GetTempPathA(MAX_PATH - 32, path), 0);
	const size_t length = strlen(path);
	(void)snprintf(path + length, 32, "failoverd-test-%lu", GetCurrentProcessId());
}

/* `what` it runs; adopts it after the first object was closed, which kills nothing. */
static void adopt(const char *what, bool ends_before)
{
	char path[MAX_PATH];
	bool was_there;
	const struct command command = actor(what);
	path_of_output(path);
	struct act *first = start(&command, NULL, path), *second = calloc(1, sizeof *second);
	platform_child_go(first->child);
	until(first, &first->has_said);
	if (ends_before)
		until(first, &first->has_ended);
	const struct child_id id = *platform_child_id(first->child);
	close_act(first);
	loop_fixture_open(&second->loop);
	const struct child_before before = {.id = &id, .mark = environment[0], .output_path = path};
	const struct child_events events = events_of(second);
	ck_assert_int_eq(
	    platform_child_adopt(&second->child, &second->loop.loop, &before, &events, NULL),
	    CODE_OK);
	ck_assert_int_eq(loop_fixture_run(&second->loop, &second->has_ended, 100), ends_before);
	ck_assert(!platform_child_is_gone(second->child));
	ck_assert_int_eq(
	    platform_child_end(&id, environment[0], span_ms(PATIENCE_MS), &was_there, NULL),
	    CODE_OK);
	ck_assert(was_there);
	until(second, &second->has_ended);
	finish(second);
	ck_assert_int_eq(
	    platform_child_end(&id, environment[0], span_ms(PATIENCE_MS), &was_there, NULL),
	    CODE_OK);
	ck_assert(!was_there);
	(void)remove(path);
}

START_TEST(a_child_goes_on_and_is_adopted)
{
	adopt("sleep", false);
}
END_TEST

START_TEST(what_a_dead_child_left_is_adopted)
{
	adopt("leave", true);
}
END_TEST

START_TEST(a_child_with_the_rights_of_the_daemon_ends_when_it_is_closed)
{
	const struct command command = actor("sleep");
	const struct child_options options = {.command = &command,
	                                      .environment = environment,
	                                      .directory = "",
	                                      .name = "test",
	                                      .keeps_rights = true};
	struct act *act = calloc(1, sizeof *act);
	const struct child_events events = events_of(act);
	loop_fixture_open(&act->loop);
	ck_assert_int_eq(
	    platform_child_start(&act->child, &act->loop.loop, &options, &events, NULL), CODE_OK);
	platform_child_go(act->child);
	HANDLE process = OpenProcess(SYNCHRONIZE, FALSE, (DWORD)platform_child_id(act->child)->pid);
	until(act, &act->has_said);
	close_act(act);
	ck_assert_uint_eq(WaitForSingleObject(process, PATIENCE_MS), WAIT_OBJECT_0);
	CloseHandle(process);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_program_gets_its_words_as_they_are,
	    a_program_finds_no_slash_in_its_own_path,
	    a_batch_file_gets_words_and_no_commands,
	    a_child_is_held_until_it_may_go,
	    a_child_that_does_not_read_holds_nobody_up,
	    a_program_that_is_not_there_is_named,
	    what_is_killed_is_reported_as_killed,
	    a_child_is_asked_as_by_a_console,
	    what_a_child_leaves_behind_is_found,
	    a_child_goes_on_and_is_adopted,
	    what_a_dead_child_left_is_adopted,
	    a_child_with_the_rights_of_the_daemon_ends_when_it_is_closed,
	};
	return suite_run(&(struct suite){.name = "children of Windows"}, tests);
}

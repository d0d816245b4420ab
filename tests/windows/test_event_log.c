/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the Event Log does to show an event: it asks the program for the text of the number.
 *
 * usage: test_windows_event_log FAILOVERD
 */
#include <check.h>
#include <windows.h>

#include "daemon/platform/host_log.h"
#include "tests/suite.h"

static const char *program;

START_TEST(every_number_has_the_line_as_its_text)
{
	char line[] = "web: up on alpha, 100 % of it", text[64];
	DWORD_PTR lines[] = {(DWORD_PTR)line};
	HMODULE module = LoadLibraryExA(program, NULL, LOAD_LIBRARY_AS_DATAFILE);
	ck_assert_msg(module != NULL, "%s: error %lu", program, GetLastError());
	for (DWORD id = 1; id <= EVENT_ID_MAX; id++) {
		const DWORD length =
		    FormatMessageA(FORMAT_MESSAGE_FROM_HMODULE | FORMAT_MESSAGE_ARGUMENT_ARRAY,
		                   module, id, 0, text, sizeof text, (va_list *)lines);
		ck_assert_msg(length > 2, "event %lu has no text", id);
		text[length - 2] = '\0'; /* the end of the line */
		ck_assert_mem_eq(text, line, sizeof line - 1);
		if (id == EVENT_ID_OTHER || id == EVENT_ID_RESOURCE_FAILED)
			ck_assert_str_eq(text + sizeof line - 1,
			                 id == EVENT_ID_OTHER ? "" : " (WSFC event 1069)");
	}
	ck_assert_uint_eq(FormatMessageA(FORMAT_MESSAGE_FROM_HMODULE, module, EVENT_ID_MAX + 1, 0,
	                                 text, sizeof text, NULL),
	                  0);
	FreeLibrary(module);
}
END_TEST

int main(int count, char **words)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    every_number_has_the_line_as_its_text,
	};
	program = count > 1 ? words[1] : "";
	return suite_run(&(struct suite){.name = "texts of the Event Log"}, tests);
}

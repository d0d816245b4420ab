/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The words for an error whose text is long. Many texts of Windows have several sentences, and
 * those of wine do not, so this program has its own FormatMessageW.
 */
#include <check.h>
#include <string.h>
#include <wchar.h>
#include <windows.h>

#include "daemon/platform/windows/system.h"
#include "tests/suite.h"

enum { NUMBER = 1219, UNITS = 400 };

static wchar_t message[UNITS + 1];

static DWORD WINAPI format_message(DWORD flags, const void *source, DWORD number, DWORD language,
                                   wchar_t *out, DWORD size, va_list *arguments)
{
	(void)flags, (void)source, (void)number, (void)language, (void)arguments;
	if (wcslen(message) < size)
		return (DWORD)wcslen(wcscpy(out, message));
	SetLastError(ERROR_INSUFFICIENT_BUFFER);
	return 0;
}

__attribute__((used)) const system_any __imp_FormatMessageW = (system_any)format_message;

/* The letters take one, two and three bytes in UTF-8. */
START_TEST(a_long_text_is_cut_between_characters_and_keeps_its_number)
{
	static const wchar_t letters[] = {L'a', 0xe4, 0x3042};
	enum { KEPT_UNITS = 40 };
	wchar_t wide[TEXT_REASON_BYTES];
	(void)wmemset(message, letters[_i], UNITS);
	const struct reason reason = text_reason(NUMBER);
	ck_assert(text_to_wide(reason.text, wide, TEXT_REASON_BYTES));
	ck_assert_msg(wcsncmp(wide, message, KEPT_UNITS) == 0, "%s", reason.text);
	ck_assert_ptr_nonnull(strstr(reason.text, "... (error 1219)"));
}
END_TEST

START_TEST(a_short_text_loses_only_its_full_stop)
{
	(void)wcscpy(message, L"One thing failed. Try another. ");
	const struct reason reason = text_reason(NUMBER);
	ck_assert_str_eq(reason.text, "One thing failed. Try another");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {a_short_text_loses_only_its_full_stop};
	const struct suite suite = {
	    .name = "reasons",
	    .loops = {{a_long_text_is_cut_between_characters_and_keeps_its_number, 3}}};
	return suite_run(&suite, tests);
}

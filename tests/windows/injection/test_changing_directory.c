/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks the permissions of a directory while one of its files is removed. A running daemon does
 * that to its run directory while `service install` or the installer checks it.
 */
#include <check.h>

#include "daemon/platform/files.h"
#include "tests/suite.h"
#include "tests/windows/injection/injector.h"

#include "daemon/platform/windows/directory_check.h"

static const char DIRECTORY[] = "C:\\ProgramData\\changing";
static const char ENTRY[] = "C:\\ProgramData\\changing\\record";

static unsigned calls, removal_call;

/* Removes the file just before the Windows call whose number is `removal_call`. */
DWORD injector_choose(const struct function *function, uint32_t site)
{
	(void)function;
	(void)site;
	if (++calls == removal_call)
		(void)DeleteFileA(ENTRY);
	return 0;
}

static void make_entry(void)
{
	HANDLE file =
	    CreateFileA(ENTRY, GENERIC_WRITE, 0, NULL, OPEN_ALWAYS, FILE_ATTRIBUTE_NORMAL, NULL);
	ck_assert(file != INVALID_HANDLE_VALUE);
	CloseHandle(file);
}

/* The rounds end with the first check that is over before the file is removed. */
START_TEST(a_file_may_be_removed_at_any_moment_of_the_check)
{
	struct error error = {0};
	unsigned moment = 0;
	(void)platform_directory_make(DIRECTORY, 0700);
	do {
		make_entry();
		calls = 0;
		removal_call = ++moment;
		const enum code code = directory_check_entries(DIRECTORY, &error);
		removal_call = 0;
		ck_assert_msg(code == CODE_OK, "removed before call %u: %s", moment, error.text);
	} while (!DeleteFileA(ENTRY));
	ck_assert_uint_gt(moment, 1);
	ck_assert(RemoveDirectoryA(DIRECTORY));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_file_may_be_removed_at_any_moment_of_the_check};
	const struct suite suite = {.name = "changing directory"};
	injector_install();
	return suite_run(&suite, tests);
}

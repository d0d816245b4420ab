/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A secret in the wrong place is refused without being shown.
 */
#include <check.h>
#include <string.h>

#include "config/command.h"
#include "config/value.h"
#include "tests/suite.h"

START_TEST(a_secret_in_place_of_its_file_is_refused_without_its_value)
{
	struct command files;
	struct error error;
	ck_assert_int_eq(value_secret_files("A=/a B=hunter2", &files, &error), CODE_INVALID);
	ck_assert_str_eq(error.text, "expected the absolute path of a file after 'B='");
	ck_assert_int_eq(value_secret_files("A=C:\\secret", &files, &error), CODE_INVALID);
	ck_assert_str_eq(error.text,
	                 "expected the absolute path of a file after 'A='; write the path with /, "
	                 "or put it in single quotes to keep its backslashes");
}
END_TEST

START_TEST(a_variable_before_the_program_is_refused_without_its_value)
{
	struct command command;
	struct error error;
	ck_assert_int_eq(value_command("PASSWORD=hunter2 /bin/a", &command, &error), CODE_INVALID);
	ck_assert_msg(strstr(error.text, "the key 'environment'") != NULL, "%s", error.text);
	ck_assert_ptr_null(strstr(error.text, "hunter2"));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_secret_in_place_of_its_file_is_refused_without_its_value,
	    a_variable_before_the_program_is_refused_without_its_value,
	};
	return suite_run(&(struct suite){.name = "secret"}, tests);
}

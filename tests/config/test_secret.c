/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Secrets in commands and environments are noticed and not shown; what only leads to one is not.
 */
#include <check.h>
#include <string.h>

#include "config/command.h"
#include "config/value.h"
#include "tests/suite.h"

START_TEST(a_secret_in_a_command_is_doubted_and_not_shown)
{
	static const char *const texts[] = {
	    "/bin/a --password=hunter2",       "/bin/a --db-passwd hunter2",
	    "/usr/bin/env API_KEY=hunter2 /b", "/bin/a --auth-token='hunter2 x'",
	    "/bin/a sql://joe:hunter2@db/x",   "/bin/a --db=sql://joe:hunter2@db",
	    "/bin/a --password=hunter2*",
	};
	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
		struct command command;
		struct error doubt, error;
		ck_assert_int_eq(value_command_doubted(texts[i], &command, &doubt, &error),
		                 CODE_OK);
		ck_assert_msg(doubt.code != CODE_OK, "%s is not doubted", texts[i]);
		ck_assert_msg(strstr(doubt.text, "password or token") != NULL, "%s", doubt.text);
		ck_assert_ptr_null(strstr(doubt.text, "hunter2"));
	}
}
END_TEST

START_TEST(a_secret_in_an_environment_is_doubted_and_not_shown)
{
	struct command list;
	struct error doubt, error;
	ck_assert_int_eq(value_environment("A=b DB_PASSWORD=hunter2", &list, &doubt, &error),
	                 CODE_OK);
	ck_assert_msg(strstr(doubt.text, "password or token") != NULL, "%s", doubt.text);
	ck_assert_ptr_null(strstr(doubt.text, "hunter2"));
}
END_TEST

START_TEST(what_leads_to_a_secret_or_limits_it_is_not_doubted)
{
	static const char *const texts[] = {
	    "/bin/a --password-file=secret",
	    "/bin/a --password-file /etc/x",
	    "/bin/a --passwd=/etc/x",
	    "/bin/a DB_PASSWORD_FILE=x",
	    "/bin/a --max-tokens=4096",
	    "/bin/a --password --verbose",
	    "/bin/a --password",
	    "/bin/a http://host:80/a@b",
	    "/bin/a http://joe@host:80/",
	    "/bin/a http://joe:@host/",
	    "/opt/token/run x",
	    "/bin/a --secret=",
	};
	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
		struct command command;
		struct error doubt, error;
		ck_assert_int_eq(value_command_doubted(texts[i], &command, &doubt, &error),
		                 CODE_OK);
		ck_assert_msg(doubt.code == CODE_OK, "%s: %s", texts[i], doubt.text);
	}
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
	    a_secret_in_a_command_is_doubted_and_not_shown,
	    a_secret_in_an_environment_is_doubted_and_not_shown,
	    what_leads_to_a_secret_or_limits_it_is_not_doubted,
	    a_variable_before_the_program_is_refused_without_its_value,
	};
	return suite_run(&(struct suite){.name = "secret"}, tests);
}

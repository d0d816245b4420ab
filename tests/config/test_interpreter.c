/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command names to be run by its program, and that nothing else is taken for it.
 */
#include <check.h>

#include "config/command.h"
#include "config/value.h"
#include "tests/suite.h"

static const struct {
	const char *command, *operand;
} cases[] = {
    {"/usr/bin/python3 /opt/app.py --port 80", "/opt/app.py"},
    {"/usr/bin/python3.11 -u /opt/app.py", "/opt/app.py"},
    {"/bin/sh /opt/app", "/opt/app"},
    {"/usr/bin/java -Xmx1g -jar /opt/app.jar", "/opt/app.jar"},
    {"/usr/bin/nice -n 10 /opt/app /etc/app", "/opt/app"},
    {"/usr/bin/env A=/b app x", "app"},
    {"/usr/bin/env A=b /opt/app", "/opt/app"},
    {"/usr/bin/timeout 5 sleep 9", NULL},
    {"/bin/sh -c '/opt/app >/x'", NULL},
    {"/bin/bash -lc /opt/app", NULL},
    {"/usr/bin/python3 -m http.server /x", NULL},
    {"/usr/bin/python3 app.py /x", NULL},
    {"/usr/bin/java -cp /a:/b Main", NULL},
    {"/usr/bin/env -i /opt/app", NULL},
    {"/usr/bin/shutdown /x", NULL},
    {"/opt/app /etc/app.conf", NULL},
    {"/bin/sh", NULL},
};

START_TEST(the_operand_of_an_interpreter_is_found_where_it_is_sure)
{
	struct command command;
	struct error error;
	ck_assert_int_eq(value_command(cases[_i].command, &command, &error), CODE_OK);
	const char *found = interpreter_operand(&command);
	if (cases[_i].operand == NULL)
		ck_assert_msg(found == NULL, "%s: %s", cases[_i].command, found);
	else
		ck_assert_pstr_eq(found, cases[_i].operand);
}
END_TEST

int main(void)
{
	const struct suite suite = {
	    .name = "interpreter",
	    .loops = {{the_operand_of_an_interpreter_is_found_where_it_is_sure,
	               sizeof cases / sizeof *cases}},
	};
	return suite_run(&suite, NULL);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a watchdog device says of files that are none. Real devices are tested in virtual machines,
 * where they may reset something.
 */
#include "daemon/platform/watchdog.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

static const struct {
	const char *path;
	enum code code;
	const char *says;
} strangers[] = {
    {"/nowhere/watchdog", CODE_NOT_FOUND, "/nowhere/watchdog: cannot access the device"},
    {"/etc/passwd", CODE_INVALID, "/etc/passwd cannot be the watchdog: it is not a character"},
    {"/dev", CODE_INVALID, "/dev cannot be the watchdog: it is not a character device"},
    {"/dev/null", CODE_INVALID, "/dev/null is not a watchdog device"},
};

/* Fault 62: the watchdog device is missing, or is none. */
START_TEST(what_is_no_watchdog_is_reported)
{
	struct watchdog_facts facts = {.identity = "untouched"};
	struct error error;
	ck_assert_int_eq(platform_watchdog_query(strangers[_i].path, &facts, &error),
	                 strangers[_i].code);
	ck_assert_msg(strstr(error.text, strangers[_i].says) != NULL, "%s", error.text);
	ck_assert_str_eq(facts.identity, "untouched");
}
END_TEST

START_TEST(what_is_no_watchdog_is_not_opened)
{
	struct watchdog_device device;
	struct span armed = {-1};
	struct error error;
	platform_watchdog_init(&device, strangers[_i].path);
	ck_assert_int_eq(platform_watchdog_arm(&device, span_ms(2000), &armed, &error),
	                 strangers[_i].code);
	ck_assert(!device.is_open);
	ck_assert_int_eq(armed.ns, -1);
	platform_watchdog_abandon(&device);
}
END_TEST

int main(void)
{
	enum { STRANGERS = sizeof strangers / sizeof *strangers };
	const struct suite suite = {
	    .name = "watchdog_device",
	    .loops = {{what_is_no_watchdog_is_reported, STRANGERS},
	              {what_is_no_watchdog_is_not_opened, STRANGERS}},
	};
	return suite_run(&suite, NULL);
}

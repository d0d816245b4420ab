/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which resources may still run when another node starts them, and which `release` prevents that.
 */
#include "config/overlap.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

static const struct example {
	enum resource_type type;
	uint8_t nodes;
	int64_t release_ms, stop_timeout_ms, unit_stop_ms;
	const char *text; /* a part of the sentence; NULL: there is no overlap */
} examples[] = {
    {RESOURCE_SCRIPT, 2, 500, 30000, 0,
     "web may run twice in a partition, as only a stop command ends resource app: set fence, "
     "watchdog = required, release = 40s, accept_overlap or kill_suffices"},
    {RESOURCE_SCRIPT, 2, 40000, 30000, 0, NULL},
    {RESOURCE_SCRIPT, 1, 500, 30000, 0, NULL},
    {RESOURCE_SCRIPT, 2, 199, 100, 0, "release = 200ms"}, /* the guard needs 100 ms */
    {RESOURCE_OCF, 2, 600000, 0, 0, "stop_timeout and release"},
    {RESOURCE_SERVICE, 2, 500, 30000, 0, NULL},
    {RESOURCE_SERVICE, 2, 500, 0, 90000, "release = 2m"},
    {RESOURCE_SERVICE, 2, 500, 3000, 90000, "release = 4s"},
    {RESOURCE_SERVICE, 2, 500, 0, 3600000, "stop_timeout and release"},
    {RESOURCE_PROCESS, 2, 500, 30000, 0, NULL},
    {RESOURCE_VIP, 2, 500, 5000, 0, NULL},
};

START_TEST(a_stop_command_has_to_fit_into_release)
{
	static struct config config;
	const struct example *example = &examples[_i];
	char text[OVERLAP_TEXT_BYTES] = "";
	config.setup.role_count = config.resource_count = config.roles[0].resource_count = 1;
	config.setup.roles[0] = (struct setup_role){.name = "web", .node_count = example->nodes};
	config.setup.timing.release = span_ms(example->release_ms);
	config.resources[0] =
	    (struct config_resource){.name = "app",
	                             .type = example->type,
	                             .stop_timeout = span_ms(example->stop_timeout_ms)};
	const bool is_found =
	    overlap_find(&config, config.resources, span_ms(example->unit_stop_ms), text);
	ck_assert_int_eq(is_found, example->text != NULL);
	ck_assert_msg(!is_found || strstr(text, example->text) != NULL, "%s", text);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {0};
	const struct suite suite = {
	    .name = "overlap",
	    .loops = {{a_stop_command_has_to_fit_into_release, sizeof examples / sizeof *examples}},
	};
	return suite_run(&suite, tests);
}

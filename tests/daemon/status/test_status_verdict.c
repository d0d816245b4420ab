/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/status/health.c: the order of the sentences in the status document.
 */
#include "daemon/status/sections.h"

#include <check.h>

#include "daemon/base/json.h"
#include "tests/suite.h"

START_TEST(every_cause_is_kept_and_comes_before_what_the_list_has_already)
{
	cJSON *status = cJSON_CreateObject();
	const struct status_health verdict = health_open(status);
	json_sentence(verdict.consequences, "consequence");
	json_sentence(verdict.problems, "problem");
	json_sentence(verdict.causes, "first");
	json_sentence(verdict.causes, "second");
	health_close(&verdict, status);
	char *text = cJSON_PrintUnformatted(cJSON_GetObjectItem(status, "problems"));
	ck_assert_str_eq(text, "[\"first\",\"second\",\"problem\",\"consequence\"]");
	cJSON_free(text);
	cJSON_Delete(status);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    every_cause_is_kept_and_comes_before_what_the_list_has_already,
	};
	return suite_run(&(struct suite){.name = "status_health"}, tests);
}

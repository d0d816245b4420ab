/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tools/client/document.c: sorting the roles of a status document.
 */
#include "tools/client/document.h"

#include <check.h>

#include "tests/suite.h"

START_TEST(a_role_that_belongs_in_the_middle_is_kept_and_equal_ones_keep_their_order)
{
	static const char *const names[] = {"a", "b", "c", "d"};
	struct status *status =
	    status_take(cJSON_Parse("{\"roles\":[{\"name\":\"a\",\"priority\":2},"
	                            "{\"name\":\"d\",\"priority\":0},"
	                            "{\"name\":\"b\",\"priority\":1},"
	                            "{\"name\":\"c\",\"priority\":1}]}"));
	role_order_apply(status, ORDER_PRIORITY);
	ck_assert_uint_eq(status->roles.count, 4);
	for (int i = 0; i < 4; i++)
		ck_assert_int_eq(role_order_place(status, names[i]), i);
	decode_free(status);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_role_that_belongs_in_the_middle_is_kept_and_equal_ones_keep_their_order,
	};
	return suite_run(&(struct suite){.name = "role_order"}, tests);
}

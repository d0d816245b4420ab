/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/base/identities.c: small sets that never overflow.
 */
#include <check.h>

#include "proto/base/identities.h"
#include "tests/suite.h"

static void expect_set(const struct identities *set, struct identities expected)
{
	ck_assert_uint_eq(set->count, expected.count);
	ck_assert(identities_cover(set, &expected));
}

START_TEST(sets_meet_in_any_of_their_elements)
{
	const struct identities set = {3, {1, 2, 3}};
	for (uint32_t id = 1; id <= 4; id++)
		ck_assert(identities_meet(&set, &(struct identities){2, {9, id}}) == (id != 4));
}
END_TEST

START_TEST(a_set_covers_its_own_elements_in_any_order_and_no_others)
{
	const struct identities set = {3, {1, 2, 3}};
	ck_assert(identities_cover(&set, &(struct identities){2, {3, 1}}));
	ck_assert(!identities_cover(&set, &(struct identities){2, {1, 4}}));
}
END_TEST

START_TEST(only_what_is_wanted_is_kept)
{
	struct identities set = {4, {10, 20, 30, 40}};
	identities_keep(&set, &(struct identities){3, {40, 50, 20}});
	expect_set(&set, (struct identities){2, {20, 40}});
}
END_TEST

START_TEST(each_element_is_added_once)
{
	struct identities set = {2, {10, 20}};
	ck_assert(identities_add(&set, &(struct identities){3, {30, 20, 40}}));
	expect_set(&set, (struct identities){4, {10, 20, 30, 40}});
}
END_TEST

START_TEST(nothing_is_added_unless_all_of_it_fits)
{
	struct identities set = {0};
	for (; set.count < IDENTITIES_MAX - 1; set.count++)
		set.ids[set.count] = set.count;
	const struct identities before = set;
	ck_assert(!identities_add(&set, &(struct identities){2, {1000, 1001}}));
	expect_set(&set, before);
	ck_assert(identities_add(&set, &(struct identities){2, {1000, 1}}));
	ck_assert_uint_eq(set.count, IDENTITIES_MAX);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    sets_meet_in_any_of_their_elements,
	    a_set_covers_its_own_elements_in_any_order_and_no_others,
	    only_what_is_wanted_is_kept,
	    each_element_is_added_once,
	    nothing_is_added_unless_all_of_it_fits,
	};
	return suite_run(&(struct suite){.name = "identities"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of conditions, and what the conditions of a role on this host add up to.
 */
#include "daemon/readiness/host_role.h"

#include <check.h>

#include "tests/suite.h"

static bool set(struct host_role *role, enum condition_code code, const char *text)
{
	const struct condition condition = condition_make(code, text);

	return host_role_set(role, &condition);
}

/* A member of 0.10.0 refuses a page with an effect or a reason that does not fit into four bits. */
START_TEST(every_code_has_a_row_that_every_release_understands)
{
	const enum condition_code code = (enum condition_code)_i;
	const struct condition_row *row = condition_row(code);

	ck_assert_ptr_nonnull(row->word);
	ck_assert_str_ne(condition_refusal(code), "");
	ck_assert_uint_lt(row->effect, CONDITION_EFFECTS);
	ck_assert_uint_lt(condition_general(code), CONDITION_EFFECTS);
	ck_assert_int_eq(condition_row(condition_general(code))->effect, row->effect);
	ck_assert_int_eq(condition_of_effect(row->effect), (int)row->effect);
	for (int other = 0; other < _i; other++)
		ck_assert_str_ne(condition_word((enum condition_code)other), row->word);
}
END_TEST

START_TEST(a_condition_alone_has_the_effect_of_its_row)
{
	const enum condition_code code = (enum condition_code)_i;
	const enum condition_effect effect = condition_row(code)->effect;
	struct host_role role = {.stands_back = true};

	ck_assert(!set(&role, code, nullptr));
	ck_assert(set(&role, code, "why"));
	ck_assert(!set(&role, code, "why"));
	ck_assert_int_eq(host_role_effect(&role), effect);
	ck_assert_str_eq(host_role_bar(&role, 0), effect == WARNS ? "" : "why");
	ck_assert(set(&role, code, nullptr));
	ck_assert_int_eq(host_role_effect(&role), ALLOWS);
}
END_TEST

START_TEST(different_effects_add_up_to_a_bar)
{
	struct host_role role = {};

	(void)set(&role, CONDITION_CLOCK, "clock");
	(void)set(&role, CONDITION_MATCH, "match");
	(void)set(&role, CONDITION_PENALTY, "penalty");
	ck_assert_int_eq(host_role_effect(&role), YIELDS);
	(void)set(&role, CONDITION_CHECKING, "checking");
	ck_assert_int_eq(host_role_effect(&role), BARS);
	ck_assert_str_eq(host_role_bar(&role, 0), "match");
	ck_assert_str_eq(host_role_bar(&role, TRAIT_OF_UPGRADES), "clock");
}
END_TEST

START_TEST(a_change_of_the_effect_alone_is_a_change)
{
	struct host_role role = {};

	(void)set(&role, CONDITION_MATCH, "match");
	ck_assert(host_role_set(&role, &(struct condition){CONDITION_MATCH, BARS, "match"}));
	ck_assert_int_eq(host_role_effect(&role), BARS);
}
END_TEST

START_TEST(a_prediction_bars_only_while_the_node_stands_back)
{
	struct host_role role = {};

	(void)set(&role, CONDITION_CHECK, "lacks a file");
	ck_assert(host_role_has(&role, TRAIT_PREDICTS));
	ck_assert_int_eq(host_role_effect(&role), WARNS);
	host_role_stand_back(&role, true);
	ck_assert_int_eq(host_role_effect(&role), BARS);
	host_role_stand_back(&role, false);
	ck_assert_str_eq(host_role_bar(&role, 0), "");
	ck_assert_str_eq(host_role_text(&role, CONDITION_CHECK), "lacks a file");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    different_effects_add_up_to_a_bar,
	    a_change_of_the_effect_alone_is_a_change,
	    a_prediction_bars_only_while_the_node_stands_back,
	};
	return suite_run(
	    &(struct suite){
		.name = "host_role",
		.loops = {{every_code_has_a_row_that_every_release_understands, CONDITION_CODES},
	                  {a_condition_alone_has_the_effect_of_its_row, CONDITION_CODES}}},
	    tests);
}

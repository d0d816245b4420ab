/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which members are too far from the others in their versions, and what they leave to others.
 */
#include "proto/explain/version_skew.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

START_TEST(versions_are_compared_as_numbers)
{
	ck_assert(version_is_older("0.9.0", "0.10.0"));
	ck_assert(version_is_older("0.1", "0.1.1"));
	ck_assert(!version_is_older("0.10.0", "0.9.0"));
	ck_assert(!version_is_older("0.1", "0.1.0"));
	ck_assert(!version_is_older("0.1.0", "0.1.0"));
	ck_assert(!version_is_older("", "0.1.0"));
	ck_assert(!version_is_older("0.1.x", "0.1.1"));
}
END_TEST

/* `expected` has a letter for each member: '=', 'o' too old, 'n' too new. */
static void judge(const char *expected, const char *const versions[MEMBERS_MAX])
{
	enum version_standing standings[MEMBERS_MAX];
	char found[MEMBERS_MAX + 1] = {0};

	version_judge(versions, standings);
	for (size_t i = 0; i < strlen(expected); i++)
		found[i] = "=on"[standings[i]];
	ck_assert_str_eq(found, expected);
}

START_TEST(neighbours_of_the_majority_are_near)
{
	judge("===", (const char *[MEMBERS_MAX]){"0.1.0", "0.2.0", "0.1.9"});
	judge("=n=", (const char *[MEMBERS_MAX]){"0.1.0", "0.3.0", "0.1.9"});
	judge("o==", (const char *[MEMBERS_MAX]){"0.9.0", "0.11.0", "0.11.1"});
	judge("===", (const char *[MEMBERS_MAX]){"0.9", "1.0", "1.0"});
	judge("===", (const char *[MEMBERS_MAX]){"0.9", "0.9", "1.0"});
	judge("o==", (const char *[MEMBERS_MAX]){"0.9", "1.1", "1.1"});
	judge("o==", (const char *[MEMBERS_MAX]){"0.9", "2.0", "2.0"});
	/* In the middle of an upgrade over several minor versions. */
	judge("====", (const char *[MEMBERS_MAX]){"0.1.0", "0.1.0", "0.4.0", "0.4.0"});
}
END_TEST

START_TEST(the_version_in_the_middle_is_near)
{
	judge("o=n", (const char *[MEMBERS_MAX]){"0.1.0", "0.3.0", "0.5.0"});
	judge("n==o", (const char *[MEMBERS_MAX]){"0.7.0", "0.5.0", "0.3.0", "0.1.0"});
}
END_TEST

START_TEST(who_says_no_version_is_not_counted)
{
	judge("==", (const char *[MEMBERS_MAX]){"0.1.0", "0.9.0"});
	judge("====", (const char *[MEMBERS_MAX]){"0.1.0", "0.9.0", NULL, ""});
	judge("==n", (const char *[MEMBERS_MAX]){"0.1.0", "0.1.0", "0.9.0", "devel"});
}
END_TEST

enum { SELF, OTHER, NODES };

/* This node, without a claim, and another that could take the role. */
static struct role_view scene(void)
{
	return (struct role_view){
	    .owner = NO_MEMBER,
	    .candidate_count = NODES,
	    .candidates = {{.member = SELF, .reachable = true, .known = true},
	                   {.member = OTHER, .reachable = true, .known = true}}};
}

static const enum version_standing APART[MEMBERS_MAX] = {[SELF] = VERSION_TOO_NEW};

START_TEST(a_node_apart_leaves_the_role_to_one_that_can_take_it)
{
	struct role_view view = scene();

	ck_assert(version_yields(APART, &view, SELF));
	ck_assert(!version_yields(APART, &view, OTHER));
	view.candidates[OTHER].effect = BARS_PAUSED;
	ck_assert(!version_yields(APART, &view, SELF));
	/* To an owner in any case, as long as it is heard. */
	view.owner = OTHER;
	ck_assert(version_yields(APART, &view, SELF));
	view.candidates[OTHER].reachable = false;
	ck_assert(!version_yields(APART, &view, SELF));
}
END_TEST

START_TEST(two_nodes_apart_do_not_wait_for_each_other)
{
	const enum version_standing both[MEMBERS_MAX] = {VERSION_TOO_NEW, VERSION_TOO_OLD};
	struct role_view view = scene();

	ck_assert(!version_yields(both, &view, SELF));
	ck_assert(!version_yields(both, &view, OTHER));
}
END_TEST

START_TEST(an_owner_does_not_hand_over_to_a_node_where_the_role_has_failed)
{
	struct role_view view = scene();

	view.owner = SELF;
	view.claim = CLAIM_HOLDING;
	ck_assert(version_yields(APART, &view, SELF));
	view.candidates[OTHER].failures = 1;
	ck_assert(!version_yields(APART, &view, SELF));
	view.owner = NO_MEMBER;
	view.claim = CLAIM_NONE;
	ck_assert(version_yields(APART, &view, SELF));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    versions_are_compared_as_numbers,
	    neighbours_of_the_majority_are_near,
	    the_version_in_the_middle_is_near,
	    who_says_no_version_is_not_counted,
	    a_node_apart_leaves_the_role_to_one_that_can_take_it,
	    two_nodes_apart_do_not_wait_for_each_other,
	    an_owner_does_not_hand_over_to_a_node_where_the_role_has_failed,
	};
	return suite_run(&(struct suite){.name = "version"}, tests);
}

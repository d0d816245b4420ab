/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/base/setup.c: identities that stay what they are, and promises that are never too short.
 */
#include "proto/base/setup.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

static struct span promise_of(struct span lease, struct span release)
{
	return timing_promise((struct timing){span_ms(1), lease, release});
}

/* Any other value would make strangers of members that are upgraded one by one. */
START_TEST(an_identity_is_the_same_on_every_machine_and_in_every_version)
{
	ck_assert_uint_eq(name_id("ledger"), UINT64_C(0xf80f3e6e73f4398e));
	ck_assert_uint_eq(name_id(""), UINT64_C(0xcae66941d9efbd40));
}
END_TEST

START_TEST(different_names_have_different_identities_and_none_is_zero)
{
	uint64_t ids[300];
	char name[] = "member-aaa";

	for (size_t i = 0; i < 300; i++) {
		name[8] = (char)('a' + i / 26);
		name[9] = (char)('a' + i % 26);
		ids[i] = name_id(name);
		ck_assert_uint_ne(ids[i], 0);
		for (size_t k = 0; k < i; k++)
			ck_assert_uint_ne(ids[i], ids[k]);
	}
}
END_TEST

START_TEST(a_promise_outlasts_lease_and_release_at_the_bound_of_both_clocks)
{
	ck_assert_int_eq(promise_of(span_ms(2000), span_ms(500)).ns, 2550505051);
	ck_assert_int_eq(promise_of(span_ms(990), span_ms(0)).ns, 1010000000);
}
END_TEST

START_TEST(a_promise_is_rounded_up)
{
	ck_assert_int_eq(promise_of((struct span){1}, (struct span){0}).ns, 2);
	ck_assert_int_eq(promise_of((struct span){989}, (struct span){2}).ns, 1012);
}
END_TEST

START_TEST(the_longest_promise_does_not_overflow)
{
	ck_assert_int_eq(promise_of(span_ms(3600000), span_ms(3600000)).ns, 7345454545455);
}
END_TEST

static struct setup three_members(void)
{
	struct setup setup = {.member_count = 3, .role_count = 2};
	const uint64_t ids[] = {70, 7, 40};

	for (uint8_t i = 0; i < 3; i++) {
		setup.members[i].id = ids[i];
		setup.members[i].votes = true;
	}
	setup.roles[0].id = 5;
	setup.roles[1].id = 6;
	return setup;
}

START_TEST(members_and_roles_are_found_by_their_identity)
{
	struct setup setup = three_members();

	ck_assert_uint_eq(setup_member_of(&setup, 7), 1);
	ck_assert_uint_eq(setup_member_of(&setup, 8), NO_MEMBER);
	ck_assert_uint_eq(setup_role_of(&setup, 6), 1);
	ck_assert_uint_eq(setup_role_of(&setup, 7), setup.role_count);
}
END_TEST

START_TEST(the_voters_are_the_members_with_a_vote_in_ascending_order)
{
	struct setup setup = three_members();
	struct voters voters = setup_voters(&setup);

	ck_assert_uint_eq(voters.count, 3);
	ck_assert(voters.ids[0] == 7 && voters.ids[1] == 40 && voters.ids[2] == 70);
	setup.members[2].votes = false;
	voters = setup_voters(&setup);
	ck_assert_uint_eq(voters.count, 2);
	ck_assert(voters_contain(&voters, 70));
	ck_assert(!voters_contain(&voters, 40));
}
END_TEST

START_TEST(the_digest_of_voters_depends_on_the_set_and_not_on_the_order_in_the_file)
{
	struct setup setup = three_members();
	struct voters voters = setup_voters(&setup);
	uint64_t digest = voters_digest(&voters);

	ck_assert_uint_eq(digest, UINT64_C(0x4fed4866f8a3fcac));
	struct setup_member first = setup.members[0];
	setup.members[0] = setup.members[2];
	setup.members[2] = first;
	voters = setup_voters(&setup);
	ck_assert_uint_eq(voters_digest(&voters), digest);
	setup.members[2].votes = false;
	voters = setup_voters(&setup);
	ck_assert_uint_ne(voters_digest(&voters), digest);
}
END_TEST

START_TEST(a_gated_role_waits_for_a_whole_promise_only_if_the_passive_witness_votes)
{
	struct setup setup = three_members();

	setup.timing = (struct timing){span_ms(100), span_ms(989), span_ms(991)};
	setup.members[2].is_passive = true;
	ck_assert_int_eq(setup_gated_promise(&setup).ns, span_ms(2020).ns);
	setup.members[2].votes = false;
	ck_assert_int_eq(setup_gated_promise(&setup).ns, span_ms(1010).ns);
}
END_TEST

START_TEST(the_takeover_in_a_pair_allows_for_the_slower_agent)
{
	struct setup setup = {.member_count = 2};

	for (int slow = 0; slow <= 1; slow++) {
		setup.members[slow].fence_limit = span_ms(9000);
		setup.members[!slow].fence_limit = span_ms(1000);
		ck_assert_int_eq(setup_pair_takeover(&setup).ns, span_ms(9000).ns);
	}
	END_TEST
}

START_TEST(with_a_passive_witness_at_least_four_voters_stay)
{
	struct setup setup = three_members();

	setup.min_voters = 3;
	ck_assert_uint_eq(setup_min_voters(&setup), 3);
	setup.members[2].is_passive = true;
	ck_assert_uint_eq(setup_min_voters(&setup), 4);
	setup.min_voters = 5;
	ck_assert_uint_eq(setup_min_voters(&setup), 5);
}
END_TEST

START_TEST(the_digest_of_roles_depends_on_all_that_each_role_is)
{
	enum { ID, DEFINITION, GATE, FIRST_RESOURCE, LAST_RESOURCE, PARTS };

	for (int r = 0; r < 2; r++)
		for (int part = ID; part < PARTS; part++) {
			struct setup setup = three_members();
			struct setup_role *role = &setup.roles[r];
			role->identities = (struct identities){2, {10, 20}};
			const uint64_t before = roles_digest(&setup);
			role->id += part == ID ? 10 : 0;
			role->definition += part == DEFINITION;
			role->is_gated = part == GATE;
			role->identities.ids[0] += part == FIRST_RESOURCE;
			role->identities.ids[1] += part == LAST_RESOURCE;
			ck_assert_msg(roles_digest(&setup) != before, "role %d, part %d", r, part);
		}
	END_TEST
}

START_TEST(members_share_the_digest_of_roles_unless_one_is_retired)
{
	for (int retired = 0; retired <= 1; retired++) {
		struct setup setup = three_members();
		setup.roles[0].retired = retired;
		const uint64_t of_first = roles_digest(&setup);
		setup.self = 1;
		ck_assert((roles_digest(&setup) == of_first) == !retired);
	}
	END_TEST
}

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_identity_is_the_same_on_every_machine_and_in_every_version,
	    different_names_have_different_identities_and_none_is_zero,
	    a_promise_outlasts_lease_and_release_at_the_bound_of_both_clocks,
	    a_promise_is_rounded_up,
	    the_longest_promise_does_not_overflow,
	    members_and_roles_are_found_by_their_identity,
	    the_voters_are_the_members_with_a_vote_in_ascending_order,
	    the_digest_of_voters_depends_on_the_set_and_not_on_the_order_in_the_file,
	    a_gated_role_waits_for_a_whole_promise_only_if_the_passive_witness_votes,
	    the_takeover_in_a_pair_allows_for_the_slower_agent,
	    with_a_passive_witness_at_least_four_voters_stay,
	    the_digest_of_roles_depends_on_all_that_each_role_is,
	    members_share_the_digest_of_roles_unless_one_is_retired,
	};
	return suite_run(&(struct suite){.name = "setup"}, tests);
}

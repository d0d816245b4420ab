/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the list of roles may stand for in a brief report, and what a receiver fills in from it.
 */
#include "proto/state/listed.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

START_TEST(only_a_peer_that_was_heard_needs_the_same_list)
{
	struct solo *s = solo_new();
	solo_hear(s, "E");
	ck_assert(listed_by_all(&s->m, s->now));
	s->m.peers[E].roles_id++;
	ck_assert(!listed_by_all(&s->m, s->now));
	solo_wait(s, TIMING_MAX_MS);
	ck_assert(listed_by_all(&s->m, s->now));
	free(s);
}
END_TEST

START_TEST(the_list_stands_only_for_a_claim_to_exactly_what_it_says)
{
	const struct row {
		uint8_t role;
		enum claim_state claim;
		struct identities covers;
		bool is_true;
	} rows[] = {
	    {0, CLAIM_HOLDING, {1, {RESOURCE_ID}}, true},
	    {0, CLAIM_HOLDING, {2, {RESOURCE_ID, 7}}, false},
	    {0, CLAIM_HOLDING, {0}, false},
	    {LAST_ROLE, CLAIM_NONE, {0}, true},
	    {SOLO_ROLES, CLAIM_NONE, {0}, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct role_report report = {.claim = row->claim, .identities = row->covers};
		ck_assert_msg(listed_is_true(&s->m, row->role, &report) == row->is_true, "row %u",
		              i);
		free(s);
	}
}
END_TEST

START_TEST(a_brief_report_is_skipped_unless_it_names_a_role_of_the_same_list)
{
	const struct row {
		uint8_t number;
		bool has_other_list, is_known;
	} rows[] = {
	    {SOLO_ROLES, .is_known = true},
	    {SOLO_ROLES + 1, .is_known = false},
	    {1, .has_other_list = true},
	    {0, .has_other_list = true, .is_known = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct heartbeat page = {
		    .roles_id = s->m.roles_id + row->has_other_list,
		    .role_count = 2,
		    .roles = {{.role = ROLE_ID + 1}, {.number = row->number}}};
		struct role_report full;
		ck_assert_msg(listed_are_known(&s->m, &page) == row->is_known, "row %u", i);
		ck_assert_msg(listed_in_full(&s->m, &page, &page.roles[1], &full) == row->is_known,
		              "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(gate_and_resources_of_a_brief_claim_come_from_the_list_alone)
{
	const struct row {
		bool is_candidate;
		enum claim_state claim;
		bool is_filled_in;
	} rows[] = {
	    {true, CLAIM_HOLDING, true},
	    {true, CLAIM_NONE, false},
	    {false, CLAIM_NONE, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct heartbeat page = {.roles_id = s->m.roles_id};
		const struct role_report said = {.number = 1,
		                                 .is_candidate = row->is_candidate,
		                                 .claim = row->claim,
		                                 .identities = {1, {7}}};
		struct role_report full;
		s->setup.roles[0].is_gated = true;
		ck_assert(listed_in_full(&s->m, &page, &said, &full));
		ck_assert_uint_eq(full.number, 0);
		ck_assert_uint_eq(full.role, ROLE_ID);
		ck_assert_msg(release_is_gated(full.release) == row->is_filled_in, "row %u", i);
		ck_assert_msg(identities_have(&full.identities, RESOURCE_ID) == row->is_filled_in,
		              "row %u", i);
		ck_assert_msg(!identities_have(&full.identities, 7), "row %u", i);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_a_peer_that_was_heard_needs_the_same_list,
	    the_list_stands_only_for_a_claim_to_exactly_what_it_says,
	    a_brief_report_is_skipped_unless_it_names_a_role_of_the_same_list,
	    gate_and_resources_of_a_brief_claim_come_from_the_list_alone,
	};
	return suite_run(&(struct suite){.name = "listed"}, tests);
}

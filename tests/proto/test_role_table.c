/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Places for roles that only other members have: who gets one, and when it is used again.
 */
#include "proto/lease/role_table.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

/* A third of the places that the setup leaves, rounded up. */
enum { SHARE = 21, LAST_OF_SHARE = SOLO_ROLES + SHARE - 1 };
enum { INVENTED_ID = 1000, NEW_ID = 2000 };

/* Stores the report where it gets a place, as receive.c does. */
static uint8_t hear(struct solo *s, uint8_t sender, struct role_report report)
{
	const uint8_t r = role_table_place(solo_step(s), sender, &report);
	if (r != ROLES_MAX)
		solo_hear_role(s, sender, r, report);
	return r;
}

static uint8_t claims(struct solo *s, uint8_t sender, uint64_t id)
{
	return hear(s, sender,
	            (struct role_report){.role = id, .is_candidate = true, .claim = CLAIM_SEEKING});
}

static uint8_t remembers(struct solo *s, uint8_t sender, uint64_t id)
{
	return hear(s, sender, (struct role_report){.role = id, .record.epoch = 1});
}

static void fill_share_of_b(struct solo *s)
{
	for (unsigned i = 0; i < SHARE; i++)
		ck_assert_uint_lt(claims(s, B, INVENTED_ID + i), ROLES_MAX);
}

static void vote_for_b(struct solo *s)
{
	for (unsigned r = SOLO_ROLES; r < s->m.role_count; r++)
		s->m.roles[r].voter = (struct voter){.holder = MEMBER_ID + B, .endless = true};
}

START_TEST(only_a_claim_or_a_record_is_worth_a_place)
{
	struct solo *s = solo_new();
	ck_assert_uint_eq(hear(s, B, (struct role_report){.role = NEW_ID, .is_candidate = true}),
	                  ROLES_MAX);
	ck_assert_uint_eq(remembers(s, B, NEW_ID), SOLO_ROLES);
	ck_assert_uint_eq(claims(s, B, NEW_ID + 1), SOLO_ROLES + 1);
	free(s);
}
END_TEST

START_TEST(a_role_beyond_the_share_is_refused_and_logged_once_a_minute)
{
	struct solo *s = solo_new();
	fill_share_of_b(s);
	vote_for_b(s);
	for (unsigned second = 0; second <= 120; second++) {
		ck_assert_uint_eq(claims(s, B, NEW_ID), ROLES_MAX);
		ck_assert_uint_eq(solo_logged(s, DECISION_TOO_MANY_ROLES), second % 60 == 0);
		solo_wait(s, 1000);
	}
	free(s);
}
END_TEST

START_TEST(a_role_that_a_second_node_has_counts_towards_no_share)
{
	struct solo *s = solo_new();
	fill_share_of_b(s);
	for (uint8_t p = C; p <= E; p++) {
		const uint64_t id = (uint64_t)NEW_ID + p;
		ck_assert_uint_eq(claims(s, B, id), ROLES_MAX);
		claims(s, p, (uint64_t)INVENTED_ID + p);
		ck_assert_uint_lt(claims(s, B, id), ROLES_MAX);
	}
	free(s);
}
END_TEST

START_TEST(a_share_stays_used_across_a_restart)
{
	struct solo *s = solo_new();
	fill_share_of_b(s);
	vote_for_b(s);
	member_keep(&s->m, &s->kept);
	solo_boot(s, &s->disk, &s->kept);
	ck_assert_uint_eq(claims(s, B, NEW_ID), ROLES_MAX);
	free(s);
}
END_TEST

START_TEST(a_full_share_only_keeps_a_node_from_roles_that_no_node_has)
{
	struct solo *s = solo_new();
	ck_assert_uint_eq(remembers(s, C, NEW_ID), SOLO_ROLES);
	fill_share_of_b(s);
	ck_assert_uint_eq(claims(s, B, NEW_ID), ROLES_MAX);
	ck_assert_uint_eq(remembers(s, B, NEW_ID), SOLO_ROLES);
	ck_assert_uint_lt(remembers(s, B, NEW_ID + 1), ROLES_MAX);
	ck_assert_uint_eq(claims(s, B, ROLE_ID + LAST_ROLE), LAST_ROLE);
	ck_assert_uint_eq(claims(s, B, INVENTED_ID), SOLO_ROLES + 1);
	ck_assert_uint_eq(claims(s, C, NEW_ID), SOLO_ROLES);
	ck_assert_uint_eq(claims(s, B, NEW_ID), SOLO_ROLES);
	free(s);
}
END_TEST

START_TEST(a_place_that_is_used_again_keeps_nothing_but_the_highest_forgotten_epoch)
{
	const struct row {
		uint64_t forgotten, seen, top;
	} rows[] = {
	    {30, 40, 40},
	    {50, 40, 50},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role *role = &s->m.roles[LAST_OF_SHARE];
		fill_share_of_b(s);
		vote_for_b(s);
		for (uint8_t p = C; p <= E; p++)
			remembers(s, p, role->id);
		role->voter = (struct voter){.seen = row->seen};
		s->m.epoch_floor = row->forgotten;
		solo_wait(s, 10 * LEASE_MS - 1);
		ck_assert_uint_eq(claims(s, B, NEW_ID), ROLES_MAX);
		solo_wait(s, 1);
		ck_assert_uint_eq(claims(s, B, NEW_ID), LAST_OF_SHARE);
		ck_assert_uint_eq(role->voter.top, row->top);
		for (uint8_t p = C; p <= E; p++)
			ck_assert(!s->m.peers[p].roles[LAST_OF_SHARE].known);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_a_claim_or_a_record_is_worth_a_place,
	    a_role_beyond_the_share_is_refused_and_logged_once_a_minute,
	    a_role_that_a_second_node_has_counts_towards_no_share,
	    a_share_stays_used_across_a_restart,
	    a_full_share_only_keeps_a_node_from_roles_that_no_node_has,
	    a_place_that_is_used_again_keeps_nothing_but_the_highest_forgotten_epoch,
	};
	return suite_run(&(struct suite){.name = "role_table"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/voters/force.c on a prepared member, one condition at a time.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/explain/voters_view.h"
#include "proto/voters/force.h"
#include "proto/voters/membership.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { SET_A = 1 << A, SET_AB = SET_A | 1 << B, SET_AE = SET_A | 1 << E };

static const struct succession first = {0};
static const struct succession forced = {
    .id = {1, 5, 0},
    .forcing = {.maker = MEMBER_ID + B, .others_are_off = true},
    .is_unsettled = true};

static struct solo *in_generation(struct succession succession, const char *voters,
                                  const char *heard)
{
	struct solo *s = solo_new();
	solo_set_voters(s, voters);
	s->disk = (struct durable){.voters = s->m.voters, .succession = succession};
	solo_boot(s, &s->disk, NULL);
	solo_hear(s, heard);
	return s;
}

static struct force_plan plan_of(const struct solo *s, uint16_t named)
{
	return member_plan_force(&s->m, named, s->now);
}

static void force(struct solo *s, uint16_t named, bool others_are_off)
{
	force_requested(solo_step(s),
	                &(struct event){.as.force = {named, others_are_off, NULL, 0}});
}

START_TEST(only_a_node_with_a_vote_in_its_file_forces)
{
	struct solo *s = in_generation(first, "AB", "");
	ck_assert_int_eq(plan_of(s, SET_A).verdict, FORCE_SAFE);
	s->setup.members[A].votes = false;
	ck_assert_int_eq(plan_of(s, SET_A).verdict, FORCE_NOT_NODE);
	s->setup.members[A].votes = true;
	s->setup.members[A].is_node = false;
	ck_assert_int_eq(plan_of(s, SET_A).verdict, FORCE_NOT_NODE);
	free(s);
}
END_TEST

START_TEST(a_refusal_names_the_member_that_cannot_be_a_voter)
{
	struct solo *s = in_generation(first, "ABCDE", "");
	solo_hear_passive(s);
	struct force_plan plan = plan_of(s, SET_AB);
	ck_assert(plan.verdict == FORCE_UNREACHABLE && plan.who == B);
	plan = plan_of(s, SET_AE);
	ck_assert(plan.verdict == FORCE_PASSIVE && plan.who == E);
	free(s);
}
END_TEST

START_TEST(a_risk_names_the_voter_that_has_forgotten_or_may_have_gone_ahead)
{
	const struct change add = {CHANGE_ADD, MEMBER_ID + D, 0};
	const struct change drop = {CHANGE_REMOVE, MEMBER_ID + C, 0};
	const struct {
		enum force_risk risk;
		uint8_t who;
		bool relearns, peer_relearns, peer_is_elsewhere;
		struct change accepted;
	} rows[] = {
	    {.risk = RISK_NONE, .who = NO_MEMBER}, {RISK_NONE, NO_MEMBER, .accepted = drop},
	    {RISK_PENDING, A, .accepted = add},    {RISK_PENDING, E, .peer_is_elsewhere = true},
	    {RISK_FORGOTTEN, A, .relearns = true}, {RISK_FORGOTTEN, E, .peer_relearns = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct succession own = {.change = rows[i].accepted};
		own.promised = own.accepted = own.change.kind == CHANGE_NONE ? 0 : 16;
		struct solo *s = in_generation(own, "ABCE", "E");
		s->m.relearning = rows[i].relearns;
		s->m.peers[E].relearning = rows[i].peer_relearns;
		s->m.peers[E].voters += rows[i].peer_is_elsewhere;
		const struct force_plan plan = plan_of(s, SET_AE);
		ck_assert_msg(plan.risk == rows[i].risk && plan.who == rows[i].who, "row %u", i);
		free(s);
	}
	END_TEST
}

START_TEST(any_role_that_is_held_without_a_majority_is_a_risk)
{
	for (unsigned r = 0; r < SOLO_ROLES; r++) {
		struct solo *s = in_generation(first, "AB", "");
		s->setup.roles[r].holds = true;
		ck_assert_int_eq(plan_of(s, SET_A).risk, RISK_MAJORITY);
		free(s);
	}
	END_TEST
}

START_TEST(a_node_that_renews_any_role_at_the_passive_witness_is_alive)
{
	for (uint8_t r = 0; r < SOLO_ROLES; r++) {
		struct solo *s = in_generation(first, "ABE", "");
		solo_hear_passive(s);
		struct peer_role_report *vote =
		    solo_hear_role(s, E, r, (struct role_report){.holder = MEMBER_ID + B});
		vote->same_since = s->now;
		vote->promise = span_ms(LEASE_MS);
		ck_assert_uint_eq(plan_of(s, SET_A).alive, member_bit(B));
		free(s);
	}
	END_TEST
}

START_TEST(a_member_that_has_just_shut_down_is_not_alive)
{
	struct solo *s = in_generation(first, "ABCDE", "BC");
	s->m.peers[B].leaving = true;
	ck_assert_uint_eq(plan_of(s, SET_A).alive, member_bit(C));
	free(s);
}
END_TEST

START_TEST(naming_every_member_is_safe_unless_the_file_lacks_a_voter)
{
	for (int lacks = 0; lacks <= 1; lacks++) {
		struct solo *s = in_generation(first, lacks ? "ABC" : "AB", "B");
		s->setup.member_count = 2;
		s->m.peers[B].relearning = true;
		ck_assert_int_eq(plan_of(s, SET_AB).verdict, lacks ? FORCE_IF_OFF : FORCE_SAFE);
		force(s, SET_AB, false);
		ck_assert(s->m.membership.next.forcing.others_are_off == !lacks);
		free(s);
	}
	END_TEST
}

START_TEST(a_store_may_be_shared_unless_a_named_voter_has_its_state_or_the_store_is_unused)
{
	const struct {
		const char *voters;
		uint16_t named;
		bool is_new, is_unread, is_foreign, may_share;
	} rows[] = {
	    {"ABE", SET_AB, .may_share = false},
	    {"ABE", SET_A, .may_share = true},
	    {"ACE", SET_AB, .may_share = true},
	    {"ABE", SET_AB, .is_foreign = true, .may_share = true},
	    {"ABE", SET_A, .is_new = true, .may_share = false},
	    {"ABE", SET_A, .is_new = true, .is_unread = true, .may_share = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = in_generation(first, rows[i].voters, "B");
		s->m.relearning = true;
		ck_assert(!plan_of(s, rows[i].named).may_share_store);
		solo_hear_passive(s);
		s->m.passive.is_foreign = rows[i].is_foreign;
		if (rows[i].is_new)
			s->m.membership.stored.cluster_id = CLUSTER_ID_NONE;
		if (rows[i].is_unread)
			s->m.peers[E].heard_at = INSTANT_PAST;
		const struct force_plan plan = plan_of(s, rows[i].named);
		ck_assert_msg(plan.may_share_store == rows[i].may_share, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(each_voter_is_named_with_its_present_state)
{
	struct solo *s = in_generation(first, "CDE", "B");
	const struct voters *voters = &s->m.membership.next_voters;
	s->m.state_id = s->m.next_state_id = 7;
	s->m.peers[B].state_id = 8;
	force(s, SET_AB, true);
	ck_assert(voters->count == 2 && voters->state_ids[A] == 7 && voters->state_ids[B] == 8);
	free(s);
}
END_TEST

START_TEST(a_force_is_numbered_by_the_wall_clock_and_above_all_that_is_known)
{
	const uint64_t new_year_2026 = 1767225600;
	const struct {
		uint64_t wall_s;
		uint32_t changes, force;
	} rows[] = {
	    {new_year_2026 + 1, 0, 1},
	    {new_year_2026 + 50, 7, 50},
	    {new_year_2026 + 50, 50, 51},
	    {new_year_2026 + 50, 70, 71},
	    /* The clock is not set. */
	    {0, 7, 1007},
	    {new_year_2026, 7, 1007},
	    {UINT32_MAX, 7, 1007},
	    {0, UINT32_MAX - 1001, UINT32_MAX - 1},
	    /* The numbers are used up. */
	    {0, UINT32_MAX - 1000, 0},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct succession own = {.id.number = rows[i].changes};
		const struct event event = {.as.force = {SET_A, true, "", rows[i].wall_s * 1000}};
		struct solo *s = in_generation(own, "ABC", "");
		force_requested(solo_step(s), &event);
		ck_assert_uint_eq(s->m.membership.next.id.force, rows[i].force);
		free(s);
	}
	END_TEST
}

START_TEST(a_long_reason_is_cut)
{
	struct solo *s = in_generation(first, "ABC", "");
	char reason[2 * FORCE_REASON_BYTES] = "";
	memset(reason, 'x', sizeof reason - 1);
	force_requested(solo_step(s), &(struct event){.as.force = {SET_A, true, reason, 0}});
	reason[FORCE_REASON_BYTES - 1] = '\0';
	ck_assert_mem_eq(s->m.membership.next.forcing.reason, reason, FORCE_REASON_BYTES);
	free(s);
}
END_TEST

START_TEST(a_current_node_of_a_pair_that_is_forced_alone_need_not_settle)
{
	enum { NONE, BOTH_NAMED, STORING, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = in_generation(first, "AB", flaw == BOTH_NAMED ? "B" : "");
		s->setup.member_count = 2;
		s->setup.is_pair = s->m.pair.is_current = true;
		s->m.peers[B].relearning = flaw == BOTH_NAMED;
		if (flaw == STORING)
			membership_store(solo_step(s));
		force(s, flaw == BOTH_NAMED ? SET_AB : SET_A, true);
		ck_assert_uint_eq(s->m.membership.next_voters.count, flaw == BOTH_NAMED ? 2 : 1);
		ck_assert_msg(s->m.membership.next.is_unsettled == (flaw != NONE), "flaw %d", flaw);
		free(s);
	}
	END_TEST
}

START_TEST(a_named_voter_contests_a_new_force_that_rests_on_an_older_generation)
{
	enum { NONE, NOT_FORCED, CHANGED_SINCE, OTHERS_OFF, NOT_NAMED, LATER_BASIS, FLAWS };
	struct solo *s = in_generation((struct succession){.id.number = 1}, "ABCDE", "");
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct generation_report report = {
		    .voters = {2, {MEMBER_ID + A, MEMBER_ID + B}, {0}},
		    .succession = flaw == NOT_FORCED ? first : forced};
		report.succession.id.number = flaw == CHANGED_SINCE;
		report.succession.forcing.others_are_off = flaw == OTHERS_OFF;
		report.succession.forcing.basis.number = flaw == LATER_BASIS ? 2 : 0;
		if (flaw == NOT_NAMED)
			report.voters = (struct voters){1, {MEMBER_ID + B}, {0}};
		ck_assert_msg(force_is_contested(&s->m, &report) == (flaw == NONE), "flaw %d",
		              flaw);
	}
	END_TEST
	free(s);
}

START_TEST(a_voter_logs_that_it_contests)
{
	struct succession own = forced;
	own.forcing.others_are_off = false;
	own.is_contested = true;
	struct solo *s = in_generation(own, "AB", "");
	force_entered(solo_step(s), true);
	ck_assert_uint_eq(solo_logged(s, DECISION_FORCE_CONTESTED), 1);
	free(s);
}
END_TEST

START_TEST(until_it_opens_a_forced_voter_takes_the_silent_others_for_off)
{
	enum { NONE, NOT_SAID, CHANGED_SINCE, OPEN, SELF_NOT_NAMED, OWNER_NAMED, HEARD, FLAWS };
	const struct role_report owns = {.claim = CLAIM_HOLDING, .phase = PHASE_UP};
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		const char *voters = flaw == SELF_NOT_NAMED ? "B"
		                     : flaw == OWNER_NAMED  ? "ABE"
		                                            : "AB";
		struct succession own = forced;
		own.forcing.others_are_off = flaw != NOT_SAID;
		own.id.number = flaw == CHANGED_SINCE;
		own.is_unsettled = flaw != OPEN;
		struct solo *s = in_generation(own, voters, flaw == HEARD ? "E" : "");
		const struct role_report *report = &solo_hear_role(s, E, LAST_ROLE, owns)->report;
		struct voter *vote = &s->m.roles[LAST_ROLE].voter;
		*vote = (struct voter){.holder = MEMBER_ID + E, .endless = true};
		force_update(solo_step(s));
		ck_assert_msg(vote->endless == (flaw != NONE), "flaw %d", flaw);
		ck_assert_int_eq(report->claim, flaw == NONE ? CLAIM_NONE : CLAIM_HOLDING);
		ck_assert_int_eq(report->phase, flaw == NONE ? PHASE_DOWN : PHASE_UP);
		free(s);
	}
	END_TEST
}

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_a_node_with_a_vote_in_its_file_forces,
	    a_refusal_names_the_member_that_cannot_be_a_voter,
	    a_risk_names_the_voter_that_has_forgotten_or_may_have_gone_ahead,
	    any_role_that_is_held_without_a_majority_is_a_risk,
	    a_node_that_renews_any_role_at_the_passive_witness_is_alive,
	    a_member_that_has_just_shut_down_is_not_alive,
	    naming_every_member_is_safe_unless_the_file_lacks_a_voter,
	    a_store_may_be_shared_unless_a_named_voter_has_its_state_or_the_store_is_unused,
	    each_voter_is_named_with_its_present_state,
	    a_force_is_numbered_by_the_wall_clock_and_above_all_that_is_known,
	    a_long_reason_is_cut,
	    a_current_node_of_a_pair_that_is_forced_alone_need_not_settle,
	    a_named_voter_contests_a_new_force_that_rests_on_an_older_generation,
	    a_voter_logs_that_it_contests,
	    until_it_opens_a_forced_voter_takes_the_silent_others_for_off,
	};
	return suite_run(&(struct suite){.name = "force_rules"}, tests);
}

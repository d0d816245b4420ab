/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A claim checks for itself what policy asks for, and what the resources answer.
 */
#include "proto/lease/claim.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

START_TEST(a_claim_begins_without_a_lease_or_a_confirmation)
{
	struct solo *s = solo_among(3);
	claim_begin(s->role, solo_at(30));
	ck_assert_int_eq(s->claim->lease_end.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(s->claim->confirmed_at.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(solo_ms(s->claim->since), 30);
	free(s);
}
END_TEST

START_TEST(a_restored_claim_keeps_its_phase_only_if_it_holds)
{
	static const struct {
		bool holds;
		enum role_phase kept, phase;
	} rows[] = {
	    {true, PHASE_UP, PHASE_UP},
	    {true, PHASE_STARTING, PHASE_STARTING},
	    {false, PHASE_UP, PHASE_STOPPING},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = solo_among(3);
		claim_restore(s->role, rows[i].holds, rows[i].kept, solo_at(30));
		ck_assert_int_eq(s->claim->state, rows[i].holds ? CLAIM_HOLDING : CLAIM_RELEASING);
		ck_assert_int_eq(s->role->phase, rows[i].phase);
		ck_assert_int_eq(solo_ms(s->claim->since), 30);
		ck_assert_int_eq(s->role->up_since.ns,
		                 rows[i].phase == PHASE_UP ? solo_at(30).ns : INSTANT_NEVER.ns);
		free(s);
	}
}
END_TEST

START_TEST(only_a_member_whose_disk_has_what_it_would_state_seeks)
{
	enum { STORED, INCARNATION, EPOCH, JUMP, RECORD, PROMISE, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		s->m.incarnation_write_seq += c == INCARNATION;
		s->role->voter.seen = s->m.reserved_on_disk - (c != EPOCH);
		s->m.epoch_jump = s->m.reserved_on_disk - (c != JUMP);
		s->role->record.counter += c == RECORD;
		s->m.longest_on_disk.ns -= c == PROMISE;
		ck_assert_msg(claim_seek(&s->step, CLAIM_ROLE) == (c == STORED), "case %d", c);
		free(s);
	}
}
END_TEST

START_TEST(the_last_reserved_epoch_can_be_sought_after_a_jump)
{
	struct solo *s = solo_among(3);
	s->m.epoch_jump = s->m.reserved_on_disk - 1;
	ck_assert(claim_seek(&s->step, CLAIM_ROLE));
	ck_assert_uint_eq(s->claim->epoch, s->m.reserved_on_disk);
	free(s);
}
END_TEST

START_TEST(a_member_that_has_left_does_not_seek)
{
	struct solo *s = solo_among(3);
	s->m.leaving = s->m.left = true;
	ck_assert(!claim_seek(&s->step, CLAIM_ROLE));
	free(s);
}
END_TEST

static bool release(struct step *step, uint8_t role)
{
	return claim_release(step, role, RELEASE_STOP, 0);
}

START_TEST(a_request_in_the_wrong_state_changes_nothing)
{
	static const struct {
		bool (*request)(struct step *step, uint8_t role);
		bool is_allowed[CLAIM_STATES];
	} rows[] = {
	    {claim_seek, {[CLAIM_NONE] = true, [CLAIM_SEEKING] = true}},
	    {claim_withdraw, {[CLAIM_SEEKING] = true}},
	    {claim_acquire, {[CLAIM_SEEKING] = true}},
	    {claim_start, {[CLAIM_HOLDING] = true}},
	    {release, {[CLAIM_HOLDING] = true}},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		for (enum claim_state state = CLAIM_NONE; state <= CLAIM_RELEASING; state++) {
			struct solo *s = solo_among(3);
			solo_claim(s, state, 1000);
			const bool is_done = rows[i].request(&s->step, CLAIM_ROLE);
			ck_assert_int_eq(is_done, rows[i].is_allowed[state]);
			ck_assert_int_eq(s->m.changed, is_done);
			ck_assert(is_done || (s->claim->state == state && s->out.count == 0));
			free(s);
		}
	}
}
END_TEST

START_TEST(a_new_attempt_inherits_nothing_from_the_last_ownership)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_NONE, 1000);
	s->claim->confirmed_at = solo_at(-1000);
	s->claim->successor = s->setup.members[B].id;
	s->claim->forced = s->claim->is_held = s->claim->is_gated = true;
	s->m.seq = 200;
	ck_assert(claim_seek(&s->step, CLAIM_ROLE));
	ck_assert_uint_eq(s->claim->epoch, CLAIM_EPOCH + 1);
	ck_assert_uint_eq(s->claim->first_seq, 201);
	ck_assert_int_eq(s->claim->lease_end.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(s->claim->confirmed_at.ns, INSTANT_PAST.ns);
	ck_assert_uint_eq(s->claim->successor, 0);
	ck_assert(!s->claim->forced && !s->claim->is_held && !s->claim->is_gated);
	free(s);
}
END_TEST

START_TEST(the_notes_of_policy_end_with_their_state)
{
	struct solo *s = solo_among(3);
	struct claim_policy *notes = &s->claim->policy;
	notes->open_since = notes->reserved_since = solo_at(0);
	ck_assert(claim_seek(&s->step, CLAIM_ROLE));
	ck_assert_int_eq(notes->open_since.ns, INSTANT_NEVER.ns);
	ck_assert_int_eq(notes->reserved_since.ns, INSTANT_NEVER.ns);
	solo_claim(s, CLAIM_HOLDING, 1000);
	notes->failure_due = notes->deferral_noted = true;
	ck_assert(release(&s->step, CLAIM_ROLE));
	ck_assert(!notes->failure_due && !notes->deferral_noted);
	free(s);
}
END_TEST

START_TEST(a_seeker_wins_only_while_it_has_a_lease)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_SEEKING, 0);
	ck_assert(!claim_acquire(&s->step, CLAIM_ROLE));
	solo_claim(s, CLAIM_SEEKING, 1);
	ck_assert(claim_acquire(&s->step, CLAIM_ROLE));
	ck_assert_uint_eq(s->claim->won, CLAIM_EPOCH);
	free(s);
}
END_TEST

START_TEST(resources_start_only_if_they_are_down_wanted_and_leased)
{
	enum { READY_TO_START, STOPPED, COMMANDED, PAUSED, LEAVING, STARTING, EXPIRED, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		solo_claim(s, CLAIM_HOLDING, c == EXPIRED ? 0 : 1);
		s->role->record.wanted = c == STOPPED ? WANTED_STOPPED : WANTED_STARTED;
		s->role->operation.active = c == COMMANDED;
		s->m.paused = c == PAUSED;
		s->m.leaving = c == LEAVING;
		s->role->phase = c == STARTING ? PHASE_STARTING : PHASE_DOWN;
		ck_assert_msg(claim_start(&s->step, CLAIM_ROLE) == (c == READY_TO_START), "case %d",
		              c);
		ck_assert_int_eq(s->out.count, c == READY_TO_START);
		free(s);
	}
}
END_TEST

START_TEST(a_role_is_not_released_in_the_step_that_starts_it)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_HOLDING, 1000);
	s->m.roles[0].claim = *s->claim;
	ck_assert(claim_start(&s->step, CLAIM_ROLE));
	ck_assert(!release(&s->step, CLAIM_ROLE));
	ck_assert(release(&s->step, 0));
	ck_assert(release(solo_step_at(s, 0), CLAIM_ROLE));
	free(s);
}
END_TEST

START_TEST(a_release_ends_the_uptime_and_the_command_and_stops_once)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_HOLDING, 1000);
	s->role->up_since = solo_at(0);
	s->role->operation.active = true;
	ck_assert(!claim_stop(&s->step, CLAIM_ROLE));
	ck_assert(release(&s->step, CLAIM_ROLE));
	ck_assert_int_eq(s->role->up_since.ns, INSTANT_NEVER.ns);
	ck_assert(!s->role->operation.active);
	ck_assert(claim_stop(&s->step, CLAIM_ROLE));
	ck_assert(!claim_stop(&s->step, CLAIM_ROLE));
	free(s);
}
END_TEST

START_TEST(an_expiry_replaces_the_orderly_stop_and_the_choice_of_the_operator)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_HOLDING, 1000);
	ck_assert(claim_release(&s->step, CLAIM_ROLE, RELEASE_MOVE, s->setup.members[B].id));
	s->claim->policy.placed = true;
	claim_expire(solo_step_at(s, 1000), CLAIM_ROLE);
	ck_assert(!claim_stop(&s->step, CLAIM_ROLE));
	ck_assert(!s->claim->policy.placed);
	ck_assert_uint_eq(s->claim->successor, 0);
	free(s);
}
END_TEST

START_TEST(only_a_later_owner_ends_the_lease_of_an_owner)
{
	static const struct {
		enum claim_state own, other;
		uint64_t epoch;
		bool ends;
	} rows[] = {
	    {CLAIM_HOLDING, CLAIM_HOLDING, CLAIM_EPOCH + 1, true},
	    {CLAIM_HOLDING, CLAIM_RELEASING, CLAIM_EPOCH + 1, true},
	    {CLAIM_RELEASING, CLAIM_HOLDING, CLAIM_EPOCH + 1, true},
	    {CLAIM_HOLDING, CLAIM_SEEKING, CLAIM_EPOCH + 1, false},
	    {CLAIM_HOLDING, CLAIM_RELEASING, CLAIM_EPOCH, false},
	    {CLAIM_SEEKING, CLAIM_RELEASING, CLAIM_EPOCH + 1, false},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = solo_among(3);
		solo_claim(s, rows[i].own, 1000);
		solo_hear_claim(s, B, rows[i].other, rows[i].epoch);
		claim_renew(&s->step, CLAIM_ROLE);
		ck_assert_int_eq(solo_ms(s->claim->lease_end), rows[i].ends ? 0 : 1000);
		ck_assert_uint_eq(solo_logged(s, DECISION_OWNER_SEEN), rows[i].ends);
		free(s);
	}
}
END_TEST

START_TEST(a_seeker_that_gives_way_to_new_voters_may_seek_again_at_once)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_SEEKING, 0);
	s->claim->policy.seek_after = solo_at(5000);
	claim_give_way(solo_step_at(s, 30), CLAIM_ROLE, false);
	ck_assert_int_eq(s->claim->state, CLAIM_NONE);
	ck_assert_int_eq(solo_ms(s->claim->policy.seek_after), 30);
	free(s);
}
END_TEST

START_TEST(only_an_owner_loses_a_lease_to_new_voters)
{
	for (enum claim_state state = CLAIM_NONE; state <= CLAIM_RELEASING; state++) {
		struct solo *s = solo_among(3);
		solo_claim(s, state, 1000);
		claim_give_way(&s->step, CLAIM_ROLE, true);
		ck_assert_int_eq(solo_ms(s->claim->lease_end), state >= CLAIM_HOLDING ? 0 : 1000);
		free(s);
	}
}
END_TEST

START_TEST(a_role_is_up_since_the_first_answer_to_its_start)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_HOLDING, 1000);
	ck_assert(claim_start(&s->step, CLAIM_ROLE));
	claim_started(solo_step_at(s, 30), CLAIM_ROLE, CLAIM_EPOCH);
	s->claim->policy.failure_due = true;
	claim_started(solo_step_at(s, 60), CLAIM_ROLE, CLAIM_EPOCH);
	ck_assert_int_eq(solo_ms(s->role->up_since), 30);
	ck_assert(!s->claim->policy.failure_due);
	free(s);
}
END_TEST

START_TEST(a_start_that_is_answered_during_the_release_uncovers_nothing)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_HOLDING, 1000);
	s->claim->covers = (struct identities){.count = 1, .ids = {7}};
	ck_assert(release(&s->step, CLAIM_ROLE));
	claim_started(&s->step, CLAIM_ROLE, CLAIM_EPOCH);
	ck_assert_int_eq(s->role->phase, PHASE_STOPPING);
	ck_assert_uint_eq(s->claim->covers.count, 1);
	free(s);
}
END_TEST

START_TEST(only_a_forced_release_that_is_unfinished_becomes_overdue)
{
	enum { LATE, IN_TIME, FINISHED, ORDERLY, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		solo_claim(s, c == FINISHED ? CLAIM_NONE : CLAIM_RELEASING, 0);
		s->claim->forced = c != ORDERLY;
		overdue_update(solo_step_at(s, c == IN_TIME ? 499 : 500), CLAIM_ROLE);
		ck_assert_msg(s->claim->may_run == (c == LATE), "case %d", c);
		free(s);
	}
}
END_TEST

START_TEST(a_failed_stop_is_logged_once_and_only_in_an_orderly_release)
{
	enum { ORDERLY, HOLDING, FORCED, REPEATED, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		solo_claim(s, c == HOLDING ? CLAIM_HOLDING : CLAIM_RELEASING,
		           c == FORCED ? 0 : 1000);
		s->claim->forced = c == FORCED;
		s->claim->may_run = c == REPEATED;
		overdue_stop_failed(&s->step, CLAIM_ROLE, CLAIM_EPOCH);
		ck_assert_msg((solo_logged(s, DECISION_MAY_RUN) > 0) == (c == ORDERLY), "case %d",
		              c);
		free(s);
	}
}
END_TEST

START_TEST(a_process_that_ends_announces_an_unfinished_release_once)
{
	for (enum claim_state state = CLAIM_NONE; state <= CLAIM_RELEASING; state++) {
		struct solo *s = solo_among(3);
		solo_claim(s, state, 1000);
		overdue_give_up(&s->step, CLAIM_ROLE);
		ck_assert_int_eq(s->claim->may_run, state == CLAIM_RELEASING);
		overdue_give_up(solo_step_at(s, 1), CLAIM_ROLE);
		ck_assert(!s->m.changed);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_claim_begins_without_a_lease_or_a_confirmation,
	    a_restored_claim_keeps_its_phase_only_if_it_holds,
	    only_a_member_whose_disk_has_what_it_would_state_seeks,
	    the_last_reserved_epoch_can_be_sought_after_a_jump,
	    a_member_that_has_left_does_not_seek,
	    a_request_in_the_wrong_state_changes_nothing,
	    a_new_attempt_inherits_nothing_from_the_last_ownership,
	    the_notes_of_policy_end_with_their_state,
	    a_seeker_wins_only_while_it_has_a_lease,
	    resources_start_only_if_they_are_down_wanted_and_leased,
	    a_role_is_not_released_in_the_step_that_starts_it,
	    a_release_ends_the_uptime_and_the_command_and_stops_once,
	    an_expiry_replaces_the_orderly_stop_and_the_choice_of_the_operator,
	    only_a_later_owner_ends_the_lease_of_an_owner,
	    a_seeker_that_gives_way_to_new_voters_may_seek_again_at_once,
	    only_an_owner_loses_a_lease_to_new_voters,
	    a_role_is_up_since_the_first_answer_to_its_start,
	    a_start_that_is_answered_during_the_release_uncovers_nothing,
	    only_a_forced_release_that_is_unfinished_becomes_overdue,
	    a_failed_stop_is_logged_once_and_only_in_an_orderly_release,
	    a_process_that_ends_announces_an_unfinished_release_once,
	};
	return suite_run(&(struct suite){.name = "claim"}, tests);
}

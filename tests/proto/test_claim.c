/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A claim checks for itself what policy asks for, and what the resources answer.
 */
#include "proto/lease/claim.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/lease_bench.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

START_TEST(a_claim_begins_without_a_lease_or_a_confirmation)
{
	struct bench *b = bench_new(3);
	claim_begin(b->role, bench_at(30));
	ck_assert_int_eq(b->claim->lease_end.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(b->claim->confirmed_at.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(bench_ms(b->claim->since), 30);
	free(b);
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
		struct bench *b = bench_new(3);
		claim_restore(b->role, rows[i].holds, rows[i].kept, bench_at(30));
		ck_assert_int_eq(b->claim->state, rows[i].holds ? CLAIM_HOLDING : CLAIM_RELEASING);
		ck_assert_int_eq(b->role->phase, rows[i].phase);
		ck_assert_int_eq(bench_ms(b->claim->since), 30);
		ck_assert_int_eq(b->role->up_since.ns,
		                 rows[i].phase == PHASE_UP ? bench_at(30).ns : INSTANT_NEVER.ns);
		free(b);
	}
}
END_TEST

START_TEST(only_a_member_whose_disk_has_what_it_would_state_seeks)
{
	enum { STORED, INCARNATION, EPOCH, JUMP, RECORD, PROMISE, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		b->m.incarnation_write_seq += c == INCARNATION;
		b->role->voter.seen = b->m.reserved_on_disk - (c != EPOCH);
		b->m.epoch_jump = b->m.reserved_on_disk - (c != JUMP);
		b->role->record.counter += c == RECORD;
		b->m.longest_on_disk.ns -= c == PROMISE;
		ck_assert_msg(claim_seek(&b->step, BENCH_ROLE) == (c == STORED), "case %d", c);
		free(b);
	}
}
END_TEST

START_TEST(the_last_reserved_epoch_can_be_sought_after_a_jump)
{
	struct bench *b = bench_new(3);
	b->m.epoch_jump = b->m.reserved_on_disk - 1;
	ck_assert(claim_seek(&b->step, BENCH_ROLE));
	ck_assert_uint_eq(b->claim->epoch, b->m.reserved_on_disk);
	free(b);
}
END_TEST

START_TEST(a_member_that_has_left_does_not_seek)
{
	struct bench *b = bench_new(3);
	b->m.leaving = b->m.left = true;
	ck_assert(!claim_seek(&b->step, BENCH_ROLE));
	free(b);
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
			struct bench *b = bench_new(3);
			bench_claim(b, state, 1000);
			const bool is_done = rows[i].request(&b->step, BENCH_ROLE);
			ck_assert_int_eq(is_done, rows[i].is_allowed[state]);
			ck_assert_int_eq(b->m.changed, is_done);
			ck_assert(is_done || (b->claim->state == state && b->out.count == 0));
			free(b);
		}
	}
}
END_TEST

START_TEST(a_new_attempt_inherits_nothing_from_the_last_ownership)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_NONE, 1000);
	b->claim->confirmed_at = bench_at(-1000);
	b->claim->successor = b->setup.members[BETA].id;
	b->claim->forced = b->claim->is_held = b->claim->is_gated = true;
	b->m.seq = 200;
	ck_assert(claim_seek(&b->step, BENCH_ROLE));
	ck_assert_uint_eq(b->claim->epoch, BENCH_EPOCH + 1);
	ck_assert_uint_eq(b->claim->first_seq, 201);
	ck_assert_int_eq(b->claim->lease_end.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(b->claim->confirmed_at.ns, INSTANT_PAST.ns);
	ck_assert_uint_eq(b->claim->successor, 0);
	ck_assert(!b->claim->forced && !b->claim->is_held && !b->claim->is_gated);
	free(b);
}
END_TEST

START_TEST(the_notes_of_policy_end_with_their_state)
{
	struct bench *b = bench_new(3);
	struct claim_policy *notes = &b->claim->policy;
	notes->open_since = notes->reserved_since = bench_at(0);
	ck_assert(claim_seek(&b->step, BENCH_ROLE));
	ck_assert_int_eq(notes->open_since.ns, INSTANT_NEVER.ns);
	ck_assert_int_eq(notes->reserved_since.ns, INSTANT_NEVER.ns);
	bench_claim(b, CLAIM_HOLDING, 1000);
	notes->failure_due = notes->deferral_noted = true;
	ck_assert(release(&b->step, BENCH_ROLE));
	ck_assert(!notes->failure_due && !notes->deferral_noted);
	free(b);
}
END_TEST

START_TEST(a_seeker_wins_only_while_it_has_a_lease)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_SEEKING, 0);
	ck_assert(!claim_acquire(&b->step, BENCH_ROLE));
	bench_claim(b, CLAIM_SEEKING, 1);
	ck_assert(claim_acquire(&b->step, BENCH_ROLE));
	ck_assert_uint_eq(b->claim->won, BENCH_EPOCH);
	free(b);
}
END_TEST

START_TEST(resources_start_only_if_they_are_down_wanted_and_leased)
{
	enum { READY_TO_START, STOPPED, COMMANDED, PAUSED, LEAVING, STARTING, EXPIRED, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		bench_claim(b, CLAIM_HOLDING, c == EXPIRED ? 0 : 1);
		b->role->record.wanted = c == STOPPED ? WANTED_STOPPED : WANTED_STARTED;
		b->role->operation.active = c == COMMANDED;
		b->m.paused = c == PAUSED;
		b->m.leaving = c == LEAVING;
		b->role->phase = c == STARTING ? PHASE_STARTING : PHASE_DOWN;
		ck_assert_msg(claim_start(&b->step, BENCH_ROLE) == (c == READY_TO_START), "case %d",
		              c);
		ck_assert_int_eq(b->out.count, c == READY_TO_START);
		free(b);
	}
}
END_TEST

START_TEST(a_role_is_not_released_in_the_step_that_starts_it)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_HOLDING, 1000);
	b->m.roles[0].claim = *b->claim;
	ck_assert(claim_start(&b->step, BENCH_ROLE));
	ck_assert(!release(&b->step, BENCH_ROLE));
	ck_assert(release(&b->step, 0));
	ck_assert(release(bench_step(b, 0), BENCH_ROLE));
	free(b);
}
END_TEST

START_TEST(a_release_ends_the_uptime_and_the_command_and_stops_once)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_HOLDING, 1000);
	b->role->up_since = bench_at(0);
	b->role->operation.active = true;
	ck_assert(!claim_stop(&b->step, BENCH_ROLE));
	ck_assert(release(&b->step, BENCH_ROLE));
	ck_assert_int_eq(b->role->up_since.ns, INSTANT_NEVER.ns);
	ck_assert(!b->role->operation.active);
	ck_assert(claim_stop(&b->step, BENCH_ROLE));
	ck_assert(!claim_stop(&b->step, BENCH_ROLE));
	free(b);
}
END_TEST

START_TEST(an_expiry_replaces_the_orderly_stop_and_the_choice_of_the_operator)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_HOLDING, 1000);
	ck_assert(claim_release(&b->step, BENCH_ROLE, RELEASE_MOVE, b->setup.members[BETA].id));
	b->claim->policy.placed = true;
	claim_expire(bench_step(b, 1000), BENCH_ROLE);
	ck_assert(!claim_stop(&b->step, BENCH_ROLE));
	ck_assert(!b->claim->policy.placed);
	ck_assert_uint_eq(b->claim->successor, 0);
	free(b);
}
END_TEST

START_TEST(only_a_later_owner_ends_the_lease_of_an_owner)
{
	static const struct {
		enum claim_state own, other;
		uint64_t epoch;
		bool ends;
	} rows[] = {
	    {CLAIM_HOLDING, CLAIM_HOLDING, BENCH_EPOCH + 1, true},
	    {CLAIM_HOLDING, CLAIM_RELEASING, BENCH_EPOCH + 1, true},
	    {CLAIM_RELEASING, CLAIM_HOLDING, BENCH_EPOCH + 1, true},
	    {CLAIM_HOLDING, CLAIM_SEEKING, BENCH_EPOCH + 1, false},
	    {CLAIM_HOLDING, CLAIM_RELEASING, BENCH_EPOCH, false},
	    {CLAIM_SEEKING, CLAIM_RELEASING, BENCH_EPOCH + 1, false},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct bench *b = bench_new(3);
		bench_claim(b, rows[i].own, 1000);
		bench_report(b, BETA, rows[i].other, rows[i].epoch);
		claim_renew(&b->step, BENCH_ROLE);
		ck_assert_int_eq(bench_ms(b->claim->lease_end), rows[i].ends ? 0 : 1000);
		ck_assert_uint_eq(bench_logged(b, DECISION_OWNER_SEEN), rows[i].ends);
		free(b);
	}
}
END_TEST

START_TEST(a_seeker_that_gives_way_to_new_voters_may_seek_again_at_once)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_SEEKING, 0);
	b->claim->policy.seek_after = bench_at(5000);
	claim_give_way(bench_step(b, 30), BENCH_ROLE, false);
	ck_assert_int_eq(b->claim->state, CLAIM_NONE);
	ck_assert_int_eq(bench_ms(b->claim->policy.seek_after), 30);
	free(b);
}
END_TEST

START_TEST(only_an_owner_loses_a_lease_to_new_voters)
{
	for (enum claim_state state = CLAIM_NONE; state <= CLAIM_RELEASING; state++) {
		struct bench *b = bench_new(3);
		bench_claim(b, state, 1000);
		claim_give_way(&b->step, BENCH_ROLE, true);
		ck_assert_int_eq(bench_ms(b->claim->lease_end), state >= CLAIM_HOLDING ? 0 : 1000);
		free(b);
	}
}
END_TEST

START_TEST(a_role_is_up_since_the_first_answer_to_its_start)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_HOLDING, 1000);
	ck_assert(claim_start(&b->step, BENCH_ROLE));
	claim_started(bench_step(b, 30), BENCH_ROLE, BENCH_EPOCH);
	b->claim->policy.failure_due = true;
	claim_started(bench_step(b, 60), BENCH_ROLE, BENCH_EPOCH);
	ck_assert_int_eq(bench_ms(b->role->up_since), 30);
	ck_assert(!b->claim->policy.failure_due);
	free(b);
}
END_TEST

START_TEST(a_start_that_is_answered_during_the_release_uncovers_nothing)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_HOLDING, 1000);
	b->claim->covers = (struct identities){.count = 1, .ids = {7}};
	ck_assert(release(&b->step, BENCH_ROLE));
	claim_started(&b->step, BENCH_ROLE, BENCH_EPOCH);
	ck_assert_int_eq(b->role->phase, PHASE_STOPPING);
	ck_assert_uint_eq(b->claim->covers.count, 1);
	free(b);
}
END_TEST

START_TEST(only_a_forced_release_that_is_unfinished_becomes_overdue)
{
	enum { LATE, IN_TIME, FINISHED, ORDERLY, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		bench_claim(b, c == FINISHED ? CLAIM_NONE : CLAIM_RELEASING, 0);
		b->claim->forced = c != ORDERLY;
		overdue_update(bench_step(b, c == IN_TIME ? 499 : 500), BENCH_ROLE);
		ck_assert_msg(b->claim->may_run == (c == LATE), "case %d", c);
		free(b);
	}
}
END_TEST

START_TEST(a_failed_stop_is_logged_once_and_only_in_an_orderly_release)
{
	enum { ORDERLY, HOLDING, FORCED, REPEATED, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		bench_claim(b, c == HOLDING ? CLAIM_HOLDING : CLAIM_RELEASING,
		            c == FORCED ? 0 : 1000);
		b->claim->forced = c == FORCED;
		b->claim->may_run = c == REPEATED;
		overdue_stop_failed(&b->step, BENCH_ROLE, BENCH_EPOCH);
		ck_assert_msg((bench_logged(b, DECISION_MAY_RUN) > 0) == (c == ORDERLY), "case %d",
		              c);
		free(b);
	}
}
END_TEST

START_TEST(a_process_that_ends_announces_an_unfinished_release_once)
{
	for (enum claim_state state = CLAIM_NONE; state <= CLAIM_RELEASING; state++) {
		struct bench *b = bench_new(3);
		bench_claim(b, state, 1000);
		overdue_give_up(&b->step, BENCH_ROLE);
		ck_assert_int_eq(b->claim->may_run, state == CLAIM_RELEASING);
		overdue_give_up(bench_step(b, 1), BENCH_ROLE);
		ck_assert(!b->m.changed);
		free(b);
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

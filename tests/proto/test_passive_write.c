/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a prepared member asks the passive witness, and what it writes there: the conditions of
 * passive.c one at a time.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/state/peers.h"
#include "tests/proto/witnessed.h"
#include "tests/suite.h"

enum { OTHER_ROLE_ID = 900, OTHER_FORCE = 99 };

/* The member has this claim, hears no peer, and has read that the vote is free. */
static struct solo *claiming(enum claim_state state)
{
	struct solo *s = witnessed_new();
	const struct witness_votes votes = witnessed_votes(s, NO_MEMBER, 0);
	witnessed_claim(s, state);
	witnessed_answer(s, &votes);
	return s;
}

static void hear_e_vouch(struct solo *s)
{
	solo_hear(s, "E");
	s->m.peers[E].vouches = true;
}

/* For so long the witness has not named the role, or only with an epoch beyond belief. */
static struct solo *missing_for(int64_t ms, bool is_named)
{
	struct solo *s = witnessed_new();
	struct witness_votes votes = witnessed_votes(s, NO_MEMBER, EPOCH_MAX);
	votes.mark.version = WITNESS_VERSION_LEAP;
	if (!is_named)
		votes.votes[ROLE] = (struct witness_vote){.role = OTHER_ROLE_ID};
	witnessed_answer(s, &votes);
	solo_wait(s, ms);
	witnessed_answer(s, &votes);
	hear_e_vouch(s);
	return s;
}

static struct witness_votes written(struct solo *s)
{
	struct witness_request request;
	ck_assert(witnessed_writes(s));
	member_witness_request(&s->m, &request);
	return request.votes;
}

static bool asks_after(struct solo *s, int64_t ms)
{
	solo_wait(s, ms);
	witnessed_writes(s);
	return s->out.ask_witness;
}

/* --- when */

START_TEST(a_claimant_keeps_the_rules_of_a_voter)
{
	static const struct row {
		enum claim_state claim;
		uint8_t holder;
		uint64_t granted;
		enum { PLAIN, ENDLESS, OTHER_PROCESS } kind;
		int after_ms;
		bool writes;
	} rows[] = {
	    {CLAIM_SEEKING, B, EPOCH - 1, PLAIN, PROMISE_MS - 1, false},
	    {CLAIM_SEEKING, B, EPOCH - 1, PLAIN, PROMISE_MS, true},
	    {CLAIM_SEEKING, B, EPOCH - 1, ENDLESS, PROMISE_MS, false},
	    {CLAIM_SEEKING, B, EPOCH, PLAIN, PROMISE_MS, false},
	    {CLAIM_SEEKING, A, EPOCH - 1, PLAIN, 0, true},
	    {CLAIM_SEEKING, A, EPOCH, PLAIN, LEASE_MS / 2, true},
	    {CLAIM_SEEKING, A, EPOCH, OTHER_PROCESS, LEASE_MS / 2, false},
	    {CLAIM_HOLDING, A, EPOCH, OTHER_PROCESS, 0, true},
	    {CLAIM_HOLDING, B, EPOCH - 1, ENDLESS, PROMISE_MS - 1, false},
	    {CLAIM_HOLDING, B, EPOCH - 1, ENDLESS, PROMISE_MS, true},
	    {CLAIM_HOLDING, B, EPOCH, ENDLESS, PROMISE_MS, false},
	    {CLAIM_HOLDING, B, EPOCH, PLAIN, PROMISE_MS, true},
	    {CLAIM_RELEASING, A, EPOCH, PLAIN, LEASE_MS / 2, true},
	    {CLAIM_RELEASING, A, EPOCH - 1, PLAIN, LEASE_MS / 2, false},
	    {CLAIM_NONE, A, EPOCH, PLAIN, 0, true},
	    {CLAIM_NONE, A, EPOCH, OTHER_PROCESS, PROMISE_MS - 1, false},
	    {CLAIM_NONE, A, EPOCH, OTHER_PROCESS, PROMISE_MS, true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		struct witness_votes votes = witnessed_votes(s, row->holder, row->granted);
		votes.votes[ROLE].endless = row->kind == ENDLESS;
		votes.votes[ROLE].by.incarnation += row->kind == OTHER_PROCESS;
		witnessed_answer(s, &votes);
		solo_wait(s, row->after_ms);
		witnessed_claim(s, row->claim);
		ck_assert_msg(witnessed_writes(s) == row->writes, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_vote_in_another_role_blocks_if_another_node_has_the_same_resource)
{
	static const struct row {
		uint8_t holder;
		uint32_t resource;
		bool writes;
	} rows[] = {
	    {B, RESOURCE_ID + ROLE, false},
	    {A, RESOURCE_ID + ROLE, true},
	    {B, RESOURCE_ID, true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = claiming(CLAIM_SEEKING);
		struct witness_votes votes = witnessed_votes(s, row->holder, 1);
		votes.votes[0].role = ROLE_ID + ROLE;
		votes.votes[ROLE].role = ROLE_ID;
		votes.votes[ROLE].identities.ids[0] = row->resource;
		witnessed_answer(s, &votes);
		ck_assert_msg(witnessed_writes(s) == row->writes, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_seeker_gives_the_members_a_heartbeat_unless_the_last_owner_abstains)
{
	static const struct row {
		int after_ms;
		bool abstains, writes;
	} rows[] = {
	    {HEARTBEAT_MS - 1, false, false},
	    {HEARTBEAT_MS, false, true},
	    {0, true, true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = claiming(CLAIM_SEEKING);
		solo_hear(s, "E");
		role_set_owner(&s->m.roles[ROLE], MEMBER_ID + E, EPOCH - 1);
		s->m.peers[E].abstaining = row->abstains;
		solo_wait(s, row->after_ms);
		ck_assert_msg(witnessed_writes(s) == row->writes, "row %u", i);
		free(s);
	}
}
END_TEST

/* The members renew its lease, but one of them cannot store, and the writes of clients wait. */
START_TEST(an_owner_turns_to_the_witness_when_its_set_is_not_committed_for_half_a_lease)
{
	static const struct row {
		uint64_t epoch;
		int pending_ms;
		bool is_committed, writes;
	} rows[] = {
	    {EPOCH, LEASE_MS / 2 - 1, false, false},
	    {EPOCH, LEASE_MS / 2, false, true},
	    {EPOCH, LEASE_MS / 2, true, false},
	    {EPOCH - 1, LEASE_MS / 2, false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = claiming(CLAIM_HOLDING);
		struct leadership *lead = &s->m.roles[ROLE].replication.lead;
		witnessed_support(s);
		lead->epoch = row->epoch;
		lead->pending_since =
		    row->is_committed ? INSTANT_NEVER : solo_after(s, -row->pending_ms);
		ck_assert_msg(witnessed_writes(s) == row->writes, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_recent_vote_is_written_again_if_it_does_not_support_the_claim)
{
	static const struct row {
		bool is_of_b, is_undated, is_before_claim, lacks_resource, stays;
	} rows[] = {
	    {.stays = true},           {.is_of_b = true},        {.is_undated = true},
	    {.is_before_claim = true}, {.lacks_resource = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		struct witness_votes votes = witnessed_votes(s, row->is_of_b ? B : A, EPOCH);
		struct witness_vote *vote = &votes.votes[ROLE];
		if (row->is_of_b)
			vote->lease = vote->release = span_ms(10);
		if (row->is_before_claim)
			witnessed_send(s);
		vote->by.seq += row->is_undated;
		vote->identities.count = !row->lacks_resource;
		witnessed_claim(s, CLAIM_HOLDING);
		witnessed_answer(s, &votes);
		solo_wait(s, LEASE_MS / 3);
		ck_assert_msg(witnessed_writes(s) != row->stays, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_role_without_an_owner_is_added_only_by_a_majority_that_is_sure)
{
	static const struct row {
		bool is_alone, relearns, is_unsure, is_storing, is_unlisted;
		bool e_relearns, e_is_unsure, e_is_half_heard, writes;
	} rows[] = {
	    {.writes = true},     {.is_alone = true},    {.relearns = true},
	    {.is_unsure = true},  {.is_storing = true},  {.is_unlisted = true},
	    {.e_relearns = true}, {.e_is_unsure = true}, {.e_is_half_heard = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = missing_for(WITNESS_PROMISE_MS, false);
		struct peer *e = &s->m.peers[E];
		s->m.relearning = row->relearns;
		s->m.state_id = row->relearns ? STATE_ID_UNKNOWN : STATE_ID_INITIAL;
		s->m.epoch_jump = row->is_unsure;
		s->m.roles[ROLE].record.epoch = row->is_storing;
		s->setup.roles[ROLE].nodes[0] = row->is_unlisted ? D : A;
		e->leaving = row->is_alone;
		e->relearning = row->e_relearns;
		e->state_id = row->e_relearns ? STATE_ID_UNKNOWN : STATE_ID_INITIAL;
		e->unsure_epoch = row->e_is_unsure;
		e->vouches = !row->e_is_half_heard;
		ck_assert_msg(witnessed_writes(s) == row->writes, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_role_is_not_added_as_free_while_a_member_has_an_endless_vote)
{
	static const struct row {
		uint8_t voter;
		bool endless, is_freed, writes;
	} rows[] = {
	    {A, true, false, false}, {A, false, false, true}, {A, true, true, true},
	    {E, true, false, false}, {E, false, false, true}, {E, true, true, true},
	    {D, true, false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = missing_for(WITNESS_PROMISE_MS, false);
		const struct role_report vote = {.holder = MEMBER_ID + B, .endless = row->endless};
		const struct instant until = solo_after(s, row->is_freed ? 0 : PROMISE_MS);
		if (row->voter == A)
			s->m.roles[ROLE].voter =
			    (struct voter){.holder = row->is_freed ? 0 : vote.holder,
			                   .until = until,
			                   .endless = row->endless};
		else
			solo_hear_role(s, row->voter, ROLE, vote)->vote_free_at = until;
		ck_assert_msg(witnessed_writes(s) == row->writes, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(only_an_owner_by_the_members_adds_a_new_role_at_once)
{
	static const struct row {
		enum claim_state claim;
		int after_ms;
		bool is_named, is_held, lacks_votes, writes;
	} rows[] = {
	    {.claim = CLAIM_HOLDING, .writes = true},
	    {.claim = CLAIM_HOLDING, .is_held = true},
	    {.claim = CLAIM_HOLDING, .lacks_votes = true},
	    {.claim = CLAIM_HOLDING, .after_ms = WITNESS_PROMISE_MS - 1, .is_named = true},
	    {.claim = CLAIM_RELEASING, .after_ms = WITNESS_PROMISE_MS},
	    {.claim = CLAIM_NONE, .after_ms = WITNESS_PROMISE_MS - 1, .lacks_votes = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = missing_for(row->after_ms, row->is_named);
		witnessed_claim(s, row->claim)->is_held = row->is_held;
		if (!row->lacks_votes)
			witnessed_support(s);
		ck_assert_msg(witnessed_writes(s) == row->writes, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_witness_that_was_never_read_is_not_reset)
{
	struct solo *s = witnessed_new();
	solo_wait(s, WITNESS_PROMISE_MS);
	hear_e_vouch(s);
	ck_assert(!witnessed_writes(s));
	free(s);
}
END_TEST

START_TEST(after_a_force_all_but_the_owner_wait_for_the_promise)
{
	static const struct row {
		enum claim_state claim;
		uint8_t holder;
		int after_ms;
		bool writes;
	} rows[] = {
	    {CLAIM_HOLDING, B, 0, true},
	    {CLAIM_NONE, NO_MEMBER, 0, true},
	    {CLAIM_NONE, B, PROMISE_MS - 1, false},
	    {CLAIM_NONE, B, PROMISE_MS, true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = claiming(row->claim);
		struct witness_votes votes = witnessed_votes(s, row->holder, EPOCH - 1);
		votes.voters = OTHER_FORCE;
		witnessed_answer(s, &votes);
		solo_wait(s, row->after_ms);
		hear_e_vouch(s);
		if (row->claim == CLAIM_HOLDING)
			witnessed_support(s);
		ck_assert_msg(witnessed_writes(s) == row->writes, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_write_waits_for_a_page_that_can_date_it)
{
	struct solo *s = claiming(CLAIM_HOLDING);
	s->m.seq += 100; /* as in a new process */
	ck_assert(!witnessed_writes(s));
	witnessed_send(s);
	ck_assert(witnessed_writes(s));
	free(s);
}
END_TEST

START_TEST(a_promise_of_a_minute_is_the_longest_that_is_written)
{
	struct solo *s = claiming(CLAIM_HOLDING);
	s->m.timing.release.ns = INT64_C(56811881189);
	ck_assert(!witnessed_writes(s));
	s->m.timing.release.ns--;
	ck_assert_int_eq(timing_promise(s->m.timing).ns, span_ms(WITNESS_PROMISE_MS).ns);
	ck_assert(witnessed_writes(s));
	free(s);
}
END_TEST

START_TEST(a_seeker_waits_two_leases_for_its_write)
{
	struct solo *s = claiming(CLAIM_SEEKING);
	ck_assert(witnessed_writes(s));
	ck_assert_int_eq(s->m.roles[ROLE].claim.policy.deadline.ns, solo_after(s, 2 * LEASE_MS).ns);
	free(s);
}
END_TEST

START_TEST(a_request_is_given_up_after_two_leases)
{
	struct solo *s = claiming(CLAIM_NONE);
	s->m.timing.lease = span_ms(100);
	ck_assert(asks_after(s, WITNESS_READ_MS));
	solo_hear(s, "E");
	ck_assert(!asks_after(s, 199));
	ck_assert(s->m.passive.is_asked && !s->m.passive.is_silent);
	ck_assert(!asks_after(s, 1));
	ck_assert(!s->m.passive.is_asked && s->m.passive.is_silent);
	free(s);
}
END_TEST

START_TEST(a_long_lease_does_not_make_reads_rarer)
{
	struct solo *s = claiming(CLAIM_NONE);
	s->m.timing.lease = span_ms(30000);
	ck_assert(!asks_after(s, WITNESS_READ_MS - 1));
	ck_assert(asks_after(s, 1));
	free(s);
}
END_TEST

START_TEST(a_witness_without_a_vote_is_not_asked)
{
	struct solo *s = witnessed_new();
	solo_set_voters(s, "ABE");
	ck_assert(!asks_after(s, WITNESS_READ_MS));
	free(s);
}
END_TEST

START_TEST(that_a_lease_rests_on_the_witness_is_logged_once)
{
	struct solo *s = claiming(CLAIM_HOLDING);
	witnessed_writes(s);
	ck_assert_uint_eq(solo_logged(s, DECISION_WITNESS_NEEDED), 1);
	witnessed_writes(s);
	ck_assert_uint_eq(solo_logged(s, DECISION_WITNESS_NEEDED), 0);
	ck_assert_uint_eq(member_needs_witness(&s->m), role_bit(ROLE));
	s->m.roles[ROLE].claim.is_held = true;
	witnessed_writes(s);
	ck_assert_uint_eq(member_needs_witness(&s->m), 0);
	free(s);
}
END_TEST

START_TEST(lost_votes_are_logged_after_two_reads)
{
	struct solo *s = claiming(CLAIM_NONE);
	asks_after(s, 0);
	witnessed_answer(s, NULL);
	asks_after(s, 2 * WITNESS_READ_MS - 1);
	ck_assert_uint_eq(solo_logged(s, DECISION_WITNESS_EMPTY), 0);
	asks_after(s, 1);
	ck_assert_uint_eq(solo_logged(s, DECISION_WITNESS_EMPTY), 1);
	ck_assert_uint_eq(s->out.items[0].as.decision.count, 1); /* it had some */
	free(s);
}
END_TEST

/* --- what */

START_TEST(a_vote_keeps_epoch_and_record_but_only_its_own_terms)
{
	static const struct row {
		uint8_t holder;
		int lease_ms;
		bool endless;
	} rows[] = {
	    {A, 2 * LEASE_MS, true},
	    {B, LEASE_MS, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = claiming(CLAIM_HOLDING);
		struct witness_votes votes = witnessed_votes(s, row->holder, EPOCH - 1);
		struct witness_vote *vote = &votes.votes[ROLE];
		vote->top = EPOCH + 3;
		vote->record = (struct record){EPOCH - 1, 7, WANTED_STOPPED, {0}};
		vote->lease = span_ms(2 * LEASE_MS);
		vote->endless = true;
		witnessed_answer(s, &votes);
		solo_wait(s, 2 * PROMISE_MS);
		votes = written(s);
		ck_assert_msg(vote->holder == MEMBER_ID + A && vote->granted == EPOCH, "row %u", i);
		ck_assert_msg(vote->top == EPOCH + 3 && vote->record.counter == 7, "row %u", i);
		ck_assert_msg(vote->lease.ns == span_ms(row->lease_ms).ns, "row %u", i);
		ck_assert_msg(vote->endless == row->endless, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_write_leaves_the_other_roles_alone)
{
	struct solo *s = claiming(CLAIM_SEEKING);
	struct witness_votes votes = witnessed_votes(s, NO_MEMBER, 0);
	votes.votes[0].holder = MEMBER_ID + B;
	witnessed_answer(s, &votes);
	votes = written(s);
	ck_assert_uint_eq(votes.count, SOLO_ROLES);
	ck_assert_uint_eq(votes.votes[0].holder, MEMBER_ID + B);
	free(s);
}
END_TEST

START_TEST(a_vote_that_is_given_back_adds_epochs_only_after_a_force)
{
	static const struct row {
		bool is_forced;
		uint64_t top;
	} rows[] = {
	    {false, EPOCH},
	    {true, EPOCH + 1},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = claiming(CLAIM_HOLDING);
		struct witness_votes votes = written(s);
		if (row->is_forced)
			votes.voters = OTHER_FORCE;
		witnessed_answer(s, &votes);
		witnessed_claim(s, CLAIM_NONE);
		voter_raise_seen(&s->m.roles[ROLE].voter, EPOCH + 1);
		solo_wait(s, PROMISE_MS);
		hear_e_vouch(s);
		votes = written(s);
		ck_assert_msg(votes.votes[ROLE].holder == 0, "row %u", i);
		ck_assert_msg(votes.votes[ROLE].top == row->top, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(an_epoch_beyond_belief_is_replaced_by_what_the_members_know)
{
	struct solo *s = claiming(CLAIM_HOLDING);
	struct witness_votes votes = written(s);
	votes.votes[ROLE].top = EPOCH_MAX;
	witnessed_answer(s, &votes);
	witnessed_claim(s, CLAIM_NONE);
	voter_raise_seen(&s->m.roles[ROLE].voter, EPOCH);
	solo_wait(s, WITNESS_PROMISE_MS);
	hear_e_vouch(s);
	votes = written(s);
	ck_assert_uint_eq(votes.votes[ROLE].top, EPOCH);
	free(s);
}
END_TEST

START_TEST(in_a_full_record_only_a_free_vote_of_an_unknown_role_makes_room)
{
	static const struct row {
		unsigned free_at; /* ROLES_MAX: nowhere */
	} rows[] = {
	    {2},
	    {ROLES_MAX - 1},
	    {ROLES_MAX},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = claiming(CLAIM_HOLDING);
		struct witness_votes votes = witnessed_votes(s, NO_MEMBER, 0);
		votes.count = ROLES_MAX;
		for (unsigned at = 1; at < ROLES_MAX; at++)
			votes.votes[at] =
			    (struct witness_vote){.role = OTHER_ROLE_ID + at,
			                          .holder = at == row->free_at ? 0 : MEMBER_ID + B};
		witnessed_answer(s, &votes);
		witnessed_support(s);
		if (row->free_at == ROLES_MAX)
			ck_assert(!witnessed_writes(s));
		else
			votes = written(s);
		ck_assert_msg(votes.count == ROLES_MAX, "row %u", i);
		for (unsigned at = 0; at < ROLES_MAX; at++)
			ck_assert_msg((votes.votes[at].role == ROLE_ID + ROLE) ==
			                  (at == row->free_at),
			              "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(after_a_force_a_vote_beyond_belief_is_waited_for_too)
{
	for (int ms = WITNESS_PROMISE_MS - 1; ms <= WITNESS_PROMISE_MS; ms++) {
		struct solo *s = claiming(CLAIM_NONE);
		struct witness_votes votes = witnessed_votes(s, B, EPOCH_MAX);
		votes.voters = OTHER_FORCE;
		witnessed_answer(s, &votes);
		solo_wait(s, ms);
		witnessed_answer(s, &votes);
		hear_e_vouch(s);
		ck_assert(witnessed_writes(s) == (ms == WITNESS_PROMISE_MS));
		free(s);
	}
}
END_TEST

START_TEST(a_full_record_is_claimed_after_a_force_without_the_role)
{
	struct solo *s = claiming(CLAIM_HOLDING);
	struct witness_votes votes = witnessed_votes(s, NO_MEMBER, 0);
	votes.voters = OTHER_FORCE;
	for (votes.count = 0; votes.count < ROLES_MAX; votes.count++)
		votes.votes[votes.count] = (struct witness_vote){
		    .role = (uint64_t)OTHER_ROLE_ID + votes.count, .holder = MEMBER_ID + B};
	witnessed_answer(s, &votes);
	witnessed_support(s);
	votes = written(s);
	ck_assert_uint_ne(votes.voters, OTHER_FORCE);
	ck_assert_uint_eq(votes.count, ROLES_MAX);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_claimant_keeps_the_rules_of_a_voter,
	    a_vote_in_another_role_blocks_if_another_node_has_the_same_resource,
	    a_seeker_gives_the_members_a_heartbeat_unless_the_last_owner_abstains,
	    an_owner_turns_to_the_witness_when_its_set_is_not_committed_for_half_a_lease,
	    a_recent_vote_is_written_again_if_it_does_not_support_the_claim,
	    a_role_without_an_owner_is_added_only_by_a_majority_that_is_sure,
	    a_role_is_not_added_as_free_while_a_member_has_an_endless_vote,
	    only_an_owner_by_the_members_adds_a_new_role_at_once,
	    a_witness_that_was_never_read_is_not_reset,
	    after_a_force_all_but_the_owner_wait_for_the_promise,
	    a_write_waits_for_a_page_that_can_date_it,
	    a_promise_of_a_minute_is_the_longest_that_is_written,
	    a_seeker_waits_two_leases_for_its_write,
	    a_request_is_given_up_after_two_leases,
	    a_long_lease_does_not_make_reads_rarer,
	    a_witness_without_a_vote_is_not_asked,
	    that_a_lease_rests_on_the_witness_is_logged_once,
	    lost_votes_are_logged_after_two_reads,
	    a_vote_keeps_epoch_and_record_but_only_its_own_terms,
	    a_write_leaves_the_other_roles_alone,
	    a_vote_that_is_given_back_adds_epochs_only_after_a_force,
	    an_epoch_beyond_belief_is_replaced_by_what_the_members_know,
	    in_a_full_record_only_a_free_vote_of_an_unknown_role_makes_room,
	    after_a_force_a_vote_beyond_belief_is_waited_for_too,
	    a_full_record_is_claimed_after_a_force_without_the_role,
	};
	return suite_run(&(struct suite){.name = "passive_write"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The defences against restores that nothing has noticed: when a copy may be rewound, which copy
 * goes first after a cold start, and what keeps a role from being seeded.
 */
#include "proto/replica/rewind.h"

#include <check.h>
#include <stdlib.h>

#include "proto/replica/copy.h"
#include "tests/proto/replicated.h"
#include "tests/suite.h"

static void hear_state(struct solo *s, enum copy_state state)
{
	struct copy_status status = replicated_status(s);
	status.state = state;
	replicated_hear(s, status);
}

/* A is in the set, and receives from B, which is at `position`. */
static struct solo *follower(uint64_t position)
{
	struct solo *s = replicated_new("AB");
	struct copy_report *primary = &replicated_report(s, B)->copy;
	s->role->replication.status.follows = B;
	primary->position = position;
	primary->replicas[0].member = s->m.self_id;
	replicated_hear_primary(s, CLAIM_EPOCH);
	return s;
}

static void lose_primary(struct solo *s)
{
	s->m.peers[B].fresh_until = s->now;
	replicated_step(s);
}

static void take_over(struct solo *s)
{
	solo_claim(s, CLAIM_HOLDING, 100 * LEASE_MS);
	s->claim->epoch = ++s->role->record.epoch;
	replicated_step(s);
}

START_TEST(an_ordinary_takeover_inherits_the_proof_of_the_old_primary)
{
	struct solo *s = follower(POSITION);
	replicated_report(s, B)->copy.replicas[1] =
	    (struct replica_report){.member = s->setup.members[C].id};
	replicated_report(s, B)->copy.rewindable = (uint8_t)(_i << 1);
	replicated_step(s);
	lose_primary(s);
	take_over(s);
	ck_assert(rewind_is_proven(&s->m, CLAIM_ROLE, B));
	ck_assert_int_eq(rewind_is_proven(&s->m, CLAIM_ROLE, C), _i);
	free(s);
}
END_TEST

/* C's next page, if C runs on. */
static struct heartbeat *next_page(struct solo *s)
{
	struct heartbeat *page = calloc(1, sizeof *page);
	page->stamp = s->m.peers[C].heard;
	page->stamp.seq += 10;
	page->has_clock = true;
	page->clock.ns = s->now.ns - s->m.peers[C].clock_behind.ns;
	return page;
}

START_TEST(a_voter_that_has_run_through_a_silence_still_counts)
{
	struct solo *s = follower(POSITION);
	struct heartbeat *page = next_page(s);
	const struct instant fresh_until = s->m.peers[C].fresh_until;
	s->m.peers[C].fresh_until = s->now;
	if (_i == 1) /* the primary is heard for a moment longer */
		replicated_step(s);
	lose_primary(s);
	rewind_hear(solo_step(s), C, page);
	s->m.peers[C].fresh_until = fresh_until;
	take_over(s);
	ck_assert(rewind_is_proven(&s->m, CLAIM_ROLE, B));
	free(page);
	free(s);
}
END_TEST

enum gap {
	NEVER_CAUGHT_UP,
	COPY_RESTARTS,
	VOTER_RESTARTS,
	VOTER_REPEATS_INCARNATION,
	VOTER_LOSES_TIME,
	VOTER_STAYS_SILENT,
	VOTER_HAS_NOT_REPORTED,
	STORE_IS_SILENT,
	VOTERS_CHANGE,
	VOTERS_SHRINK,
	OLD_REPORT,
	OTHER_OWNER,
	FORCE,
	GAPS
};

START_TEST(a_gap_in_which_something_could_be_restored_ends_the_proof)
{
	struct solo *s = follower(_i == NEVER_CAUGHT_UP ? POSITION + 1 : POSITION);
	lose_primary(s);
	struct heartbeat *page = next_page(s);
	page->stamp.incarnation += _i == VOTER_RESTARTS;
	page->stamp.seq += _i == VOTER_REPEATS_INCARNATION ? UINT64_C(1) << 36 : 0;
	page->clock.ns -= _i == VOTER_LOSES_TIME ? span_ms(2 * LEASE_MS).ns : 0;
	s->setup.members[C].is_passive = _i == STORE_IS_SILENT;
	s->role->record.epoch += _i == OTHER_OWNER;
	s->m.membership.stored.id.force += _i == FORCE;
	const struct instant fresh_until = s->m.peers[C].fresh_until;
	if (_i >= VOTER_REPEATS_INCARNATION && _i <= OLD_REPORT)
		s->m.peers[C].fresh_until = s->now;
	hear_state(s, _i == COPY_RESTARTS ? COPY_STOPPED : COPY_REPLICA);
	rewind_hear(solo_step(s), C, page);
	free(page);
	if (_i != VOTER_STAYS_SILENT && _i != OLD_REPORT)
		s->m.peers[C].fresh_until = fresh_until;
	if (_i == VOTER_HAS_NOT_REPORTED)
		s->m.peers[C].roles[CLAIM_ROLE].fresh_until = s->now;
	s->role->replication.proof.voters_id += _i == VOTERS_CHANGE;
	if (_i == VOTERS_SHRINK)
		solo_set_voters(s, "A");
	if (_i == OLD_REPORT) {
		s->m.peers[B].fresh_until = fresh_until;
		s->m.peers[B].roles[CLAIM_ROLE].fresh_until = s->now;
	}
	hear_state(s, COPY_REPLICA);
	take_over(s);
	ck_assert(!rewind_is_proven(&s->m, CLAIM_ROLE, B));
	free(s);
}
END_TEST

static const struct {
	const char *last_set;
	bool is_proven, may_rewind;
} returns[] = {{"AB", true, true}, {"AB", false, false}, {"A", true, false}, {"C", true, true}};

START_TEST(a_rewind_needs_the_proof_and_a_primary_of_the_last_set)
{
	struct solo *s = replicated_new(returns[_i].last_set);
	s->role->record.in_sync.members[0] = s->setup.members[B].id;
	s->role->record.in_sync.members[1] = 0;
	replicated_store(s, "A");
	hear_state(s, COPY_DIVERGED);
	replicated_report(s, B)->copy.replicas[0] =
	    (struct replica_report){.member = s->m.self_id,
	                            .behind = REPLICA_DISCONNECTED,
	                            .permit = s->role->replication.ticket};
	replicated_report(s, B)->copy.rewindable = returns[_i].is_proven;
	replicated_hear_primary(s, CLAIM_EPOCH);
	ck_assert_int_eq(replicated_order(s).verb, VERB_REBUILD);
	ck_assert_int_eq(replicated_order(s).may_rewind, returns[_i].may_rewind);
	free(s);
}
END_TEST

/* A has crashed as the primary of the set AB. */
static struct solo *crashed(void)
{
	struct solo *s = replicated_new("AB");
	struct copy_status status = replicated_status(s);
	status.state = COPY_STOPPED;
	status.rewinds_at_start = true;
	replicated_hear(s, status);
	return s;
}

/* B has taken over with the proof, and has written a set without A, but has given no permit. */
static struct copy_report *leave_out(struct solo *s)
{
	struct copy_report *primary = &replicated_report(s, B)->copy;
	s->role->record.in_sync.members[0] = s->setup.members[B].id;
	s->role->record.in_sync.members[1] = 0;
	replicated_store(s, "A");
	primary->replicas[0] =
	    (struct replica_report){.member = s->m.self_id, .behind = REPLICA_DISCONNECTED};
	primary->rewindable = 1;
	replicated_hear_primary(s, CLAIM_EPOCH);
	return primary;
}

enum lack { NOTHING, PROOF, PERMIT, PRIMARY, REQUEST, SYNC_MODE, LACKS };

START_TEST(a_start_rewinds_only_with_the_proof_and_the_permit)
{
	struct solo *s = crashed();
	struct copy_report *primary = leave_out(s);
	primary->rewindable = _i != PROOF;
	primary->replicas[0].permit = s->role->replication.ticket + (_i == PERMIT);
	s->role->replication.status.rewinds_at_start = _i != REQUEST;
	s->role->replication.status.is_async = _i == SYNC_MODE;
	if (_i == PRIMARY)
		lose_primary(s);
	if (_i == PERMIT) {
		ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
		solo_wait(s, LEASE_MS);
		solo_hear(s, "BC");
		ck_assert_uint_eq(replicated_order(s).primary, B);
	}
	ck_assert_int_eq(replicated_order(s).verb, VERB_START);
	ck_assert_int_eq(replicated_order(s).may_rewind, _i == NOTHING);
	hear_state(s, COPY_REPLICA);
	ck_assert_uint_eq(s->role->replication.ticket, 0);
	free(s);
}
END_TEST

START_TEST(a_copy_of_the_set_delays_its_start_only_while_its_daemon_expects_the_others)
{
	struct solo *s = crashed();
	const struct instant started_at = s->m.started_at;
	s->m.started_at = s->now;
	ck_assert_int_eq(replicated_order(s).verb, VERB_START);
	lose_primary(s);
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	s->m.started_at = started_at;
	ck_assert_int_eq(replicated_order(s).verb, VERB_START);
	solo_hear(s, "B");
	replicated_hear_primary(s, CLAIM_EPOCH);
	ck_assert_int_eq(replicated_order(s).verb, VERB_START);
	ck_assert(!replicated_order(s).may_rewind);
	free(s);
}
END_TEST

START_TEST(after_a_cold_start_the_copy_that_is_ahead_goes_first_for_a_while)
{
	struct solo *s = replicated_new("AB");
	hear_state(s, COPY_STOPPED);
	hear_state(s, COPY_REPLICA);
	ck_assert(!copy_is_unfit(&s->m, CLAIM_ROLE, s->now));
	replicated_report(s, B)->copy.position++;
	ck_assert(copy_is_unfit(&s->m, CLAIM_ROLE, s->now));
	solo_wait(s, 2 * LEASE_MS + MAX_LAG_MS);
	solo_hear(s, "BC");
	ck_assert(!copy_is_unfit(&s->m, CLAIM_ROLE, s->now));
	free(s);
}
END_TEST

START_TEST(a_seed_has_to_see_that_no_other_copy_has_an_id)
{
	struct solo *s = replicated_new("");
	replicated_report(s, C)->copy = (struct copy_report){.state = COPY_EMPTY};
	ck_assert_uint_eq(copy_seed_obstacles(&s->m, CLAIM_ROLE, s->now).seeded, letters("B"));
	ck_assert_uint_eq(copy_seed_obstacles(&s->m, CLAIM_ROLE, s->now).unseen, 0);
	replicated_report(s, C)->copy.state = COPY_BROKEN;
	s->m.peers[B].fresh_until = s->now;
	ck_assert_uint_eq(copy_seed_obstacles(&s->m, CLAIM_ROLE, s->now).unseen, letters("BC"));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    after_a_cold_start_the_copy_that_is_ahead_goes_first_for_a_while,
	    a_seed_has_to_see_that_no_other_copy_has_an_id,
	    a_copy_of_the_set_delays_its_start_only_while_its_daemon_expects_the_others,
	};
	const struct suite suite = {
	    .name = "rewind",
	    .loops = {{an_ordinary_takeover_inherits_the_proof_of_the_old_primary, 2},
	              {a_voter_that_has_run_through_a_silence_still_counts, 2},
	              {a_gap_in_which_something_could_be_restored_ends_the_proof, GAPS},
	              {a_start_rewinds_only_with_the_proof_and_the_permit, LACKS},
	              {a_rewind_needs_the_proof_and_a_primary_of_the_last_set,
	               sizeof returns / sizeof *returns}}};
	return suite_run(&suite, tests);
}

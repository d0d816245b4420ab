/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The conditions of fence.c one at a time, on a prepared member: whom it may fence, when it asks,
 * and what it makes of a report. test_fence.c has whole takeovers.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/fence/fence.h"
#include "proto/state/peers.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { STRANGER = 50, LONG_AGO_MS = -60000, REST_MS = 10000 };

static struct solo *with_agents(void)
{
	struct solo *s = solo_new();
	for (unsigned p = 0; p < SOLO_MEMBERS; p++)
		s->setup.members[p].fence_limit = span_ms(5000);
	return s;
}

/* An endless vote that has long not been renewed. */
static struct voter *bind_own(struct solo *s, uint8_t r, unsigned holder, uint64_t epoch)
{
	s->m.roles[r].voter = (struct voter){.holder = MEMBER_ID + holder,
	                                     .granted = epoch,
	                                     .by = {1, 1},
	                                     .renewed_at = solo_after(s, LONG_AGO_MS),
	                                     .endless = true};
	return &s->m.roles[r].voter;
}

static struct peer_role_report *bind_peer(struct solo *s, uint8_t peer, uint8_t r, unsigned holder,
                                          uint64_t epoch)
{
	const struct role_report vote = {
	    .holder = MEMBER_ID + holder, .granted = epoch, .by = {1, 1}, .endless = true};
	struct peer_role_report *heard = solo_hear_role(s, peer, r, vote);
	heard->same_since = solo_after(s, LONG_AGO_MS);
	heard->vote_free_at = INSTANT_NEVER;
	return heard;
}

static struct peer_role_report *hear_owner(struct solo *s, uint8_t peer, uint64_t epoch)
{
	const struct role_report claim = {.is_candidate = true,
	                                  .claim = CLAIM_HOLDING,
	                                  .claim_epoch = epoch,
	                                  .phase = PHASE_UP,
	                                  .fences = true};
	return solo_hear_role(s, peer, 0, claim);
}

/* Policy wants B off for this role. */
static struct solo *due_for(uint8_t r)
{
	struct solo *s = with_agents();
	bind_own(s, r, B, 5);
	s->m.roles[r].fence_target = B;
	s->m.roles[r].fence_due = true;
	return s;
}

static bool asks_after(struct solo *s, int64_t ms)
{
	solo_wait(s, ms);
	fence_update(solo_step(s));
	return s->out.count > 0 && s->out.items[0].kind == EFFECT_FENCE;
}

static void answer(struct solo *s, uint32_t incarnation, bool is_off)
{
	fence_ended(solo_step(s),
	            &(struct event){.kind = EVENT_FENCED, .as.fenced = {B, incarnation, is_off}});
}

/* C says that B was off just now, in its first incarnation. */
static void learn(struct solo *s)
{
	fence_learn(solo_step(s), &(struct fence_news){B, C, 1, s->now});
}

static void hear_alive(struct solo *s, uint32_t incarnation)
{
	const struct heartbeat page = {
	    .sender = MEMBER_ID + B, .stamp = {incarnation, 9}, .timing = s->setup.timing};
	fence_hear(solo_step(s), B, &page, s->now);
}

/* From C, behind a report about a member that the file here lacks. */
static void hear_report(struct solo *s, struct fenced fenced)
{
	const struct heartbeat page = {.sender = MEMBER_ID + C,
	                               .stamp = {1, 9},
	                               .fenced_count = 2,
	                               .fenced = {{MEMBER_ID + STRANGER, 1, 1}, fenced}};
	solo_hear(s, "C");
	fence_hear(solo_step(s), C, &page, s->now);
}

/* --- whom */

START_TEST(only_another_member_that_is_out_of_reach_is_fenced)
{
	static const struct row {
		uint8_t holder;
		const char *heard;
		bool leaves;
		uint8_t target;
	} rows[] = {
	    {B, "CD", false, B},         {B, "BCD", false, NO_MEMBER},       {B, "BCD", true, B},
	    {A, "CD", false, NO_MEMBER}, {STRANGER, "CD", false, NO_MEMBER},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = with_agents();
		bind_own(s, 0, row->holder, 5);
		solo_hear(s, row->heard);
		s->m.peers[B].leaving = row->leaves;
		ck_assert_msg(fence_aim(solo_step(s), 0) == row->target, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(the_longer_of_two_leases_is_waited_for_with_the_drift)
{
	static const struct row {
		int its_lease_ms, renewed_ago_ms;
		uint8_t target;
	} rows[] = {
	    {1000, 2040, NO_MEMBER},
	    {1000, 2041, B},
	    {4000, 4080, NO_MEMBER},
	    {4000, 4081, B},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = with_agents();
		bind_own(s, 0, B, 5)->renewed_at = solo_after(s, -row->renewed_ago_ms);
		s->m.peers[B].timing.lease = span_ms(row->its_lease_ms);
		solo_hear(s, "CD");
		ck_assert_msg(fence_aim(solo_step(s), 0) == row->target, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_voter_that_grants_nothing_completes_no_majority)
{
	struct solo *s = with_agents();
	bind_own(s, 0, B, 5);
	solo_hear(s, "CD");
	ck_assert_uint_eq(fence_aim(solo_step(s), 0), B);
	s->m.peers[D].abstaining = true;
	ck_assert_uint_eq(fence_aim(solo_step(s), 0), NO_MEMBER);
	s->m.peers[D].abstaining = false;
	s->m.peers[D].relearning = true;
	s->m.peers[D].state_id = STATE_ID_UNKNOWN;
	ck_assert_uint_eq(fence_aim(solo_step(s), 0), NO_MEMBER);
	free(s);
}
END_TEST

START_TEST(the_majority_includes_the_node_that_asks)
{
	struct solo *s = with_agents();
	solo_hear(s, "CDE");
	bind_peer(s, D, 0, B, 5);
	ck_assert_uint_eq(fence_aim(solo_step(s), 0), B);
	bind_own(s, 0, C, 6);
	ck_assert_uint_eq(fence_aim(solo_step(s), 0), NO_MEMBER);
	free(s);
}
END_TEST

START_TEST(the_holder_of_the_own_vote_goes_first_unless_another_is_newer)
{
	struct solo *s = with_agents();
	solo_hear(s, "DE");
	bind_own(s, 0, B, 5);
	for (uint64_t epoch = 4; epoch <= 6; epoch++) {
		bind_peer(s, D, 0, C, epoch);
		ck_assert_uint_eq(fence_aim(solo_step(s), 0), epoch == 6 ? C : B);
	}
	free(s);
}
END_TEST

START_TEST(an_owner_without_votes_is_fenced_if_it_is_the_last_and_silent)
{
	static const struct row {
		uint8_t owner;
		const char *heard;
		uint64_t noted, granted;
		uint8_t target;
	} rows[] = {
	    {B, "CD", 5, 5, B},         {E, "CD", 5, 5, E},         {B, "BCD", 5, 5, NO_MEMBER},
	    {B, "CD", 6, 5, NO_MEMBER}, {B, "CD", 5, 6, NO_MEMBER},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = with_agents();
		solo_hear(s, row->heard);
		hear_owner(s, row->owner, 5);
		s->m.roles[0].noted_owner_epoch = row->noted;
		s->m.roles[0].voter.granted = row->granted;
		ck_assert_msg(fence_aim(solo_step(s), 0) == row->target, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_passive_witness_that_decides_must_have_answered_lately)
{
	static const struct row {
		const char *heard;
		int ago_ms;
		bool is_silent;
		uint8_t target;
	} rows[] = {
	    {"C", LEASE_MS / 3, false, B},
	    {"C", LEASE_MS / 3 + 1, false, NO_MEMBER},
	    {"CD", LEASE_MS / 2, false, B},
	    {"CD", LEASE_MS / 2, true, B},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = with_agents();
		bind_own(s, 0, B, 5);
		solo_hear(s, "B");
		solo_wait(s, LEASE_MS - row->ago_ms);
		solo_hear(s, row->heard);
		solo_hear_passive(s);
		s->m.passive.is_silent = row->is_silent;
		solo_wait(s, row->ago_ms);
		ck_assert_msg(fence_aim(solo_step(s), 0) == row->target, "row %u", i);
		free(s);
	}
}
END_TEST

/* --- asking */

START_TEST(a_request_names_the_newest_incarnation_in_any_vote_for_the_target)
{
	struct solo *s = due_for(0);
	bind_peer(s, D, 1, B, 5)->report.by.incarnation = 3;
	bind_peer(s, D, 2, C, 5)->report.by.incarnation = 8;
	bind_own(s, 2, C, 5)->by.incarnation = 9;
	ck_assert(asks_after(s, 0));
	ck_assert_uint_eq(s->out.items[0].as.fence.incarnation, 3);
	free(s);
}
END_TEST

START_TEST(one_request_is_made_in_the_name_of_the_first_role)
{
	struct solo *s = due_for((uint8_t)_i);
	s->m.roles[LAST_ROLE].fence_target = B;
	s->m.roles[LAST_ROLE].fence_due = true;
	ck_assert(asks_after(s, 0));
	ck_assert_int_eq(s->out.items[0].as.fence.role, _i);
	ck_assert(!asks_after(s, REST_MS));
	free(s);
}
END_TEST

START_TEST(a_request_for_the_quorum_names_a_role_that_exists)
{
	struct solo *s = with_agents();
	s->setup.member_count = 2;
	s->setup.is_pair = s->m.pair.is_missing = s->m.pair.is_due = true;
	s->m.peers[B].heard.incarnation = 1;
	ck_assert(asks_after(s, 0));
	ck_assert_uint_lt(s->out.items[0].as.fence.role, SOLO_ROLES);
	free(s);
}
END_TEST

START_TEST(a_cancelled_request_is_not_repeated_for_a_lease)
{
	struct solo *s = due_for((uint8_t)_i);
	struct role *role = &s->m.roles[_i];
	role->fence_since = s->now;
	ck_assert(asks_after(s, 0));
	role->fence_target = NO_MEMBER;
	ck_assert(!asks_after(s, 0));
	ck_assert_uint_eq(solo_logged(s, DECISION_FENCE_CANCELLED), 1);
	ck_assert_int_eq(role->fence_since.ns, INSTANT_NEVER.ns);
	role->fence_target = B;
	ck_assert(!asks_after(s, LEASE_MS - 1));
	ck_assert(asks_after(s, 1));
	free(s);
}
END_TEST

START_TEST(an_agent_rests_from_the_moment_of_its_success)
{
	struct solo *s = due_for(0);
	s->m.peers[B].heard.incarnation = 1;
	s->m.peers[B].fencing.failures = 3;
	ck_assert(asks_after(s, 0));
	solo_wait(s, 1000);
	answer(s, 1, true);
	ck_assert(!asks_after(s, REST_MS - 1));
	ck_assert(asks_after(s, 1));
	free(s);
}
END_TEST

START_TEST(failures_hold_a_role_back_until_the_target_is_heard)
{
	struct solo *s = due_for((uint8_t)_i);
	const struct role *role = &s->m.roles[_i];
	s->m.peers[B].fencing.failures = UINT8_MAX;
	ck_assert(asks_after(s, 0));
	answer(s, 1, false);
	ck_assert_uint_eq(role->fence_failed_on, B);
	ck_assert_int_eq(role->fence_retry_at.ns, solo_after(s, 300000).ns);
	solo_hear(s, "B");
	ck_assert(!asks_after(s, 1));
	ck_assert_uint_eq(role->fence_failed_on, NO_MEMBER);
	ck_assert_int_eq(role->fence_retry_at.ns, s->now.ns);
	ck_assert_uint_eq(s->m.peers[B].fencing.failures, 0);
	free(s);
}
END_TEST

START_TEST(an_answer_about_another_incarnation_is_ignored)
{
	struct solo *s = due_for(0);
	ck_assert(asks_after(s, 0));
	answer(s, 2, true);
	ck_assert(s->m.peers[B].fencing.asked);
	ck_assert(!voter_is_free(&s->m.roles[0].voter, s->now));
	free(s);
}
END_TEST

START_TEST(after_a_success_the_votes_of_others_are_expected_at_once)
{
	struct solo *s = with_agents();
	const struct peer_role_report *heard = bind_peer(s, D, (uint8_t)_i, B, 5);
	fence_confirm(solo_step(s), B, 1, s->now);
	ck_assert_int_eq(heard->vote_free_at.ns, s->now.ns);
	free(s);
}
END_TEST

START_TEST(a_success_voids_only_what_the_target_was_promised_before)
{
	static const struct row {
		unsigned holder;
		uint32_t incarnation;
		int since_ms;
		bool is_void;
	} rows[] = {
	    {B, 1, -1, true},  {B, 1, 0, false},  {B, 2, -1, false},
	    {A, 1, -1, false}, {C, 1, -1, false}, {STRANGER, 1, -1, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = due_for(0);
		const struct role_report vote = {.holder = MEMBER_ID + row->holder,
		                                 .by = {row->incarnation, 1}};
		const struct instant since = solo_after(s, row->since_ms);
		s->m.peers[B].fencing.was_found = true; /* on an earlier occasion */
		ck_assert(asks_after(s, 0));
		answer(s, 1, true);
		ck_assert_msg(fence_covers(&s->m, &vote, since, s->now) == row->is_void, "row %u",
		              i);
		free(s);
	}
}
END_TEST

/* --- reports */

START_TEST(a_success_is_reported_for_two_leases)
{
	struct solo *s = with_agents();
	struct heartbeat page = {0};
	fence_confirm(solo_step(s), E, 1, s->now);
	solo_wait(s, 2 * LEASE_MS - 1);
	ck_assert(fence_has_news(&s->m, s->now));
	fence_fill_page(&s->m, s->now, &page);
	ck_assert_uint_eq(page.fenced_count, 1);
	ck_assert_uint_eq(page.fenced[0].member, MEMBER_ID + E);
	ck_assert(!fence_has_news(&s->m, solo_after(s, 1)));
	free(s);
}
END_TEST

START_TEST(in_a_role_that_the_file_lacks_only_a_candidate_is_believed)
{
	struct solo *s = with_agents();
	const uint8_t r = s->m.role_count++;
	const struct voter *vote = bind_own(s, r, B, 5);
	solo_hear_role(s, C, r, (struct role_report){.is_candidate = false});
	learn(s);
	ck_assert(!voter_is_free(vote, s->now));
	solo_hear_role(s, C, r, (struct role_report){.is_candidate = true});
	learn(s);
	ck_assert(voter_is_free(vote, s->now));
	free(s);
}
END_TEST

START_TEST(a_member_without_an_agent_here_can_be_off_if_it_asked_for_fencing)
{
	static const struct row {
		uint8_t holder;
		bool says_so, is_off;
	} rows[] = {
	    {B, false, true},
	    {C, true, true},
	    {C, false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		bind_own(s, 0, row->holder, 5);
		hear_owner(s, B, 5)->report.fences = row->says_so;
		solo_wait(s, 1);
		learn(s);
		ck_assert_msg(s->m.peers[B].roles[0].was_off == row->is_off, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(what_a_member_said_before_it_was_off_is_void)
{
	static const struct row {
		enum claim_state claim;
		uint32_t incarnation;
		int ago_ms;
		bool is_void, was_owner;
	} rows[] = {
	    {CLAIM_HOLDING, 1, 1, true, true},   {CLAIM_RELEASING, 1, 1, true, true},
	    {CLAIM_SEEKING, 1, 1, true, false},  {CLAIM_HOLDING, 2, 1, false, false},
	    {CLAIM_HOLDING, 1, 0, false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = with_agents();
		struct peer_role_report *heard = hear_owner(s, B, 5);
		solo_hear(s, "B");
		heard->stamp.incarnation = s->m.peers[B].heard.incarnation = row->incarnation;
		heard->report.claim = row->claim;
		heard->report.release = span_ms(GATED_RELEASE_MS);
		solo_wait(s, row->ago_ms);
		learn(s);
		ck_assert_msg(peer_is_fresh(&s->m, B, s->now) != row->is_void, "row %u", i);
		ck_assert_msg((heard->report.claim == CLAIM_NONE) == row->is_void, "row %u", i);
		ck_assert_msg((heard->report.phase == PHASE_DOWN) == row->is_void, "row %u", i);
		ck_assert_msg(release_is_gated(heard->report.release) != row->is_void, "row %u", i);
		ck_assert_msg(heard->was_off == row->was_owner, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_new_incarnation_limits_an_endless_vote_only_after_the_abstention)
{
	struct solo *s = with_agents();
	const struct voter *vote = bind_own(s, (uint8_t)_i, B, 5);
	s->m.abstain_until = solo_after(s, 1);
	hear_alive(s, 2);
	ck_assert(vote->endless);
	solo_wait(s, 1);
	hear_alive(s, 2);
	ck_assert(!vote->endless);
	free(s);
}
END_TEST

START_TEST(a_later_page_of_the_target_ends_the_report_and_may_disprove_it)
{
	static const struct row {
		uint32_t incarnation;
		int later_ms;
		bool is_reported, is_disproved;
	} rows[] = {
	    {1, 0, true, false},
	    {1, 1, false, true},
	    {2, 1, false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = with_agents();
		fence_confirm(solo_step(s), B, 1, s->now);
		solo_wait(s, row->later_ms);
		hear_alive(s, row->incarnation);
		ck_assert_msg(fence_has_news(&s->m, s->now) == row->is_reported, "row %u", i);
		ck_assert_msg(s->m.peers[B].status.is_disproved == row->is_disproved, "row %u", i);
		solo_wait(s, 60000);
		hear_alive(s, row->incarnation);
		/* Only the first such page is worth a line. */
		ck_assert_msg(solo_logged(s, DECISION_NOT_OFF) == row->is_reported, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_member_objects_only_to_a_report_about_its_present_life)
{
	static const struct row {
		uint32_t incarnation, ago_ms;
		unsigned lines;
	} rows[] = {
	    {2, 900, 1},
	    {1, 900, 0},
	    {2, 1000, 0},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = with_agents();
		s->m.incarnation = 2;
		solo_wait(s, 1000);
		hear_report(s, (struct fenced){MEMBER_ID + A, row->incarnation, row->ago_ms});
		ck_assert_msg(solo_logged(s, DECISION_CALLED_OFF) == row->lines, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_member_objects_once_a_minute)
{
	struct solo *s = with_agents();
	for (unsigned second = 0; second <= 60; second++) {
		solo_wait(s, 1000);
		hear_report(s, (struct fenced){MEMBER_ID + A, 1, 1});
		ck_assert_uint_eq(solo_logged(s, DECISION_CALLED_OFF), second == 0 || second == 60);
	}
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_another_member_that_is_out_of_reach_is_fenced,
	    the_longer_of_two_leases_is_waited_for_with_the_drift,
	    a_voter_that_grants_nothing_completes_no_majority,
	    the_majority_includes_the_node_that_asks,
	    the_holder_of_the_own_vote_goes_first_unless_another_is_newer,
	    an_owner_without_votes_is_fenced_if_it_is_the_last_and_silent,
	    a_passive_witness_that_decides_must_have_answered_lately,
	    a_request_names_the_newest_incarnation_in_any_vote_for_the_target,
	    a_request_for_the_quorum_names_a_role_that_exists,
	    an_agent_rests_from_the_moment_of_its_success,
	    an_answer_about_another_incarnation_is_ignored,
	    a_success_voids_only_what_the_target_was_promised_before,
	    a_success_is_reported_for_two_leases,
	    in_a_role_that_the_file_lacks_only_a_candidate_is_believed,
	    a_member_without_an_agent_here_can_be_off_if_it_asked_for_fencing,
	    what_a_member_said_before_it_was_off_is_void,
	    a_later_page_of_the_target_ends_the_report_and_may_disprove_it,
	    a_member_objects_only_to_a_report_about_its_present_life,
	    a_member_objects_once_a_minute,
	};
	const struct suite suite = {
	    .name = "fence_rules",
	    .loops = {{one_request_is_made_in_the_name_of_the_first_role, SOLO_ROLES},
	              {a_cancelled_request_is_not_repeated_for_a_lease, SOLO_ROLES},
	              {failures_hold_a_role_back_until_the_target_is_heard, SOLO_ROLES},
	              {after_a_success_the_votes_of_others_are_expected_at_once, SOLO_ROLES},
	              {a_new_incarnation_limits_an_endless_vote_only_after_the_abstention,
	               SOLO_ROLES}},
	};
	return suite_run(&suite, tests);
}

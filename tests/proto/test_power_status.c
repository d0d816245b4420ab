/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who asks a fence agent for its status and when, on a prepared member; E is the owner.
 * test_fence_status.c has whole takeovers.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/fence/power_status.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { SILENCE_MS = 3 * HEARTBEAT_MS, RETEST_MS = 600000 };

/* The second node of the role, unless this member is paused: then there is none. */
static uint8_t next_owner(const struct member *m, uint8_t r, uint8_t owner, struct instant now)
{
	(void)owner;
	(void)now;
	return m->paused ? NO_MEMBER : m->setup->roles[r].nodes[1];
}

static void own(struct solo *s, uint8_t r, const char *nodes)
{
	struct setup_role *role = &s->setup.roles[r];
	role->fences = true;
	for (role->node_count = 0; *nodes != '\0'; nodes++)
		role->nodes[role->node_count++] = (uint8_t)(*nodes - 'A');
	s->m.roles[r].voter = (struct voter){.holder = MEMBER_ID + E, .endless = true};
	solo_hear_role(s, E, r, (struct role_report){.is_candidate = true, .claim = CLAIM_HOLDING});
}

static struct solo *owned(uint8_t r, const char *nodes)
{
	struct solo *s = solo_new();
	s->setup.members[E].has_status = s->setup.members[E].has_test = true;
	own(s, r, nodes);
	solo_hear(s, "E");
	return s;
}

static bool asks(struct solo *s)
{
	power_status_update(solo_step(s), next_owner);
	return s->out.count == 1 && s->out.items[0].kind == EFFECT_STATUS;
}

static void answer_to(struct solo *s, uint32_t number, enum power power)
{
	power_status_hear(solo_step(s),
	                  &(struct event){.kind = EVENT_STATUS, .as.status = {E, number, power}});
}

static void ask_and_answer(struct solo *s, enum power power)
{
	ck_assert(asks(s));
	answer_to(s, s->out.items[0].as.status.number, power);
}

static void test_again(struct solo *s, enum power power)
{
	solo_wait(s, RETEST_MS);
	solo_hear(s, "E");
	ask_and_answer(s, power);
}

static void only_b_and_c_speak_after(struct solo *s, int64_t ms)
{
	solo_wait(s, ms);
	solo_hear(s, "BC");
	solo_hear_role(s, B, 0, (struct role_report){0});
	solo_hear_role(s, C, 0, (struct role_report){0});
}

/* The agent has passed its test, and then a bare majority misses the owner. */
static struct solo *missed(void)
{
	struct solo *s = owned(0, "EA");
	ask_and_answer(s, POWER_ON);
	only_b_and_c_speak_after(s, SILENCE_MS);
	return s;
}

START_TEST(an_agent_is_tested_while_its_node_is_reachable_and_binds_the_vote)
{
	static const struct row {
		bool releases, votes_for_b, has_expired, is_deaf, is_being_fenced, asks;
	} rows[] = {
	    {.asks = true},        {.releases = true, .asks = true},
	    {.votes_for_b = true}, {.has_expired = true},
	    {.is_deaf = true},     {.is_being_fenced = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = owned(0, "EA");
		if (row->releases)
			s->m.peers[E].roles[0].report.claim = CLAIM_RELEASING;
		if (row->votes_for_b)
			s->m.roles[0].voter.holder = MEMBER_ID + B;
		if (row->is_deaf)
			s->m.peers[E].fresh_until = INSTANT_PAST;
		s->m.roles[0].voter.endless = !row->has_expired;
		s->m.peers[E].fencing.asked = row->is_being_fenced;
		ck_assert_msg(asks(s) == row->asks, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_second_node_asks_only_where_the_word_of_the_first_does_not_count)
{
	static const struct row {
		const char *nodes;
		bool asks;
	} rows[] = {
	    {"EAC", true},
	    {"EAB", false},
	    {"EACB", false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = owned(0, "EBA");
		s->setup.members[E].has_test = false;
		own(s, 1, row->nodes);
		ck_assert_msg(asks(s) == row->asks, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(for_its_readiness_a_node_tests_if_it_may_have_to_fence)
{
	static const struct row {
		const char *nodes;
		int after_ms;
		bool on_proof, is_pair, has_failed, next_cannot, has_no_next, asks;
	} rows[] = {
	    {.nodes = "EA", .asks = true},
	    {.nodes = "EA", .on_proof = true},
	    {.nodes = "EA", .on_proof = true, .is_pair = true, .asks = true},
	    {.nodes = "EA", .has_no_next = true},
	    {.nodes = "EBA", .after_ms = RETEST_MS - 1},
	    {.nodes = "EBA", .after_ms = RETEST_MS, .asks = true},
	    {.nodes = "EB", .after_ms = RETEST_MS},
	    {.nodes = "EBA", .has_failed = true, .asks = true},
	    {.nodes = "EBA", .next_cannot = true, .asks = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		const uint8_t r = (uint8_t)_i;
		struct solo *s = owned(r, row->nodes);
		s->setup.members[E].has_status = false;
		s->setup.roles[r].on_proof = row->on_proof;
		s->setup.roles[r].fences = !row->on_proof;
		s->setup.is_pair = row->is_pair;
		s->m.paused = row->has_no_next;
		s->m.peers[E].status.failures = row->has_failed;
		if (row->next_cannot)
			solo_hear_role(s, B, r,
			               (struct role_report){.no_takeover = CONDITION_FENCE});
		solo_wait(s, row->after_ms);
		solo_hear(s, "E");
		ck_assert_msg(asks(s) == row->asks, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(an_agent_that_is_not_believed_early_is_not_asked_in_a_silence)
{
	struct solo *s = missed();
	s->setup.members[E].has_status = false;
	ck_assert(!asks(s));
	free(s);
}
END_TEST

START_TEST(only_other_voters_count_among_those_that_miss_the_owner)
{
	struct solo *s = missed();
	solo_set_voters(s, "ABDE");
	s->m.peers[B].voters = s->m.peers[C].voters = s->m.peers[E].voters = s->m.voters_id;
	s->m.peers[E].roles[0].at = s->now; /* a page that was overtaken */
	ck_assert(!asks(s));
	free(s);
}
END_TEST

START_TEST(one_silence_causes_one_question)
{
	struct solo *s = missed();
	ask_and_answer(s, POWER_UNKNOWN);
	only_b_and_c_speak_after(s, 60000);
	ck_assert(!asks(s));
	free(s);
}
END_TEST

START_TEST(a_repeated_answer_does_not_answer_the_next_question)
{
	struct solo *s = missed();
	const uint32_t earlier = s->m.peers[E].status.number;
	ck_assert(asks(s));
	answer_to(s, earlier, POWER_OFF);
	ck_assert(s->m.peers[E].status.is_open);
	ck_assert(!voter_is_free(&s->m.roles[0].voter, s->now));
	free(s);
}
END_TEST

START_TEST(only_a_change_of_the_result_is_logged)
{
	static const struct {
		enum power power;
		unsigned works, fails, failures;
	} results[] = {
	    {POWER_ON, 1, 0, 0},       {POWER_ON, 0, 0, 0}, {POWER_UNKNOWN, 0, 1, 1},
	    {POWER_FALLBACK, 0, 0, 2}, {POWER_ON, 1, 0, 0}, {POWER_OFF, 0, 1, 1},
	};
	struct solo *s = owned(0, "EA");
	for (unsigned i = 0; i < sizeof results / sizeof *results; i++) {
		test_again(s, results[i].power);
		ck_assert_uint_eq(solo_logged(s, DECISION_STATUS_WORKS), results[i].works);
		ck_assert_uint_eq(solo_logged(s, DECISION_STATUS_FAILS), results[i].fails);
		ck_assert_uint_eq(s->m.peers[E].status.failures, results[i].failures);
		ck_assert(s->m.peers[E].status.has_fallback ==
		          (results[i].power == POWER_FALLBACK));
	}
	ck_assert_uint_eq(s->out.items[0].as.decision.count,
	                  1); /* the line says that it was "off" */
	free(s);
}
END_TEST

START_TEST(the_count_of_failed_tests_does_not_wrap)
{
	struct solo *s = owned(0, "EA");
	for (unsigned i = 0; i <= UINT8_MAX; i++)
		test_again(s, POWER_UNKNOWN);
	ck_assert_uint_eq(s->m.peers[E].status.failures, UINT8_MAX);
	free(s);
}
END_TEST

START_TEST(an_off_that_was_dropped_costs_the_agent_its_credit)
{
	struct solo *s = missed();
	ck_assert(asks(s));
	solo_wait(s, 1);
	solo_hear(s, "E");
	answer_to(s, s->out.items[0].as.status.number, POWER_OFF);
	only_b_and_c_speak_after(s, 60000);
	ck_assert(!asks(s));
	free(s);
}
END_TEST

START_TEST(only_a_page_from_after_the_answer_disproves_it)
{
	struct solo *s = missed();
	ask_and_answer(s, POWER_OFF);
	solo_wait(s, 1);
	power_status_hear_page(solo_step(s), E, 1, solo_after(s, -1));
	ck_assert(!s->m.peers[E].status.is_disproved);
	power_status_hear_page(solo_step(s), E, 1, s->now);
	ck_assert(s->m.peers[E].status.is_disproved);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_agent_is_tested_while_its_node_is_reachable_and_binds_the_vote,
	    a_second_node_asks_only_where_the_word_of_the_first_does_not_count,
	    an_agent_that_is_not_believed_early_is_not_asked_in_a_silence,
	    only_other_voters_count_among_those_that_miss_the_owner,
	    one_silence_causes_one_question,
	    a_repeated_answer_does_not_answer_the_next_question,
	    only_a_change_of_the_result_is_logged,
	    the_count_of_failed_tests_does_not_wrap,
	    an_off_that_was_dropped_costs_the_agent_its_credit,
	    only_a_page_from_after_the_answer_disproves_it,
	};
	const struct suite suite = {
	    .name = "power_status",
	    .loops = {{for_its_readiness_a_node_tests_if_it_may_have_to_fence, SOLO_ROLES}},
	};
	return suite_run(&suite, tests);
}

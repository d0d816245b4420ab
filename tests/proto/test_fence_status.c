/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/fence/power_status.c: who asks an agent whether an owner is off, when, and which answers
 * count. alpha owns "ledger", beta is next. A heartbeat takes 200 ms, a lease 2 s, a promise 2,550
 * ms.
 */
#include "proto/member.h"

#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD, SILENCE_MS = 600 };
enum mode { ON_PROOF, BEFORE_TAKEOVER, NEVER };

static void equip(struct cluster *c, enum mode mode)
{
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		struct setup *setup = &c->setups[i];
		for (uint8_t r = 0; r < setup->role_count; r++) {
			setup->roles[r].on_proof = mode == ON_PROOF;
			setup->roles[r].fences = mode == BEFORE_TAKEOVER;
		}
		for (uint8_t j = 0; j < CLUSTER_MEMBERS; j++) {
			setup->members[j].has_status = setup->members[j].is_node;
			setup->members[j].fence_limit = span_ms(3000 * setup->members[j].is_node);
		}
	}
}

/* The test of the agent is under way. */
static struct cluster *untested(enum mode mode, bool third_is_node)
{
	struct cluster *c = cluster_new(third_is_node);
	equip(c, mode);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	return c;
}

static struct cluster *tested(enum mode mode, bool third_is_node)
{
	struct cluster *c = untested(mode, third_is_node);
	ck_assert_uint_eq(c->status.count, 1);
	cluster_status(c, POWER_ON);
	ck_assert(cluster_decided(c, BETA, DECISION_STATUS_WORKS));
	c->status.count = 0;
	return c;
}

/* Until the agent is asked, if it is. */
static void power_off(struct cluster *c)
{
	c->dead[ALPHA] = true;
	c->up[ALPHA] = false;
	cluster_run(c, span_ms(SILENCE_MS));
}

static void isolate(struct cluster *c, uint8_t member, bool is_isolated)
{
	c->deaf[member] = c->mute[member] = is_isolated;
}

static bool is_promised_to_alpha(const struct cluster *c, uint8_t i)
{
	return c->members[i].roles[0].voter.holder == c->members[ALPHA].self_id;
}

START_TEST(an_owner_that_is_off_is_replaced_at_once_and_not_fenced)
{
	struct cluster *c = tested((enum mode)_i, false);
	power_off(c);
	ck_assert_uint_eq(c->status.count, 1);
	ck_assert_uint_eq(c->status.by, BETA);
	ck_assert_uint_eq(c->status.member, ALPHA);
	cluster_status(c, POWER_OFF);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_str_eq(c->causes[BETA].word, "takeover");
	ck_assert(cluster_decided(c, BETA, DECISION_FOUND_OFF));
	ck_assert(cluster_decided(c, THIRD, DECISION_FOUND_OFF));
	cluster_run(c, span_ms(60000));
	ck_assert_uint_eq(c->fence.count, 0);
	ck_assert_uint_eq(c->status.count, 1);
	cluster_free(c);
}
END_TEST

START_TEST(two_lost_heartbeats_ask_nobody)
{
	struct cluster *c = tested(ON_PROOF, false);
	const struct instant heard_at = c->members[BETA].peers[ALPHA].heard_at;
	c->dead[ALPHA] = true;
	cluster_run(c, instant_since(instant_plus(heard_at, span_ms(SILENCE_MS - 1)), c->now));
	ck_assert_uint_eq(c->status.count, 0);
	cluster_run(c, span_ms(1));
	ck_assert_uint_eq(c->status.count, 1);
	cluster_free(c);
}
END_TEST

START_TEST(no_agent_is_asked_for_a_role_that_never_fences)
{
	struct cluster *c = untested(NEVER, false);
	power_off(c);
	cluster_run(c, span_ms(5000));
	ck_assert_uint_eq(c->status.count, 0);
	cluster_free(c);
}
END_TEST

START_TEST(without_a_proof_the_promise_expires_and_nobody_is_fenced)
{
	struct cluster *c = tested(ON_PROOF, false);
	power_off(c);
	cluster_status(c, _i == 0 ? POWER_ON : POWER_UNKNOWN);
	cluster_run(c, span_ms(2350 - SILENCE_MS));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_run(c, span_ms(210));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_eq(c->fence.count, 0);
	ck_assert_uint_eq(c->status.count, 1);
	cluster_free(c);
}
END_TEST

START_TEST(a_question_that_hangs_does_not_delay_fencing)
{
	struct cluster *c = tested(BEFORE_TAKEOVER, false);
	power_off(c);
	cluster_run(c, span_ms(2000 * 101 / 99 + 400 - SILENCE_MS));
	ck_assert_uint_eq(c->fence.count, 1);
	cluster_status(c, POWER_OFF); /* it was ended, and says nothing about the request since */
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_fenced(c, true);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_str_eq(c->causes[BETA].word, "takeover");
	cluster_free(c);
}
END_TEST

/* Wrong options, the name of no machine, or no answer at all. */
START_TEST(an_agent_that_never_said_on_is_not_believed)
{
	struct cluster *c = untested(ON_PROOF, false);
	cluster_status(c, _i == 0 ? POWER_OFF : POWER_UNKNOWN);
	ck_assert(cluster_decided(c, BETA, DECISION_STATUS_FAILS));
	power_off(c);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(c->status.count, 1);
	ck_assert(is_promised_to_alpha(c, BETA));
	cluster_free(c);
}
END_TEST

START_TEST(an_agent_is_tested_again_rarely_and_may_lose_its_credit)
{
	const int64_t pauses_s[] = {600, 10, 20, 40};
	struct cluster *c = tested(ON_PROOF, false);
	for (unsigned i = 0; i < sizeof pauses_s / sizeof *pauses_s; i++) {
		cluster_run(c, span_ms(pauses_s[i] * 1000 - 1));
		ck_assert_uint_eq(c->status.count, i);
		cluster_run(c, span_ms(201));
		ck_assert_uint_eq(c->status.count, i + 1);
		cluster_status(c, POWER_UNKNOWN);
	}
	power_off(c);
	ck_assert_uint_eq(c->status.count, 4);
	cluster_free(c);
}
END_TEST

/* In a test, or in an answer that was dropped. A later "on" would not make it right. */
START_TEST(an_agent_that_called_a_living_owner_off_gets_no_second_chance)
{
	struct cluster *c = _i == 0 ? untested(ON_PROOF, false) : tested(ON_PROOF, false);
	if (_i == 1) {
		isolate(c, ALPHA, true);
		cluster_run(c, span_ms(SILENCE_MS));
		isolate(c, ALPHA, false);
		cluster_run(c, span_ms(400));
	}
	ck_assert_uint_eq(c->status.count, 1);
	cluster_status(c, POWER_OFF);
	cluster_run(c, span_ms(60000));
	ck_assert_uint_eq(c->status.count, 1);
	cluster_free(c);
}
END_TEST

/* The machine may have been started on another host, of which the agent knows nothing. */
START_TEST(a_test_counts_for_one_incarnation)
{
	static struct durable durable;
	static struct kept kept;
	struct cluster *c = tested(ON_PROOF, false);
	(void)member_durable(&c->members[ALPHA], &durable);
	member_keep(&c->members[ALPHA], &kept);
	cluster_boot(c, ALPHA, &durable, &kept);
	cluster_run(c, span_ms(1000));
	ck_assert(is_promised_to_alpha(c, BETA));
	power_off(c);
	ck_assert_uint_eq(c->status.count, 0);
	cluster_free(c);
}
END_TEST

START_TEST(an_off_is_dropped_when_the_owner_was_heard_after_the_question)
{
	struct cluster *c = tested(ON_PROOF, false);
	isolate(c, ALPHA, true);
	cluster_run(c, span_ms(SILENCE_MS));
	isolate(c, ALPHA, false);
	cluster_run(c, span_ms(400));
	cluster_status(c, POWER_OFF);
	ck_assert(!cluster_decided(c, BETA, DECISION_FOUND_OFF));
	cluster_run(c, span_ms(5000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert(!cluster_decided(c, ALPHA, DECISION_CALLED_OFF));
	cluster_free(c);
}
END_TEST

/* alpha has power again at once, and beta hears nothing of it until the answer is there. */
START_TEST(an_old_off_frees_no_vote_that_was_given_since)
{
	static struct durable durable;
	struct cluster *c = tested(ON_PROOF, false);
	power_off(c);
	c->paused[BETA] = true;
	isolate(c, BETA, true);
	(void)member_durable(&c->members[ALPHA], &durable);
	cluster_boot(c, ALPHA, &durable, NULL);
	cluster_run(c, span_ms(10000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	c->paused[BETA] = false;
	cluster_status(c, POWER_OFF);
	ck_assert(cluster_decided(c, BETA, DECISION_FOUND_OFF));
	isolate(c, BETA, false);
	cluster_run(c, span_ms(5000));
	ck_assert(!cluster_decided(c, THIRD, DECISION_FREED_BY_OFF));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(the_answer_to_an_earlier_question_is_ignored)
{
	struct cluster *c = tested(ON_PROOF, false);
	power_off(c);
	c->status.number--;
	cluster_status(c, POWER_OFF);
	ck_assert(is_promised_to_alpha(c, BETA));
	cluster_free(c);
}
END_TEST

/* beta is alone, or does not hear what the witness does. */
START_TEST(nobody_asks_unless_a_majority_misses_the_owner)
{
	struct cluster *c = tested(ON_PROOF, false);
	struct peer *alpha = &c->members[BETA].peers[ALPHA];
	const struct instant heard_at = alpha->heard_at;
	isolate(c, BETA, _i == 0);
	for (unsigned i = 0; i < 30; i++) {
		cluster_run(c, span_ms(100));
		alpha->heard_at = heard_at;
		cluster_step(c, BETA, (struct event){.kind = EVENT_DEADLINE});
	}
	ck_assert_uint_eq(c->status.count, 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_bad_network_causes_one_question_in_ten_seconds)
{
	struct cluster *c = tested(ON_PROOF, false);
	for (unsigned i = 0; i < 11; i++) {
		ck_assert_uint_eq(c->status.count, i > 0);
		isolate(c, ALPHA, true);
		cluster_run(c, span_ms(SILENCE_MS));
		cluster_status(c, POWER_ON);
		isolate(c, ALPHA, false);
		cluster_run(c, span_ms(400));
	}
	ck_assert_uint_eq(c->status.count, 2);
	cluster_free(c);
}
END_TEST

/* Both of alpha's roles follow one question, each to its own next node. */
START_TEST(one_node_asks_for_all_roles_and_does_not_take_them_all)
{
	struct cluster *c = cluster_new(true);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		struct setup *setup = &c->setups[i];
		c->dead[i] = true;
		setup->roles[setup->role_count++] =
		    (struct setup_role){.name = "mail",
		                        .id = name_id("mail"),
		                        .after = 1,
		                        .after_timeout = span_ms(60000),
		                        .node_count = 3,
		                        .nodes = {ALPHA, THIRD, BETA}};
	}
	equip(c, ON_PROOF);
	/* So mail is owned and never started: the fixture knows of one role that is up. */
	c->slow_start = true;
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		cluster_boot(c, i, NULL, NULL);
	cluster_run(c, span_ms(6000));
	cluster_status(c, POWER_ON);
	power_off(c);
	ck_assert_uint_eq(c->status.count, 2);
	cluster_status(c, POWER_OFF);
	ck_assert_int_eq(c->members[BETA].roles[0].claim.state, CLAIM_HOLDING);
	ck_assert_int_eq(c->members[THIRD].roles[1].claim.state, CLAIM_HOLDING);
	cluster_free(c);
}
END_TEST

static void disarm(struct cluster *c)
{
	cluster_step(c, BETA,
	             (struct event){.kind = EVENT_DISARM,
	                            .as.disarm = {.limit = span_ms(60000), .reason = ""}});
}

/* Before the question, or before the answer. */
START_TEST(no_proof_counts_while_failover_is_suspended)
{
	struct cluster *c = tested(ON_PROOF, false);
	if (_i == 0)
		disarm(c);
	power_off(c);
	ck_assert_uint_eq(c->status.count, (unsigned)_i);
	disarm(c);
	cluster_run(c, span_ms(2000));
	cluster_status(c, POWER_OFF);
	ck_assert(!c->members[BETA].peers[ALPHA].fencing.was_found);
	cluster_run(c, span_ms(5000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

/* beta's agent reports success, and alpha keeps its power. */
static void fence_in_vain(struct cluster *c)
{
	cluster_status(c, POWER_UNKNOWN);
	while (c->fence.count == 0)
		cluster_run(c, span_ms(10));
	cluster_step(
	    c, BETA,
	    (struct event){.kind = EVENT_FENCED, .as.fenced = {ALPHA, c->fence.incarnation, true}});
}

/* A suspended machine that the agent calls off: when it is asked, or when it has fenced. */
START_TEST(an_agent_that_was_wrong_once_is_not_asked_again)
{
	struct cluster *c = tested((enum mode)_i, false);
	c->paused[ALPHA] = true;
	isolate(c, ALPHA, true);
	c->up[ALPHA] = false;
	cluster_run(c, span_ms(SILENCE_MS));
	if (_i == ON_PROOF)
		cluster_status(c, POWER_OFF);
	else
		fence_in_vain(c);
	c->paused[ALPHA] = false;
	isolate(c, ALPHA, false);
	cluster_run(c, span_ms(20000));
	ck_assert(cluster_decided(c, BETA, DECISION_NOT_OFF));
	cluster_request(c, BETA, REQUEST_MOVE, ALPHA);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	c->status.count = 0;
	power_off(c);
	ck_assert_uint_eq(c->status.count, 0);
	cluster_free(c);
}
END_TEST

/* The witness cannot tell that it heard alpha last before the question, so its vote stands. alpha
 * is fenced in the usual time, while the others are still being told of the proof. */
START_TEST(a_proof_is_not_taken_for_the_success_of_a_later_fencing)
{
	struct cluster *c = tested(BEFORE_TAKEOVER, false);
	power_off(c);
	c->members[THIRD].roles[0].voter.renewed_at = c->now;
	cluster_status(c, POWER_OFF);
	cluster_run(c, span_ms(2000 * 101 / 99 + 400 - SILENCE_MS));
	ck_assert_uint_eq(c->fence.count, 1);
	cluster_run(c, span_ms(1000));
	ck_assert(is_promised_to_alpha(c, THIRD));
	cluster_fenced(c, true);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(a_proof_also_serves_with_a_passive_witness)
{
	struct cluster *c = cluster_new_with_votes();
	equip(c, ON_PROOF);
	cluster_run(c, span_ms(1000));
	cluster_status(c, POWER_ON);
	power_off(c);
	cluster_status(c, POWER_OFF);
	cluster_run(c, span_ms(200));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    two_lost_heartbeats_ask_nobody,
	    no_agent_is_asked_for_a_role_that_never_fences,
	    a_question_that_hangs_does_not_delay_fencing,
	    an_agent_is_tested_again_rarely_and_may_lose_its_credit,
	    a_test_counts_for_one_incarnation,
	    an_off_is_dropped_when_the_owner_was_heard_after_the_question,
	    an_old_off_frees_no_vote_that_was_given_since,
	    the_answer_to_an_earlier_question_is_ignored,
	    a_bad_network_causes_one_question_in_ten_seconds,
	    one_node_asks_for_all_roles_and_does_not_take_them_all,
	    a_proof_is_not_taken_for_the_success_of_a_later_fencing,
	    a_proof_also_serves_with_a_passive_witness,
	};
	const struct suite suite = {
	    .name = "fence_status",
	    .loops = {{an_owner_that_is_off_is_replaced_at_once_and_not_fenced, 2},
	              {without_a_proof_the_promise_expires_and_nobody_is_fenced, 2},
	              {an_agent_that_never_said_on_is_not_believed, 2},
	              {an_agent_that_called_a_living_owner_off_gets_no_second_chance, 2},
	              {an_agent_that_was_wrong_once_is_not_asked_again, 2},
	              {nobody_asks_unless_a_majority_misses_the_owner, 2},
	              {no_proof_counts_while_failover_is_suspended, 2}},
	};
	return suite_run(&suite, tests);
}

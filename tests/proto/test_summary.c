/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What screens say about members and roles, above all in moments too short for a test of real
 * daemons to catch.
 */
#include "proto/explain/summary.h"

#include <check.h>

#include "proto/base/count.h"
#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA };
enum { LONG_MS = 10000 };

static unsigned bit(enum contact contact)
{
	return 1U << contact;
}

/* Returns the set of contacts with alpha that beta has in the next milliseconds. */
static unsigned watch(struct cluster *c, int ms)
{
	const struct member *beta = &c->members[BETA];
	unsigned seen = 0;
	for (int i = 0; i < ms; i++) {
		struct peer_view view;
		cluster_run(c, span_ms(1));
		member_view_peer(beta, ALPHA, c->now, &view);
		seen |= bit(contact_of(beta, ALPHA, &view, c->now));
	}
	return seen;
}

START_TEST(a_member_that_dies_is_never_called_one_way)
{
	for (int phase_ms = 0; phase_ms < 200; phase_ms += 37) {
		struct cluster *c = cluster_settled(false);
		cluster_run(c, span_ms(phase_ms));
		cluster_kill(c, ALPHA);
		ck_assert_uint_eq(watch(c, LONG_MS), bit(CONTACT_UP) | bit(CONTACT_SILENT));
		cluster_free(c);
	}
}
END_TEST

START_TEST(a_member_that_shuts_down_is_never_called_one_way)
{
	struct cluster *c = cluster_settled(false);
	cluster_step(c, ALPHA, (struct event){.kind = EVENT_LEAVE});
	cluster_run(c, span_ms(300));
	cluster_kill(c, ALPHA);
	ck_assert_uint_eq(watch(c, LONG_MS), bit(CONTACT_LEFT));
	cluster_free(c);
}
END_TEST

START_TEST(a_member_that_restarts_is_one_way_only_if_it_stays_deaf)
{
	for (int is_deaf = 0; is_deaf < 2; is_deaf++) {
		struct cluster *c = cluster_settled(false);
		struct durable disk;
		member_durable(&c->members[ALPHA], &disk);
		cluster_kill(c, ALPHA);
		c->deaf[ALPHA] = true;
		cluster_boot(c, ALPHA, &disk, nullptr);
		ck_assert_uint_eq(watch(c, 300) & ~bit(CONTACT_UP), bit(CONTACT_CONNECTING));
		c->deaf[ALPHA] = is_deaf;
		ck_assert_int_eq((watch(c, LONG_MS) & bit(CONTACT_ONE_WAY)) != 0, is_deaf);
		ck_assert_int_eq(cluster_decided(c, BETA, DECISION_PEER_ONE_WAY), is_deaf);
		cluster_free(c);
	}
}
END_TEST

START_TEST(a_member_that_stops_hearing_is_one_way)
{
	struct cluster *c = cluster_settled(false);
	c->deaf[ALPHA] = true;
	(void)watch(c, LONG_MS);
	ck_assert_uint_eq(watch(c, LONG_MS), bit(CONTACT_ONE_WAY));
	cluster_free(c);
}
END_TEST

START_TEST(a_drain_excuses_an_absence_but_no_fault)
{
	const struct {
		enum contact contact;
		struct peer_view view;
		enum severity plain, drained;
	} rows[] = {
	    {CONTACT_UP, {}, SEVERITY_GOOD, SEVERITY_PLANNED},
	    {CONTACT_UP, {.leaving = true}, SEVERITY_RISK, SEVERITY_PLANNED},
	    {CONTACT_LEFT, {.leaving = true}, SEVERITY_RISK, SEVERITY_PLANNED},
	    {CONTACT_SILENT, {}, SEVERITY_PROBLEM, SEVERITY_PLANNED},
	    {CONTACT_CONNECTING, {}, SEVERITY_RISK, SEVERITY_PLANNED},
	    {CONTACT_UP, {.abstaining = true}, SEVERITY_RISK, SEVERITY_PLANNED},
	    {CONTACT_ONE_WAY, {}, SEVERITY_PROBLEM, SEVERITY_PROBLEM},
	    {CONTACT_UP, {.disk_fails = true}, SEVERITY_RISK, SEVERITY_RISK},
	    {CONTACT_NEVER, {.expected = true}, SEVERITY_NEUTRAL, SEVERITY_NEUTRAL},
	};
	for (size_t i = 0; i < COUNT_OF(rows); i++) {
		struct peer_view view = rows[i].view;
		ck_assert_int_eq(summary_of_member(&view, rows[i].contact).severity, rows[i].plain);
		view.paused = true;
		ck_assert_int_eq(summary_of_member(&view, rows[i].contact).severity,
		                 rows[i].drained);
	}
}
END_TEST

static struct role_facts role_on(const char *owner, const char *phase)
{
	return (struct role_facts){.owner = owner,
	                           .phase = phase,
	                           .stopping_on = "",
	                           .leader = "",
	                           .stopped_leader = "",
	                           .failed_resource = "",
	                           .unready = "",
	                           .has_quorum = true,
	                           .has_other_node = true,
	                           .has_target = true};
}

static void expect(const struct role_facts *facts, enum severity severity, const char *text)
{
	const struct summary summary = summary_of_role(facts);
	ck_assert_str_eq(summary.text, text);
	ck_assert_int_eq(summary.severity, severity);
}

START_TEST(a_stopped_role_that_is_held_to_record_a_command_is_not_down)
{
	struct role_facts facts = role_on("alpha", "down");
	expect(&facts, SEVERITY_PROBLEM, "down on alpha");
	facts.stopped_leader = "db";
	expect(&facts, SEVERITY_NEUTRAL, "stopped with db");
	facts.is_stopped = true;
	expect(&facts, SEVERITY_NEUTRAL, "stopped");
}
END_TEST

START_TEST(no_planned_work_hides_a_second_copy_or_writes_that_wait)
{
	struct role_facts facts = role_on("alpha", "up");
	facts.is_in_maintenance = true;
	expect(&facts, SEVERITY_PLANNED, "up on alpha, in maintenance");
	facts.writes_wait = true;
	expect(&facts, SEVERITY_PROBLEM, "up on alpha, but writes wait");
	facts.may_still_run = facts.is_stopped = true;
	facts.work = PLANNED_STOP;
	expect(&facts, SEVERITY_PROBLEM, "may still run without its lease");
}
END_TEST

START_TEST(an_unknown_owner_is_no_problem_in_the_first_heartbeats)
{
	struct role_facts facts = role_on("", "down");
	facts.has_quorum = false;
	expect(&facts, SEVERITY_PROBLEM, "owner unknown");
	facts.is_joining = true;
	expect(&facts, SEVERITY_NEUTRAL, "owner not known yet");
}
END_TEST

START_TEST(work_under_way_blocks_a_move_but_not_a_stop)
{
	struct role_facts facts = role_on("alpha", "up");
	char text[SUMMARY_TEXT_BYTES];
	summary_of_block(&facts, ROLE_COMMAND_MOVE, text);
	ck_assert_str_eq(text, "");
	facts.work = PLANNED_RESTART;
	summary_of_block(&facts, ROLE_COMMAND_MOVE, text);
	ck_assert_str_eq(text, "a restart is under way");
	summary_of_block(&facts, ROLE_COMMAND_STOP, text);
	ck_assert_str_eq(text, "");
}
END_TEST

START_TEST(a_role_that_is_down_comes_before_one_whose_copy_is_broken)
{
	ck_assert_uint_gt(summary_urgency(SEVERITY_PROBLEM, SEVERITY_GOOD),
	                  summary_urgency(SEVERITY_GOOD, SEVERITY_PROBLEM));
	ck_assert_uint_gt(summary_urgency(SEVERITY_GOOD, SEVERITY_RISK),
	                  summary_urgency(SEVERITY_PLANNED, SEVERITY_PLANNED));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_member_that_dies_is_never_called_one_way,
	    a_member_that_shuts_down_is_never_called_one_way,
	    a_member_that_restarts_is_one_way_only_if_it_stays_deaf,
	    a_member_that_stops_hearing_is_one_way,
	    a_drain_excuses_an_absence_but_no_fault,
	    a_stopped_role_that_is_held_to_record_a_command_is_not_down,
	    no_planned_work_hides_a_second_copy_or_writes_that_wait,
	    an_unknown_owner_is_no_problem_in_the_first_heartbeats,
	    work_under_way_blocks_a_move_but_not_a_stop,
	    a_role_that_is_down_comes_before_one_whose_copy_is_broken,
	};
	return suite_run(&(struct suite){.name = "summary"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the copy of a node that does not own the role is worth, and which verb it gets.
 */
#include "proto/replica/copy.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/replicated.h"
#include "tests/suite.h"

static bool is_unfit(const struct solo *s)
{
	return copy_is_unfit(&s->m, CLAIM_ROLE, s->now);
}

static void hear_state(struct solo *s, enum copy_state state, uint32_t data)
{
	struct copy_status status = replicated_status(s);
	status.state = state;
	status.data = data;
	replicated_hear(s, status);
}

static void hear_position(struct solo *s, uint64_t position, uint64_t durable)
{
	struct copy_status status = replicated_status(s);
	status.position = position;
	status.durable = durable;
	replicated_hear(s, status);
}

static const struct {
	const char *set;
	enum copy_state state;
	uint32_t data;
	bool is_fit;
	enum copy_verb verb;
} states[] = {
    {"AB", COPY_REPLICA, DATA_ID, true, VERB_STATUS},
    {"AB", COPY_DIVERGED, DATA_ID, true, VERB_STATUS},
    {"B", COPY_REPLICA, DATA_ID, false, VERB_STATUS},
    {"AB", COPY_REPLICA, DATA_ID + 1, false, VERB_STATUS},
    {"AB", COPY_STOPPED, DATA_ID, false, VERB_START},
    {"AB", COPY_STOPPED, DATA_ID + 1, false, VERB_STATUS},
    {"AB", COPY_STOPPED_PRIMARY, DATA_ID, true, VERB_STATUS},
    {"B", COPY_STOPPED_PRIMARY, DATA_ID, false, VERB_STATUS},
    {"AB", COPY_STOPPED_PRIMARY, DATA_ID + 1, false, VERB_STATUS},
    {"AB", COPY_STARTING, DATA_ID, false, VERB_STATUS},
    {"AB", COPY_EMPTY, 0, false, VERB_STATUS},
    {"AB", COPY_BROKEN, DATA_ID, false, VERB_STATUS},
    {"AB", COPY_PRIMARY, DATA_ID, false, VERB_DEMOTE},
    {"B", COPY_PRIMARY, 0, false, VERB_STATUS},
    {"AB", COPY_UNRESPONSIVE, DATA_ID, false, VERB_DEMOTE},
};

START_TEST(without_a_primary_the_status_decides)
{
	struct solo *s = replicated_new(states[_i].set);
	hear_state(s, states[_i].state, states[_i].data);
	ck_assert_int_eq(!is_unfit(s), states[_i].is_fit);
	ck_assert_int_eq(replicated_order(s).verb, states[_i].verb);
	free(s);
}
END_TEST

START_TEST(before_the_seed_only_the_status_is_asked_for)
{
	struct solo *s = replicated_new("");
	s->role->record = s->role->stored = (struct record){0};
	for (enum copy_state state = COPY_EMPTY; state <= COPY_STOPPED_PRIMARY; state++) {
		hear_state(s, state, DATA_ID);
		ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
		ck_assert(is_unfit(s));
	}
	free(s);
}
END_TEST

START_TEST(a_replica_follows_only_the_epoch_that_is_newest_and_on_its_disk)
{
	struct solo *s = replicated_new("AB");
	s->role->record.epoch++;
	replicated_hear_primary(s, CLAIM_EPOCH);
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	replicated_hear_primary(s, CLAIM_EPOCH + 1);
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	replicated_store(s, "A");
	ck_assert_int_eq(replicated_order(s).verb, VERB_FOLLOW);
	ck_assert_uint_eq(replicated_order(s).primary, B);
	struct copy_status status = replicated_status(s);
	status.verb = VERB_FOLLOW;
	status.epoch = CLAIM_EPOCH + 1;
	status.follows = B;
	replicated_hear(s, status);
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	free(s);
}
END_TEST

START_TEST(a_stopped_primary_starts_as_a_replica_when_the_role_runs_elsewhere)
{
	struct solo *s = replicated_new("AB");
	hear_state(s, COPY_STOPPED_PRIMARY, DATA_ID);
	replicated_hear_primary(s, CLAIM_EPOCH);
	ck_assert_int_eq(replicated_order(s).verb, VERB_START);
	free(s);
}
END_TEST

START_TEST(a_stopped_primary_from_a_backup_is_not_promoted)
{
	struct solo *s = replicated_new("AB");
	hear_position(s, POSITION + 1, POSITION + 1);
	struct copy_status status = replicated_status(s);
	status.state = COPY_STOPPED_PRIMARY;
	status.position = status.durable = POSITION;
	replicated_hear(s, status);
	ck_assert(is_unfit(s));
	free(s);
}
END_TEST

START_TEST(a_rebuild_needs_the_permit_for_its_own_ticket)
{
	struct solo *s = replicated_new("B");
	struct replica_report *said = &replicated_report(s, B)->copy.replicas[0];
	replicated_hear_primary(s, CLAIM_EPOCH);
	hear_state(s, COPY_DIVERGED, DATA_ID);
	const uint32_t ticket = s->role->replication.ticket;
	*said = (struct replica_report){.member = s->m.self_id, .permit = ticket + 1};
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	said->permit = ticket;
	ck_assert_int_eq(replicated_order(s).verb, VERB_REBUILD);
	hear_state(s, COPY_REPLICA, DATA_ID);
	hear_state(s, COPY_DIVERGED, DATA_ID);
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	free(s);
}
END_TEST

START_TEST(a_copy_below_the_floor_follows_nobody_until_it_is_out_of_the_set)
{
	struct solo *s = replicated_new("AB");
	s->role->replication.highest_durable = 0; /* the host was rebooted */
	replicated_hear_primary(s, CLAIM_EPOCH);
	hear_position(s, FLOOR - 1, 0);
	ck_assert_uint_eq(solo_logged(s, DECISION_ROLLED_BACK), 1);
	ck_assert(is_unfit(s));
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	s->role->record.in_sync.members[0] = MEMBER_ID + C;
	ck_assert_int_eq(replicated_order(s).verb, VERB_FOLLOW);
	free(s);
}
END_TEST

START_TEST(a_copy_below_what_it_had_on_disk_is_not_promoted)
{
	struct solo *s = replicated_new("AB");
	hear_position(s, POSITION, 800);
	hear_position(s, 800, 800);
	ck_assert(!is_unfit(s));
	hear_position(s, 799, 799);
	ck_assert(is_unfit(s));
	free(s);
}
END_TEST

START_TEST(what_it_had_on_disk_outlasts_the_process)
{
	struct solo *s = replicated_new("AB");
	hear_position(s, POSITION, 800);
	member_durable(&s->m, &s->disk);
	member_keep(&s->m, &s->kept);
	solo_boot(s, &s->disk, &s->kept);
	ck_assert_uint_eq(s->role->replication.highest_durable, 800);
	free(s);
}
END_TEST

START_TEST(a_set_from_before_a_force_makes_no_copy_current)
{
	struct solo *s = replicated_new("AB");
	s->m.membership.stored.id.force++;
	ck_assert(is_unfit(s));
	free(s);
}
END_TEST

static const struct {
	enum copy_state state;
	uint64_t position;
	enum condition_effect effect;
	uint64_t successor;
	bool disk_fails, holds_back;
} rivals[] = {
    {COPY_REPLICA, POSITION, ALLOWS, 0, false, false},
    {COPY_REPLICA, POSITION + 1, ALLOWS, 0, false, true},
    {COPY_STOPPED, POSITION + 1, BARS_UNTIL_SYNC, 0, false, true},
    {COPY_PRIMARY, POSITION, BARS_UNTIL_SYNC, 0, false, true},
    {COPY_UNKNOWN, 0, BARS_UNTIL_SYNC, 0, false, true},
    {COPY_BROKEN, POSITION + 1, BARS_UNTIL_SYNC, 0, false, false},
    {COPY_REPLICA, POSITION + 1, BARS, MEMBER_ID, false, false},
    {COPY_REPLICA, POSITION + 1, ALLOWS, 0, true, false},
    {COPY_REPLICA, POSITION + 1, BARS_PAUSED, 0, false, false},
    {COPY_REPLICA, POSITION + 1, BARS_PAUSED, MEMBER_ID, false, true},
};

START_TEST(an_asynchronous_copy_waits_for_one_that_is_ahead_and_can_take_over)
{
	struct solo *s = replicated_new("AB");
	struct role_report *report = replicated_report(s, B);
	report->copy.state = rivals[_i].state;
	report->copy.position = rivals[_i].position;
	report->effect = rivals[_i].effect;
	report->successor = rivals[_i].successor;
	s->m.peers[B].readiness.disk_fails = rivals[_i].disk_fails;
	ck_assert(!copy_may_be_behind(&s->m, CLAIM_ROLE, s->now));
	s->role->replication.status.is_async = true;
	ck_assert_int_eq(copy_may_be_behind(&s->m, CLAIM_ROLE, s->now), rivals[_i].holds_back);
	free(s);
}
END_TEST

START_TEST(a_status_from_before_the_news_of_a_demotion_makes_no_copy_unfit)
{
	struct solo *s = replicated_new("AB");
	struct copy_status *own = &s->role->replication.status;
	struct copy_report *other = &replicated_report(s, B)->copy;
	own->is_async = true;
	other->state = COPY_PRIMARY;
	other->position = own->position + 1;
	copy_update(solo_step(s), CLAIM_ROLE);
	own->asked_at = instant_plus(s->now, span_ms(1));
	s->now = instant_plus(s->now, span_ms(2));
	other->state = COPY_REPLICA;
	copy_update(solo_step(s), CLAIM_ROLE);
	ck_assert(!copy_is_unfit(&s->m, CLAIM_ROLE, s->now));
	own->asked_at = s->now = instant_plus(s->now, span_ms(1));
	copy_update(solo_step(s), CLAIM_ROLE);
	ck_assert(copy_is_unfit(&s->m, CLAIM_ROLE, s->now));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    before_the_seed_only_the_status_is_asked_for,
	    a_replica_follows_only_the_epoch_that_is_newest_and_on_its_disk,
	    a_stopped_primary_starts_as_a_replica_when_the_role_runs_elsewhere,
	    a_stopped_primary_from_a_backup_is_not_promoted,
	    a_rebuild_needs_the_permit_for_its_own_ticket,
	    a_copy_below_the_floor_follows_nobody_until_it_is_out_of_the_set,
	    a_copy_below_what_it_had_on_disk_is_not_promoted,
	    what_it_had_on_disk_outlasts_the_process,
	    a_set_from_before_a_force_makes_no_copy_current,
	    a_status_from_before_the_news_of_a_demotion_makes_no_copy_unfit,
	};
	const struct suite suite = {
	    .name = "copy",
	    .loops = {{without_a_primary_the_status_decides, sizeof states / sizeof *states},
	              {an_asynchronous_copy_waits_for_one_that_is_ahead_and_can_take_over,
	               sizeof rivals / sizeof *rivals}}};
	return suite_run(&suite, tests);
}

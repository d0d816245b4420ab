/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An operator's reload, restart or rebuild of one copy. C asks, and B is the primary.
 */
#include "proto/policy/copy_command.h"

#include <check.h>
#include <stdlib.h>

#include "proto/replica/copy.h"
#include "tests/proto/replicated.h"
#include "tests/suite.h"

static struct solo *replica_in(const char *set)
{
	struct solo *s = replicated_new(set);
	struct copy_status status = replicated_status(s);
	replicated_hear_primary(s, CLAIM_EPOCH);
	status.verb = VERB_FOLLOW;
	status.epoch = CLAIM_EPOCH;
	status.follows = B;
	replicated_hear(s, status);
	return s;
}

static enum verdict ask(struct solo *s, enum request_kind kind)
{
	const struct request request = {.id = kind,
	                                .kind = kind,
	                                .role = s->role->id,
	                                .target = s->m.self_id,
	                                .follows = incarnation_follows(s->m.incarnation)};
	const enum verdict verdict =
	    copy_command_begin(solo_step(s), &(struct asked){MEMBER_ID + C, &request});
	replicated_step(s);
	return verdict;
}

static void hear(struct solo *s, struct copy_status status)
{
	copy_command_hear(solo_step(s), CLAIM_ROLE, &status);
	replicated_hear(s, status);
	copy_command_update(&s->step, CLAIM_ROLE);
}

/* The driver carries out the present order, which must have this verb. */
static void obey(struct solo *s, enum copy_verb verb, enum copy_state result)
{
	struct copy_status status = replicated_status(s);
	ck_assert_int_eq(replicated_order(s).verb, verb);
	status.verb = verb;
	status.is_requested = replicated_order(s).is_requested;
	status.state = result;
	hear(s, status);
}

static void permit_rebuild(struct solo *s)
{
	replicated_report(s, B)->copy.replicas[0] =
	    (struct replica_report){.member = s->m.self_id, .permit = s->role->replication.ticket};
}

static enum verdict only_answer(const struct solo *s)
{
	ck_assert_uint_eq(s->m.owed_count, 1);
	return s->m.owed[0].answer.verdict;
}

START_TEST(a_replica_is_stopped_only_after_it_has_left_the_set)
{
	struct solo *s = replica_in("BA");
	ck_assert_int_eq(ask(s, REQUEST_RESTART_COPY), VERDICT_ACCEPTED);
	ck_assert(copy_is_withdrawing(&s->m, CLAIM_ROLE));
	obey(s, VERB_STATUS, COPY_REPLICA);
	s->role->record.in_sync.members[1] = 0;
	obey(s, VERB_STOP, COPY_STOPPED);
	obey(s, VERB_START, COPY_STARTING);
	ck_assert_uint_eq(s->m.owed_count, 0);
	obey(s, VERB_STATUS, COPY_REPLICA);
	ck_assert_int_eq(only_answer(s), VERDICT_ACCEPTED);
	free(s);
}
END_TEST

START_TEST(the_primary_drops_a_withdrawing_replica_and_does_not_add_it_again)
{
	struct solo *s = replicated_primary("AB");
	replicated_report(s, B)->copy.is_withdrawing = true;
	for (int i = 0; i < 4; i++) {
		replicated_hear(s, replicated_status(s));
		ck_assert_uint_eq(replicated_set(s), letters("A"));
		replicated_store(s, "ABC");
		ck_assert_uint_eq(replicated_order(s).wait_for, 0);
	}
	free(s);
}
END_TEST

START_TEST(a_third_copy_joins_the_set_before_a_replica_withdraws)
{
	struct solo *s = replicated_primary("AB");
	struct copy_status status = replicated_status(s);
	status.connected = letters("BC");
	replicated_hear(s, status);
	replicated_report(s, B)->copy.is_withdrawing = true;
	for (int i = 0; i < 6; i++) {
		replicated_store(s, "ABC");
		ck_assert_uint_ge(set_size(replicated_set(s)), 2);
		status.waits_for = replicated_order(s).wait_for;
		replicated_hear(s, status);
	}
	ck_assert_uint_eq(replicated_set(s), letters("AC"));
	free(s);
}
END_TEST

START_TEST(a_rebuild_waits_for_its_permit_and_is_not_repeated_with_its_request)
{
	struct solo *s = replica_in("B");
	ck_assert_int_eq(ask(s, REQUEST_REBUILD_COPY), VERDICT_ACCEPTED);
	obey(s, VERB_STATUS, COPY_REPLICA);
	permit_rebuild(s);
	obey(s, VERB_REBUILD, COPY_STOPPED);
	ck_assert_int_eq(only_answer(s), VERDICT_ACCEPTED);
	s->m.owed_count = 0;
	ask(s, REQUEST_REBUILD_COPY);
	ck_assert_int_eq(only_answer(s), VERDICT_ACCEPTED);
	ck_assert_uint_eq(s->role->replication.ticket, 0);
	ck_assert_int_eq(replicated_order(s).verb, VERB_START);
	free(s);
}
END_TEST

START_TEST(a_rewind_that_was_already_running_does_not_count_as_the_rebuild)
{
	struct solo *s = replica_in("B");
	struct copy_status status = replicated_status(s);
	ask(s, REQUEST_REBUILD_COPY);
	permit_rebuild(s);
	status.verb = VERB_REBUILD;
	hear(s, status);
	obey(s, VERB_REBUILD, COPY_EMPTY);
	ck_assert_int_eq(only_answer(s), VERDICT_FAILED);
	free(s);
}
END_TEST

START_TEST(a_command_does_not_keep_a_member_of_the_set_from_taking_over)
{
	struct solo *s = replica_in("AB");
	ask(s, REQUEST_REBUILD_COPY);
	obey(s, VERB_STATUS, COPY_STOPPED);
	replicated_report(s, B)->phase = PHASE_DOWN;
	copy_command_update(solo_step(s), CLAIM_ROLE);
	ck_assert_int_eq(only_answer(s), VERDICT_SUPERSEDED);
	obey(s, VERB_START, COPY_REPLICA);
	ck_assert(copy_is_promotable(&s->m, CLAIM_ROLE));
	free(s);
}
END_TEST

START_TEST(a_rebuild_replaces_a_restart_that_does_not_end)
{
	struct solo *s = replica_in("B");
	ask(s, REQUEST_RESTART_COPY);
	obey(s, VERB_STOP, COPY_STOPPED);
	obey(s, VERB_START, COPY_STARTING);
	ck_assert_int_eq(ask(s, REQUEST_RELOAD_COPY), VERDICT_BUSY);
	ck_assert_int_eq(ask(s, REQUEST_REBUILD_COPY), VERDICT_ACCEPTED);
	ck_assert_int_eq(only_answer(s), VERDICT_SUPERSEDED);
	free(s);
}
END_TEST

START_TEST(a_command_that_cannot_be_completed_is_refused)
{
	struct solo *s = replicated_new("AB");
	ck_assert_int_eq(ask(s, REQUEST_RELOAD_COPY), VERDICT_UNSUPPORTED);
	ck_assert_int_eq(ask(s, REQUEST_REBUILD_COPY), VERDICT_NO_OWNER);
	replicated_hear_primary(s, CLAIM_EPOCH);
	replicated_report(s, B)->maintenance_s = 60;
	ck_assert_int_eq(ask(s, REQUEST_RESTART_COPY), VERDICT_MAINTENANCE);
	free(s);
	s = replicated_primary("AB");
	ck_assert_int_eq(ask(s, REQUEST_REBUILD_COPY), VERDICT_PRIMARY);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_replica_is_stopped_only_after_it_has_left_the_set,
	    the_primary_drops_a_withdrawing_replica_and_does_not_add_it_again,
	    a_third_copy_joins_the_set_before_a_replica_withdraws,
	    a_rebuild_waits_for_its_permit_and_is_not_repeated_with_its_request,
	    a_rewind_that_was_already_running_does_not_count_as_the_rebuild,
	    a_command_does_not_keep_a_member_of_the_set_from_taking_over,
	    a_rebuild_replaces_a_restart_that_does_not_end,
	    a_command_that_cannot_be_completed_is_refused,
	};
	return suite_run(&(struct suite){.name = "copy_command"}, tests);
}

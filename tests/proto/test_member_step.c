/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How a member begins, and what single events do to it. test_member.c has whole clusters.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/policy/fitness.h"
#include "proto/policy/retry.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

static void happen(struct solo *s, struct event event)
{
	event.now = s->now;
	member_step(&s->m, &event, &s->out);
	ck_assert_pstr_eq(s->out.broken, NULL);
}

/* Its first heartbeat has just been due. */
static struct solo *running(void)
{
	struct solo *s = solo_new();
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	return s;
}

/* Something of the role was found at epoch 1, and is being stopped. */
static struct solo *releasing(uint8_t r)
{
	struct solo *s = solo_new();
	member_find_remains(&s->m, r, 1, s->now);
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	return s;
}

static unsigned count_of(const struct solo *s, enum effect_kind kind)
{
	unsigned count = 0;
	for (unsigned i = 0; i < s->out.count; i++)
		count += s->out.items[i].kind == kind;
	return count;
}

/* Or a member would act differently on a host that has only just booted. */
START_TEST(no_moment_of_a_new_member_depends_on_where_its_clock_began)
{
	struct solo *s = solo_new();
	const struct role *role = &s->m.roles[LAST_ROLE];
	const struct peer *peer = &s->m.peers[E];
	const struct instant *const moments[] = {
	    &s->m.joined_at,
	    &s->m.hurries_full_at,
	    &s->m.votes_lacked_at,
	    &s->m.paths_changed_at,
	    &role->claim.policy.seek_after,
	    &role->claim.policy.open_since,
	    &role->claim.policy.reserved_since,
	    &role->retry_at,
	    &role->lease_retry_at,
	    &role->failed_at,
	    &role->returned_at,
	    &role->added_until,
	    &role->up_since,
	    &role->better_since,
	    &role->successor_until,
	    &role->fence_since,
	    &role->fence_retry_at,
	    &role->replication.primary_at,
	    &peer->fresh_until,
	    &peer->first_heard_at,
	    &peer->lag.missed_at,
	    &peer->fencing.not_before,
	    &peer->credit_full_at,
	    &peer->disbelieved_until,
	    &peer->records_full_at,
	    &peer->lone_word_at,
	    &peer->crowds_until,
	    &peer->remembers_since,
	    &peer->log_full_at,
	    &peer->left_out_until,
	};
	enum { MOMENTS = sizeof moments / sizeof *moments };
	struct instant shifted[MOMENTS];
	for (unsigned i = 0; i < MOMENTS; i++)
		shifted[i] = instant_shift(*moments[i], span_ms(1234).ns);
	solo_wait(s, 1234);
	solo_boot(s, &s->disk, NULL);
	for (unsigned i = 0; i < MOMENTS; i++)
		ck_assert_msg(moments[i]->ns == shifted[i].ns, "moment %u", i);
	free(s);
}
END_TEST

START_TEST(a_new_member_has_nobody_to_fence)
{
	struct solo *s = solo_new();
	ck_assert_uint_eq(s->m.roles[LAST_ROLE].fence_target, NO_MEMBER);
	ck_assert_uint_eq(s->m.roles[LAST_ROLE].fence_failed_on, NO_MEMBER);
	free(s);
}
END_TEST

START_TEST(the_numbers_of_each_process_start_elsewhere)
{
	struct solo *s = solo_new();
	struct solo *other = solo_new();
	memset(&other->m, 0, sizeof other->m);
	member_init(&other->m, &other->setup, NULL, NULL, UINT64_C(0x123456789abcdef), other->now);
	ck_assert_uint_ne(other->m.seq, s->m.seq);
	ck_assert_uint_ne(other->m.request_counter, s->m.request_counter);
	ck_assert_uint_ne(other->m.passive.requests, s->m.passive.requests);
	free(other);
	free(s);
}
END_TEST

START_TEST(a_witness_remembers_fewer_pages_than_a_node)
{
	struct solo *s = solo_new();
	ck_assert_uint_eq(sent_room(&s->m.sent), SENT_MAX);
	s->setup.self = E;
	s->setup.members[E].is_node = false;
	solo_boot(s, NULL, NULL);
	ck_assert_uint_eq(sent_room(&s->m.sent), SENT_SHORT);
	free(s);
}
END_TEST

START_TEST(a_role_that_a_reload_adds_is_left_to_its_preferred_node_at_first)
{
	struct solo *s = solo_new();
	member_keep(&s->m, &s->kept);
	s->setup.roles[s->setup.role_count++] =
	    (struct setup_role){.id = ROLE_ID + SOLO_ROLES, .node_count = 2, .nodes = {B, A}};
	solo_boot(s, &s->disk, &s->kept);
	ck_assert(instant_before(s->now, s->m.roles[SOLO_ROLES].added_until));
	free(s);
}
END_TEST

START_TEST(a_late_report_of_an_older_write_takes_nothing_back)
{
	struct solo *s = running();
	const uint64_t newest = step_persist(solo_step(s));
	happen(s, (struct event){.kind = EVENT_PERSISTED, .as.write_seq = newest});
	happen(s, (struct event){.kind = EVENT_PERSISTED, .as.write_seq = newest - 1});
	ck_assert_uint_eq(s->m.persisted, newest);
	free(s);
}
END_TEST

START_TEST(a_later_write_is_not_asked_for_again_while_the_first_takes_long)
{
	struct solo *s = solo_new();
	solo_boot(s, &s->disk, NULL);
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	ck_assert(s->out.persist);
	voter_raise_seen(&s->m.roles[0].voter, EPOCH_BLOCK);
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	ck_assert(s->out.persist);
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	ck_assert(!s->out.persist);
	free(s);
}
END_TEST

START_TEST(the_hints_of_the_last_step_are_not_repeated)
{
	struct solo *s = running();
	s->out.hints =
	    (struct hints){.sought = 1, .silent = 1, .was_paused = true, .has_peer_returned = true};
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	ck_assert(s->out.hints.sought == 0 && s->out.hints.silent == 0);
	ck_assert(!s->out.hints.was_paused && !s->out.hints.has_peer_returned);
	free(s);
}
END_TEST

/* A pause can begin between two events, and then the timer is not the first to notice. */
START_TEST(the_first_step_after_a_pause_is_late_whatever_its_event)
{
	struct solo *s = running();
	s->now = instant_plus(member_deadline(&s->m), span_ms(300));
	happen(s, (struct event){.kind = EVENT_WATCHDOG});
	ck_assert_int_eq(s->out.hints.late.ns, span_ms(300).ns);
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	ck_assert_int_le(s->out.hints.late.ns, 0);
	free(s);
}
END_TEST

START_TEST(leaving_is_announced_at_once_and_answered_once)
{
	struct solo *s = releasing(0);
	solo_wait(s, HEARTBEAT_MS / 4);
	happen(s, (struct event){.kind = EVENT_LEAVE});
	ck_assert(s->out.send);
	ck_assert_uint_eq(count_of(s, EFFECT_LEFT), 0);
	happen(s, (struct event){.kind = EVENT_RELEASED, .as.resources.epoch = 1});
	ck_assert_uint_eq(count_of(s, EFFECT_LEFT), 1);
	happen(s, (struct event){.kind = EVENT_LEAVE});
	ck_assert_uint_eq(count_of(s, EFFECT_LEFT), 0);
	free(s);
}
END_TEST

START_TEST(a_daemon_that_gives_up_says_what_may_still_run)
{
	struct solo *s = releasing((uint8_t)_i);
	ck_assert(!s->m.roles[_i].claim.may_run);
	happen(s, (struct event){.kind = EVENT_GIVE_UP});
	ck_assert(s->m.roles[_i].claim.may_run);
	free(s);
}
END_TEST

START_TEST(a_release_that_nobody_asked_for_delays_no_election)
{
	struct solo *s = running();
	happen(s, (struct event){.kind = EVENT_RELEASED, .as.resources.epoch = 1});
	ck_assert(instant_reached(s->now, s->m.roles[0].claim.policy.seek_after));
	free(s);
}
END_TEST

/* A forced shutdown stops all roles at once, also one that waits for its followers. */
START_TEST(a_role_that_is_down_before_its_turn_is_not_released_again)
{
	struct solo *s = solo_new();
	member_find_remains(&s->m, 0, 1, s->now);
	ck_assert(s->m.roles[0].claim.release_due);
	happen(s, (struct event){.kind = EVENT_RELEASED, .as.resources.epoch = 1});
	ck_assert_int_eq(s->m.roles[0].claim.state, CLAIM_NONE);
	ck_assert_uint_eq(count_of(s, EFFECT_RELEASE), 0);
	free(s);
}
END_TEST

START_TEST(what_the_host_reports_is_kept_with_its_reason)
{
	struct solo *s = running();
	happen(s, (struct event){.kind = EVENT_FITNESS, .as.fitness.effect = BARS_AS_FOLLOWER});
	ck_assert_int_eq(fitness_effect(&s->m, 0, s->now), BARS_AS_FOLLOWER);
	happen(s, (struct event){.kind = EVENT_FITNESS, .as.fitness.effect = YIELDS});
	ck_assert_int_eq(fitness_effect(&s->m, 0, s->now), YIELDS);
	happen(s, (struct event){.kind = EVENT_STRAY, .as.is_stray = true});
	ck_assert(s->m.stray);
	free(s);
}
END_TEST

START_TEST(the_wait_of_a_role_that_follows_doubles_only_after_five_minutes)
{
	const struct setup_role plain = {0}, following = {.follows = true};
	ck_assert_int_eq(retry_after(&plain, 2).ns, span_ms(10000).ns);
	ck_assert_int_eq(retry_after(&following, 1).ns, span_ms(5000).ns);
	ck_assert_int_eq(retry_after(&following, 60).ns, span_ms(5000).ns);
	ck_assert_int_eq(retry_after(&following, 61).ns, span_ms(10000).ns);
	ck_assert_int_eq(retry_after(&following, 100).ns, span_ms(RETRY_LIMIT_S * 1000).ns);
}
END_TEST

START_TEST(only_the_arrival_of_a_followed_system_ends_the_wait_after_a_failure)
{
	for (int follows = 0; follows < 2; follows++) {
		struct solo *s = running();
		s->setup.roles[0].follows = follows;
		s->m.roles[0].failures = 70;
		s->m.roles[0].retry_at = instant_plus(s->now, span_ms(300000));
		happen(s, (struct event){.kind = EVENT_FITNESS, .as.fitness.effect = ALLOWS});
		happen(s, (struct event){.kind = EVENT_FITNESS,
		                         .as.fitness.effect = follows ? BARS_AS_FOLLOWER : BARS});
		ck_assert_uint_eq(s->m.roles[0].failures, 70);
		happen(s, (struct event){.kind = EVENT_FITNESS, .as.fitness.effect = ALLOWS});
		ck_assert_int_eq(fitness_effect(&s->m, 0, s->now),
		                 follows ? ALLOWS : BARS_UNTIL_RETRY);
		ck_assert_uint_eq(s->m.roles[0].failures, follows ? 0 : 70);
		free(s);
	}
}
END_TEST

START_TEST(the_status_of_a_copy_reaches_its_role)
{
	struct solo *s = running();
	const struct copy_status status = {.state = COPY_REPLICA, .data = 9, .follows = NO_MEMBER};
	s->setup.roles[LAST_ROLE].copies = 2;
	happen(s, (struct event){.kind = EVENT_COPY,
	                         .as.copy = {.role = LAST_ROLE, .status = &status}});
	ck_assert_int_eq(s->m.roles[LAST_ROLE].replication.status.state, COPY_REPLICA);
	free(s);
}
END_TEST

START_TEST(a_waiting_seeker_gets_the_vote_in_a_role_that_the_file_lacks)
{
	struct solo *s = running();
	const uint8_t r = s->m.role_count++;
	const struct role_report claim = {
	    .is_candidate = true, .claim = CLAIM_SEEKING, .claim_epoch = 1};
	s->m.roles[r].id = ROLE_ID + SOLO_ROLES;
	solo_hear(s, "B");
	struct peer_role_report *heard = solo_hear_role(s, B, r, claim);
	heard->stamp = s->m.peers[B].heard;
	heard->promise = timing_promise(s->setup.timing);
	happen(s, (struct event){.kind = EVENT_DEADLINE});
	ck_assert_uint_eq(s->m.roles[r].voter.holder, MEMBER_ID + B);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    no_moment_of_a_new_member_depends_on_where_its_clock_began,
	    a_new_member_has_nobody_to_fence,
	    the_numbers_of_each_process_start_elsewhere,
	    a_witness_remembers_fewer_pages_than_a_node,
	    a_role_that_a_reload_adds_is_left_to_its_preferred_node_at_first,
	    a_late_report_of_an_older_write_takes_nothing_back,
	    a_later_write_is_not_asked_for_again_while_the_first_takes_long,
	    the_hints_of_the_last_step_are_not_repeated,
	    the_first_step_after_a_pause_is_late_whatever_its_event,
	    leaving_is_announced_at_once_and_answered_once,
	    a_release_that_nobody_asked_for_delays_no_election,
	    a_role_that_is_down_before_its_turn_is_not_released_again,
	    what_the_host_reports_is_kept_with_its_reason,
	    the_wait_of_a_role_that_follows_doubles_only_after_five_minutes,
	    only_the_arrival_of_a_followed_system_ends_the_wait_after_a_failure,
	    the_status_of_a_copy_reaches_its_role,
	    a_waiting_seeker_gets_the_vote_in_a_role_that_the_file_lacks,
	};
	const struct suite suite = {
	    .name = "member_step",
	    .loops = {{a_daemon_that_gives_up_says_what_may_still_run, SOLO_ROLES}},
	};
	return suite_run(&suite, tests);
}

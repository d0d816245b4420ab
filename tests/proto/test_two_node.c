/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When one of two nodes may fence the other and continue alone, and what it shows meanwhile.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/member.h"
#include "proto/voters/membership.h"
#include "proto/voters/two_node.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { SELF = 1, PARTNER = 2, THIRD = 3 };

struct node {
	struct setup setup;
	struct durable durable;
	struct kept kept;
	struct member member;
	struct effects out;
};

static void fill(struct node *n, bool is_current, struct change accepted)
{
	struct setup *setup = &n->setup;
	setup->timing = (struct timing){span_ms(200), span_ms(2000), span_ms(500)};
	setup->is_pair = true;
	setup->member_count = 2;
	for (uint8_t i = 0; i < 2; i++)
		setup->members[i] = (struct setup_member){
		    .id = i + 1u, .is_node = true, .votes = true, .fence_limit = span_ms(1000)};
	setup->role_count = 1;
	setup->roles[0] = (struct setup_role){.id = 1, .node_count = 2, .nodes = {0, 1}};
	n->durable = (struct durable){.incarnation = 1, .voters = setup_voters(setup)};
	if (accepted.kind != CHANGE_NONE)
		n->durable.succession =
		    (struct succession){.promised = 16, .accepted = 16, .change = accepted};
	n->kept.is_current = is_current;
	n->kept.granted = setup->timing;
	n->kept.peers[n->kept.peer_count++] =
	    (struct kept_peer){.member = PARTNER, .heard = {1, 1}};
}

enum memory { NOT_CURRENT, CURRENT, CURRENT_BUT_LEAVING, CURRENT_WITH_SLOW_PARTNER };

static bool fences(enum memory memory, struct change accepted)
{
	struct node *n = calloc(1, sizeof *n);
	struct event event = {.kind = EVENT_PERSISTED};
	bool is_asked = false;
	fill(n, memory != NOT_CURRENT, accepted);
	if (memory == CURRENT_WITH_SLOW_PARTNER)
		n->durable.longest_promise = span_ms(90 * 1000);
	member_init(&n->member, &n->setup, &n->durable, &n->kept, 1, event.now);
	if (memory == CURRENT_BUT_LEAVING) { /* and then it is killed */
		member_step(&n->member, &(struct event){.kind = EVENT_LEAVE}, &n->out);
		member_keep(&n->member, &n->kept);
		memset(&n->member, 0, sizeof n->member);
		member_init(&n->member, &n->setup, &n->durable, &n->kept, 2, event.now);
	}
	while (event.now.ns < span_ms(60 * 1000).ns) {
		event.as.write_seq = n->member.write_seq;
		member_step(&n->member, &event, &n->out);
		ck_assert_ptr_null(n->out.broken);
		for (uint16_t i = 0; i < n->out.count; i++)
			is_asked |= n->out.items[i].kind == EFFECT_FENCE;
		event.now = member_deadline(&n->member);
	}
	free(n);
	return is_asked;
}

START_TEST(a_new_worker_fences_only_if_the_one_before_could)
{
	ck_assert(fences(CURRENT, (struct change){0}));
	ck_assert(!fences(NOT_CURRENT, (struct change){0}));
	ck_assert(!fences(CURRENT_BUT_LEAVING, (struct change){0}));
}
END_TEST

START_TEST(a_node_that_has_accepted_other_voters_does_not_fence)
{
	ck_assert(fences(CURRENT, (struct change){CHANGE_REMOVE, PARTNER, 0}));
	ck_assert(!fences(CURRENT, (struct change){CHANGE_REMOVE, SELF, 0}));
	ck_assert(!fences(CURRENT, (struct change){CHANGE_ADD, THIRD, 0}));
}
END_TEST

START_TEST(a_new_worker_waits_for_the_longest_promise_that_it_has_stored)
{
	ck_assert(!fences(CURRENT_WITH_SLOW_PARTNER, (struct change){0}));
}
END_TEST

/* It is current, and has just heard its partner. */
static struct solo *pair_as(uint8_t self)
{
	struct solo *s = solo_new();
	s->setup.self = self;
	s->setup.member_count = 2;
	s->setup.is_pair = true;
	for (unsigned r = 0; r < SOLO_ROLES; r++)
		s->setup.roles[r].node_count = 2;
	solo_boot(s, &s->disk, NULL);
	solo_hear(s, self == A ? "B" : "A");
	s->m.pair.is_current = true;
	return s;
}

static struct solo *pair_new(void)
{
	return pair_as(A);
}

/* Twice, with a disk that works in between. */
static enum pair_state update(struct solo *s)
{
	two_node_update(solo_step(s), true);
	s->m.persisted = s->m.write_seq;
	two_node_update(&s->step, true);
	return two_node_state_of(&s->m, s->now);
}

static struct solo *pair_about_to_fence(void)
{
	struct solo *s = pair_new();
	ck_assert_int_eq(update(s), PAIR_READY);
	solo_wait(s, LEASE_MS + HEARTBEAT_MS);
	ck_assert(update(s) == PAIR_FENCING && s->m.pair.is_due);
	return s;
}

static void store_alone(struct solo *s)
{
	membership_continue_alone(solo_step(s), (struct generation_id){1, 5, 0},
	                          &(struct forcing){.maker = SELF, .others_are_off = true});
}

START_TEST(a_node_becomes_current_when_it_is_settled_and_its_partner_vouches)
{
	enum { NONE, UNSETTLED, NOT_FRESH, NOT_VOUCHED, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = pair_new();
		s->disk.succession =
		    (struct succession){.id.number = 1, .is_unsettled = flaw == UNSETTLED};
		solo_boot(s, &s->disk, NULL);
		solo_hear(s, "B");
		s->m.peers[B].vouches = flaw != NOT_VOUCHED;
		solo_wait(s, flaw == NOT_FRESH ? LEASE_MS : 0);
		ck_assert_msg((update(s) == PAIR_READY) == (flaw == NONE), "flaw %d", flaw);
		free(s);
	}
	END_TEST
}

START_TEST(the_only_voter_is_current_without_an_answer)
{
	struct solo *s = pair_new();
	solo_boot(s, &s->disk, NULL);
	solo_set_voters(s, "A");
	ck_assert(update(s) == PAIR_ALONE && s->m.pair.is_current);
	free(s);
}
END_TEST

START_TEST(while_a_lease_rests_on_one_of_two_votes_only_the_partner_may_be_removed)
{
	struct solo *s = pair_new();
	const struct change add = {CHANGE_ADD, THIRD, 0};
	s->m.pair.own_until = solo_after(s, 1);
	ck_assert(two_node_allows(solo_step(s), (struct change){CHANGE_REMOVE, PARTNER, 0}));
	ck_assert(!two_node_allows(solo_step(s), (struct change){CHANGE_REMOVE, SELF, 0}));
	ck_assert(!two_node_allows(solo_step(s), add));
	solo_set_voters(s, "A");
	ck_assert(two_node_allows(solo_step(s), add));
	free(s);
}
END_TEST

START_TEST(only_a_node_that_is_not_current_warns_of_a_partner_without_its_state)
{
	for (int is_current = 0; is_current <= 1; is_current++) {
		struct solo *s = pair_new();
		s->m.pair.is_current = is_current;
		s->m.peers[B].relearning = true;
		s->m.peers[B].state_id = 7;
		update(s);
		ck_assert_uint_eq(solo_logged(s, DECISION_PARTNER_FORGOT), !is_current);
		free(s);
	}
	END_TEST
}

START_TEST(a_new_process_of_the_partner_is_spared_for_the_longer_lease_of_the_two)
{
	const struct {
		int its_ms, spared_ms;
	} rows[] = {{LEASE_MS / 2, LEASE_MS}, {2 * LEASE_MS, 2 * LEASE_MS}};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = pair_new();
		s->m.peers[B].timing.lease = span_ms(rows[i].its_ms);
		s->m.peers[B].fresh_until = INSTANT_PAST;
		update(s);
		solo_wait(s, rows[i].spared_ms - 1);
		ck_assert_int_eq(update(s), PAIR_READY);
		solo_wait(s, 1);
		ck_assert_int_eq(update(s), PAIR_FENCING);
		free(s);
	}
	END_TEST
}

/* With turns of 10 s, those of A begin 0.2 s and 20.2 s after the last contact. */
START_TEST(an_agent_starts_only_early_in_a_turn_and_a_new_worker_keeps_the_turns)
{
	const struct {
		int after_ms;
		bool is_due;
	} rows[] = {{10200, false}, {20199, false}, {20200, true}, {21400, true}, {21401, false}};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = pair_new();
		s->setup.fence_delay = span_ms(10000);
		update(s);
		replay_window_add(&s->m.heard[B], s->m.peers[B].heard);
		member_keep(&s->m, &s->kept);
		solo_boot(s, &s->disk, &s->kept);
		update(s);
		solo_wait(s, LEASE_MS + rows[i].after_ms);
		ck_assert_int_eq(update(s), PAIR_FENCING);
		ck_assert_msg(s->m.pair.is_due == rows[i].is_due, "row %u", i);
		free(s);
	}
	END_TEST
}

/* The first turn of A begins after 0.2 s, that of B after 10.2 s. */
START_TEST(a_node_whose_partner_has_the_only_current_copy_leaves_it_the_first_turn)
{
	const struct row {
		uint8_t self, role;
		const char *set;
		int after_ms;
		bool is_stopped, is_due;
	} rows[] = {
	    {A, 0, "AB", 200, .is_due = true},
	    {A, 0, "B", 200, .is_stopped = true, .is_due = true},
	    {A, 0, "", 200, .is_due = true},
	    {A, 0, "B", 200, .is_due = false},
	    {A, 1, "B", 200, .is_due = false},
	    {A, LAST_ROLE, "B", 200, .is_due = false},
	    {A, 0, "B", 20200, .is_due = true},
	    {B, 0, "A", 10200, .is_due = true},
	    {B, 0, "A", 20200, .is_due = false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = pair_as(row->self);
		struct role *role = &s->m.roles[row->role];
		s->setup.fence_delay = span_ms(10000);
		s->setup.roles[row->role].copies = 2;
		role->record.wanted = row->is_stopped ? WANTED_STOPPED : WANTED_STARTED;
		role->record.in_sync.data = 1;
		for (unsigned n = 0; row->set[n] != '\0'; n++)
			role->record.in_sync.members[n] = s->setup.members[row->set[n] - 'A'].id;
		role->replication.status = (struct copy_status){.state = COPY_REPLICA, .data = 1};
		update(s);
		solo_wait(s, LEASE_MS + row->after_ms);
		ck_assert_int_eq(update(s), PAIR_FENCING);
		ck_assert_msg(s->m.pair.is_due == row->is_due, "row %u", i);
		free(s);
	}
}
END_TEST

/* Returns the turn in which the node first fences, while `owner` has the role. */
static int first_turn(uint8_t self, uint8_t owner, enum side side)
{
	for (int turn = 0; turn < 6; turn++) {
		struct solo *s = pair_as(self);
		s->setup.fence_delay = span_ms(10000);
		s->m.pair.side = side;
		s->m.roles[0].host_effect = ALLOWS;
		s->m.roles[0].claim.state = owner == self ? CLAIM_HOLDING : CLAIM_NONE;
		s->m.peers[!self].roles[0].known = true;
		s->m.peers[!self].roles[0].report.claim =
		    owner == !self ? CLAIM_HOLDING : CLAIM_NONE;
		update(s);
		solo_wait(s, LEASE_MS + 200 + 10000 * turn);
		update(s);
		const bool is_due = s->m.pair.is_due;
		free(s);
		if (is_due)
			return turn;
	}
	ck_abort_msg("the node never fences");
}

START_TEST(the_healthier_node_fences_first_and_never_in_the_turn_of_the_other)
{
	for (uint8_t owner = A; owner <= B; owner++) {
		const uint8_t idle = !owner;
		for (enum side side = 0; side <= SIDE_DOUBTED; side++) {
			ck_assert_int_eq(first_turn(owner, owner, side) % 2, owner);
			ck_assert_int_eq(first_turn(idle, owner, side) % 2, idle);
			ck_assert_int_lt(first_turn(owner, owner, side),
			                 first_turn(idle, owner, SIDE_DOUBTED));
		}
		ck_assert_int_lt(first_turn(owner, owner, SIDE_WORKS),
		                 first_turn(idle, owner, SIDE_WORKS));
		ck_assert_int_lt(first_turn(owner, owner, SIDE_UNKNOWN),
		                 first_turn(idle, owner, SIDE_UNKNOWN));
		ck_assert_int_eq(first_turn(idle, owner, SIDE_WORKS_ALONE), idle);
		ck_assert_int_lt(idle, first_turn(owner, owner, SIDE_DOUBTED));
	}
	ck_assert_int_eq(first_turn(A, NO_MEMBER, SIDE_UNKNOWN), 0);
}
END_TEST

START_TEST(a_partner_that_was_never_heard_is_not_fenced)
{
	struct solo *s = pair_new();
	s->kept = (struct kept){.is_current = true, .granted = s->setup.timing};
	solo_boot(s, &s->disk, &s->kept);
	solo_wait(s, 10 * LEASE_MS);
	update(s);
	ck_assert(!s->m.pair.is_missing);
	free(s);
}
END_TEST

START_TEST(fencing_ends_when_the_node_stores_that_it_is_alone)
{
	struct solo *s = pair_about_to_fence();
	store_alone(s);
	update(s);
	ck_assert(!s->m.pair.is_missing && !s->m.pair.is_due);
	free(s);
}
END_TEST

START_TEST(a_node_without_a_use_lets_its_agent_finish_but_starts_no_other)
{
	struct solo *s = pair_about_to_fence();
	s->m.peers[B].fencing.asked = true;
	two_node_update(solo_step(s), false);
	ck_assert(s->m.pair.is_missing);
	s->m.peers[B].fencing.asked = false;
	two_node_update(solo_step(s), false);
	ck_assert(!s->m.pair.is_missing);
	free(s);
}
END_TEST

START_TEST(one_power_off_serves_for_one_generation)
{
	struct solo *s = pair_about_to_fence();
	s->m.pair.is_off = true;
	update(s);
	ck_assert_uint_eq(s->m.membership.next_voters.count, 1);
	update(s);
	ck_assert(!s->m.pair.is_off);
	free(s);
}
END_TEST

START_TEST(a_shutdown_counts_if_it_is_said_freshly_in_this_generation_or_the_one_before)
{
	struct solo *s = pair_new();
	struct peer *partner = &s->m.peers[B];
	partner->leaving = true;
	ck_assert(two_node_is_taking_over(&s->m));
	partner->voters++;
	ck_assert(!two_node_is_taking_over(&s->m));
	s->m.membership.previous = partner->voters;
	ck_assert(two_node_is_taking_over(&s->m));
	partner->fresh_until = INSTANT_PAST;
	ck_assert(!two_node_is_taking_over(&s->m));
	free(s);
}
END_TEST

START_TEST(going_on_alone_replaces_no_other_write_and_needs_a_higher_number)
{
	enum { NONE, STORING, LAST_NUMBER, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = pair_new();
		struct membership *membership = &s->m.membership;
		s->m.peers[B].leaving = true;
		if (flaw == STORING)
			membership_store(solo_step(s));
		if (flaw == LAST_NUMBER)
			membership->stored.id.number = membership->next.id.number = UINT32_MAX;
		update(s);
		ck_assert_uint_eq(membership->next_voters.count, flaw == NONE ? 1 : 2);
		free(s);
	}
	END_TEST
}

START_TEST(a_write_is_logged_as_stuck_after_a_lease)
{
	struct solo *s = pair_new();
	store_alone(s);
	for (int leases = 0; leases <= 2; leases++) {
		two_node_update(solo_step(s), true);
		ck_assert_uint_eq(solo_logged(s, DECISION_ALONE_NOT_STORED), leases == 1);
		solo_wait(s, LEASE_MS);
	}
	END_TEST
	free(s);
}

START_TEST(fencing_is_shown_as_failed_only_between_attempts)
{
	struct solo *s = pair_about_to_fence();
	s->m.peers[B].fencing.failures = 1;
	ck_assert_int_eq(update(s), PAIR_FENCE_FAILED);
	s->m.peers[B].fencing.asked = true;
	ck_assert_int_eq(update(s), PAIR_FENCING);
	free(s);
}
END_TEST

START_TEST(a_node_without_a_vote_is_shown_as_barred_when_it_stays_and_its_partner_is_lost)
{
	struct solo *s = pair_new();
	solo_set_voters(s, "B");
	ck_assert_int_eq(update(s), PAIR_FORMING);
	solo_wait(s, LEASE_MS);
	ck_assert_int_eq(update(s), PAIR_BARRED);
	s->m.leaving = true;
	ck_assert_int_eq(update(s), PAIR_FORMING);
	free(s);
}
END_TEST

START_TEST(a_larger_cluster_is_shown_as_no_pair)
{
	struct solo *s = solo_new();
	ck_assert_int_eq(update(s), PAIR_NONE);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_new_worker_waits_for_the_longest_promise_that_it_has_stored,
	    a_new_worker_fences_only_if_the_one_before_could,
	    a_node_that_has_accepted_other_voters_does_not_fence,
	    a_node_becomes_current_when_it_is_settled_and_its_partner_vouches,
	    the_only_voter_is_current_without_an_answer,
	    the_healthier_node_fences_first_and_never_in_the_turn_of_the_other,
	    while_a_lease_rests_on_one_of_two_votes_only_the_partner_may_be_removed,
	    only_a_node_that_is_not_current_warns_of_a_partner_without_its_state,
	    a_new_process_of_the_partner_is_spared_for_the_longer_lease_of_the_two,
	    an_agent_starts_only_early_in_a_turn_and_a_new_worker_keeps_the_turns,
	    a_node_whose_partner_has_the_only_current_copy_leaves_it_the_first_turn,
	    a_partner_that_was_never_heard_is_not_fenced,
	    fencing_ends_when_the_node_stores_that_it_is_alone,
	    a_node_without_a_use_lets_its_agent_finish_but_starts_no_other,
	    one_power_off_serves_for_one_generation,
	    a_shutdown_counts_if_it_is_said_freshly_in_this_generation_or_the_one_before,
	    going_on_alone_replaces_no_other_write_and_needs_a_higher_number,
	    a_write_is_logged_as_stuck_after_a_lease,
	    fencing_is_shown_as_failed_only_between_attempts,
	    a_node_without_a_vote_is_shown_as_barred_when_it_stays_and_its_partner_is_lost,
	    a_larger_cluster_is_shown_as_no_pair,
	};
	return suite_run(&(struct suite){.name = "two_node"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How an owner commits, shrinks and grows the in-sync set.
 */
#include "proto/replica/in_sync.h"

#include <check.h>
#include <stdlib.h>

#include "proto/policy/disk_health.h"
#include "proto/policy/election.h"
#include "proto/replica/copy.h"
#include "proto/state/peers.h"
#include "tests/proto/replicated.h"
#include "tests/suite.h"

static bool may_start(const struct solo *s)
{
	return in_sync_allows_start(&s->m, CLAIM_ROLE, s->now);
}

static void lose(struct solo *s, uint8_t peer)
{
	s->m.peers[peer].fresh_until = s->now;
	replicated_step(s);
}

static void disconnect_all(struct solo *s)
{
	struct copy_status status = replicated_status(s);
	status.connected = 0;
	replicated_hear(s, status);
}

/* The primary has written on, and B has confirmed so much. */
static void hear_of_b(struct solo *s, const char *waits_for, uint64_t position, uint64_t confirmed)
{
	struct copy_status status = replicated_status(s);
	status.waits_for = letters(waits_for);
	status.connected = letters("B");
	status.position = position;
	status.confirmed[B] = confirmed;
	replicated_hear(s, status);
}

static uint32_t permit_of_b(const struct solo *s)
{
	struct copy_report report = {0};
	in_sync_fill_report(&s->m, CLAIM_ROLE, s->now, &report);
	ck_assert_uint_eq(report.replicas[0].member, MEMBER_ID + B);
	return report.replicas[0].permit;
}

START_TEST(an_owner_promotes_only_when_a_majority_has_the_set_at_its_epoch)
{
	struct solo *s = replicated_owner("AB");
	ck_assert(!may_start(s));
	replicated_store(s, "C");
	ck_assert(may_start(s));
	s->role->phase = PHASE_STARTING;
	ck_assert(replicated_order(s).may_promote);
	ck_assert_uint_eq(replicated_order(s).wait_for, letters("B"));
	free(s);
}
END_TEST

START_TEST(an_owner_outside_the_set_never_promotes)
{
	struct solo *s = replicated_owner("BC");
	replicated_store(s, "ABC");
	ck_assert(!may_start(s));
	ck_assert_uint_eq(replicated_set(s), letters("BC"));
	free(s);
}
END_TEST

START_TEST(a_disk_counts_only_while_its_vote_is_with_this_claim)
{
	struct solo *s = replicated_owner("AB");
	replicated_report(s, B)->holder = MEMBER_ID + B;
	replicated_report(s, C)->granted = CLAIM_EPOCH + 1;
	replicated_store(s, "BC");
	ck_assert(!may_start(s));
	free(s);
}
END_TEST

START_TEST(a_member_is_awaited_until_the_set_without_it_is_committed)
{
	struct solo *s = replicated_primary("AB");
	lose(s, B);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	replicated_store(s, "A");
	ck_assert_int_eq(replicated_order(s).verb, VERB_STATUS);
	replicated_store(s, "C");
	ck_assert_uint_eq(solo_logged(s, DECISION_STALE), 1);
	ck_assert_int_eq(replicated_order(s).verb, VERB_WAIT_FOR);
	ck_assert_uint_eq(replicated_order(s).wait_for, 0);
	free(s);
}
END_TEST

START_TEST(an_owner_that_hears_nobody_drops_nobody)
{
	struct solo *s = replicated_primary("AB");
	solo_wait(s, 2 * HEARTBEAT_MS);
	s->claim->confirmed_at = instant_minus(s->now, span_ms(1));
	if (_i == 0)
		disconnect_all(s);
	else
		lose(s, B);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	s->claim->confirmed_at = s->now;
	replicated_step(s);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
}
END_TEST

START_TEST(a_new_worker_that_hears_nobody_drops_nobody)
{
	struct solo *s = replicated_primary("AB");
	s->m.started_at = s->now;
	s->m.peers[B].heard_at = INSTANT_PAST;
	solo_wait(s, LEASE_MS / 2);
	ck_assert(!peers_are_expected(&s->m, s->now));
	lose(s, B);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	s->claim->confirmed_at = s->now;
	replicated_step(s);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
}
END_TEST

START_TEST(a_member_that_is_still_heard_is_dropped_without_a_renewal)
{
	struct solo *s = replicated_primary("AB");
	solo_wait(s, 2 * HEARTBEAT_MS - 1);
	disconnect_all(s);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
}
END_TEST

START_TEST(below_min_copies_a_node_outside_the_set_is_awaited)
{
	struct solo *s = replicated_primary("A");
	struct copy_status status = replicated_status(s);
	s->setup.roles[CLAIM_ROLE].min_copies = 2;
	ck_assert_uint_eq(replicated_order(s).wait_for, letters("B"));
	status.connected = letters("C");
	status.confirmed[C] = 0;
	replicated_hear(s, status);
	ck_assert_uint_eq(replicated_order(s).wait_for, letters("C"));
	free(s);
}
END_TEST

START_TEST(a_member_that_lags_or_is_not_awaited_is_dropped)
{
	struct solo *s = replicated_primary("AB");
	hear_of_b(s, "B", 2000, POSITION);
	solo_wait(s, MAX_LAG_MS);
	solo_hear(s, "BC");
	hear_of_b(s, "B", 3000, 1999);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	solo_wait(s, 1);
	hear_of_b(s, "B", 3000, 1999);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
	s = replicated_primary("AB");
	hear_of_b(s, "", POSITION, POSITION);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
}
END_TEST

START_TEST(a_lag_that_the_primarys_disk_may_cause_waits_for_the_verdict_on_that_disk)
{
	struct solo *s = replicated_primary("AB");
	s->m.peers[B].disks.working = role_bit(CLAIM_ROLE);
	hear_of_b(s, "B", 2000, POSITION);
	solo_wait(s, MAX_LAG_MS + DISK_VERDICT_MS);
	solo_hear(s, "BC");
	hear_of_b(s, "B", 2000, POSITION);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	if (_i == 0)
		solo_wait(s, 1);
	else
		s->m.peers[A].disks.working = role_bit(CLAIM_ROLE);
	hear_of_b(s, "B", 2000, POSITION);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
}
END_TEST

START_TEST(a_replica_is_added_when_it_has_caught_up_since_it_is_awaited)
{
	struct solo *s = replicated_primary("A");
	hear_of_b(s, "", POSITION, POSITION);
	ck_assert_int_eq(replicated_order(s).verb, VERB_WAIT_FOR);
	ck_assert_uint_eq(replicated_order(s).wait_for, letters("B"));
	hear_of_b(s, "", 2000, 2000);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	hear_of_b(s, "B", 3000, 2999);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	hear_of_b(s, "B", 4000, 3000);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	free(s);
}
END_TEST

/* It was awaited for min_copies, and an order without it may be under way. */
START_TEST(what_was_seen_before_a_replica_was_chosen_does_not_count)
{
	struct solo *s = replicated_primary("A");
	replicated_report(s, B)->copy.state = COPY_STARTING;
	hear_of_b(s, "B", POSITION, POSITION);
	replicated_report(s, B)->copy.state = COPY_REPLICA;
	replicated_step(s);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	hear_of_b(s, "B", POSITION, POSITION);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	free(s);
}
END_TEST

START_TEST(a_replica_that_may_be_rebuilt_is_not_added)
{
	struct solo *s = replicated_primary("A");
	if (_i == 0)
		replicated_report(s, B)->copy.ticket = 9;
	else
		replicated_report(s, B)->record.epoch--;
	hear_of_b(s, "B", POSITION, POSITION);
	hear_of_b(s, "B", POSITION, POSITION);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
}
END_TEST

START_TEST(a_rebuild_is_permitted_only_while_every_set_that_may_count_leaves_it_out)
{
	struct solo *s = replicated_primary("A");
	hear_of_b(s, "B", POSITION, POSITION);
	hear_of_b(s, "B", POSITION, POSITION);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	replicated_report(s, B)->copy.state = COPY_DIVERGED;
	replicated_report(s, B)->copy.ticket = 9;
	replicated_step(s);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	ck_assert_uint_eq(permit_of_b(s), 0);
	replicated_store(s, "AC");
	ck_assert_uint_eq(permit_of_b(s), 9);
	free(s);
}
END_TEST

/* B reports that it has diverged, after the primary's last status was requested. */
static struct solo *primary_with_diverged_replica(void)
{
	struct solo *s = replicated_primary("AB");
	struct copy_status status = replicated_status(s);
	status.durable = POSITION;
	replicated_hear(s, status);
	solo_wait(s, 1);
	replicated_report(s, B)->copy.state = COPY_DIVERGED;
	replicated_step(s);
	return s;
}

START_TEST(a_restored_primary_keeps_a_replica_that_notices_the_restore_first)
{
	struct solo *s = primary_with_diverged_replica();
	struct copy_status status = replicated_status(s);
	status.position = status.durable = POSITION - 1;
	status.connected = 0;
	replicated_hear(s, status);
	ck_assert(copy_is_unfit(&s->m, CLAIM_ROLE, s->now));
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	free(s);
}
END_TEST

START_TEST(a_diverged_replica_is_dropped_after_a_status_that_was_requested_later)
{
	struct solo *s = primary_with_diverged_replica();
	const struct copy_status requested_earlier = replicated_status(s);
	in_sync_hear(solo_step(s), CLAIM_ROLE, &requested_earlier);
	replicated_step(s);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	solo_wait(s, 1);
	replicated_hear(s, replicated_status(s));
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
}
END_TEST

START_TEST(the_floor_is_what_every_member_has_on_disk)
{
	struct solo *s = replicated_primary("AB");
	struct copy_status status = replicated_status(s);
	status.durable = POSITION;
	replicated_report(s, B)->copy.durable = 700;
	replicated_hear(s, status);
	ck_assert_uint_eq(s->role->record.in_sync.floor, FLOOR);
	solo_wait(s, 5000);
	solo_hear(s, "BC");
	replicated_hear(s, status);
	ck_assert_uint_eq(s->role->record.in_sync.floor, 700);
	ck_assert(in_sync_is_committed(&s->m, CLAIM_ROLE, s->now));
	free(s);
}
END_TEST

START_TEST(an_owner_that_stops_drops_a_lost_member_but_not_its_successor)
{
	struct solo *s = replicated_primary("AB");
	s->role->record.in_sync.members[2] = MEMBER_ID + C;
	s->claim->state = CLAIM_RELEASING;
	s->role->phase = PHASE_STOPPING;
	struct copy_status status = replicated_status(s);
	status.waits_for = status.connected = letters("BC");
	replicated_hear(s, status);
	ck_assert_uint_eq(replicated_set(s), letters("ABC"));
	lose(s, B);
	replicated_store(s, "AC");
	ck_assert_int_eq(replicated_order(s).verb, VERB_WAIT_FOR);
	ck_assert_uint_eq(replicated_order(s).wait_for, letters("C"));
	status.state = COPY_REPLICA;
	replicated_hear(s, status);
	ck_assert(!replicated_order(s).may_promote);
	free(s);
}
END_TEST

START_TEST(an_owner_whose_disk_refuses_the_set_releases_the_role)
{
	struct solo *s = replicated_owner("AB");
	s->role->stored.epoch--;
	election_update(solo_step(s), CLAIM_ROLE);
	ck_assert_int_eq(s->claim->state, CLAIM_HOLDING);
	s->m.disk_fails = true;
	election_update(solo_step(s), CLAIM_ROLE);
	ck_assert_int_eq(s->claim->state, CLAIM_RELEASING);
	free(s);
}
END_TEST

START_TEST(a_move_does_not_wait_for_a_set_that_the_disk_refuses)
{
	struct solo *s = replicated_primary("AB");
	s->role->record.in_sync.version++;
	ck_assert_int_eq(in_sync_prepare_move(solo_step(s), CLAIM_ROLE, B, 1, 1), MOVE_WAIT);
	s->m.disk_fails = true;
	ck_assert_int_eq(in_sync_prepare_move(solo_step(s), CLAIM_ROLE, B, 1, 1), MOVE_GO);
	free(s);
}
END_TEST

START_TEST(after_a_force_only_an_owner_that_kept_its_lease_has_a_set)
{
	struct solo *s = replicated_primary("AB");
	s->m.membership.stored.id.force++;
	replicated_step(s);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	free(s);
	s = replicated_owner("AB");
	s->m.membership.stored.id.force++;
	replicated_store(s, "ABC");
	ck_assert(!may_start(s));
	free(s);
}
END_TEST

START_TEST(a_seed_names_the_copy_only_when_that_has_its_new_id)
{
	struct solo *s = replicated_owner("B");
	struct copy_status status = replicated_status(s);
	s->role->operation.active = true;
	in_sync_seed(solo_step(s), CLAIM_ROLE);
	replicated_step(s);
	const struct copy_order order = replicated_order(s);
	ck_assert_int_eq(order.verb, VERB_CREATE);
	ck_assert_uint_ne(order.data, DATA_ID);
	ck_assert_uint_eq(replicated_set(s), letters("B"));
	status.data = order.data;
	replicated_hear(s, status);
	ck_assert_uint_eq(replicated_set(s), letters("A"));
	ck_assert_uint_eq(s->role->record.in_sync.data, order.data);
	ck_assert_uint_eq(s->role->record.in_sync.floor, 0);
	free(s);
}
END_TEST

START_TEST(a_move_waits_for_its_target_to_be_in_the_set_and_for_a_checkpoint)
{
	struct solo *s = replicated_primary("A");
	s->setup.roles[CLAIM_ROLE].copies = 1;
	for (unsigned i = 0; i < 2; i++) {
		ck_assert_int_eq(in_sync_prepare_move(solo_step(s), CLAIM_ROLE, B, 1, 1),
		                 MOVE_WAIT);
		hear_of_b(s, "B", POSITION, POSITION);
	}
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	ck_assert_int_eq(in_sync_prepare_move(solo_step(s), CLAIM_ROLE, C, 1, 2), MOVE_BUSY);
	ck_assert_int_eq(in_sync_prepare_move(solo_step(s), CLAIM_ROLE, B, 1, 1), MOVE_WAIT);
	replicated_store(s, "AB");
	ck_assert_int_eq(replicated_order(s).verb, VERB_CHECKPOINT);
	struct copy_status status = replicated_status(s);
	status.verb = VERB_CHECKPOINT;
	ck_assert_int_eq(in_sync_prepare_move(solo_step(s), CLAIM_ROLE, B, 1, 1), MOVE_WAIT);
	replicated_hear(s, status);
	ck_assert_int_eq(in_sync_prepare_move(solo_step(s), CLAIM_ROLE, B, 1, 1), MOVE_GO);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_owner_promotes_only_when_a_majority_has_the_set_at_its_epoch,
	    an_owner_outside_the_set_never_promotes,
	    a_disk_counts_only_while_its_vote_is_with_this_claim,
	    a_member_is_awaited_until_the_set_without_it_is_committed,
	    a_new_worker_that_hears_nobody_drops_nobody,
	    a_member_that_is_still_heard_is_dropped_without_a_renewal,
	    below_min_copies_a_node_outside_the_set_is_awaited,
	    a_member_that_lags_or_is_not_awaited_is_dropped,
	    a_replica_is_added_when_it_has_caught_up_since_it_is_awaited,
	    what_was_seen_before_a_replica_was_chosen_does_not_count,
	    a_rebuild_is_permitted_only_while_every_set_that_may_count_leaves_it_out,
	    a_restored_primary_keeps_a_replica_that_notices_the_restore_first,
	    a_diverged_replica_is_dropped_after_a_status_that_was_requested_later,
	    the_floor_is_what_every_member_has_on_disk,
	    an_owner_that_stops_drops_a_lost_member_but_not_its_successor,
	    an_owner_whose_disk_refuses_the_set_releases_the_role,
	    a_move_does_not_wait_for_a_set_that_the_disk_refuses,
	    after_a_force_only_an_owner_that_kept_its_lease_has_a_set,
	    a_seed_names_the_copy_only_when_that_has_its_new_id,
	    a_move_waits_for_its_target_to_be_in_the_set_and_for_a_checkpoint,
	};
	return suite_run(
	    &(struct suite){
		.name = "in_sync",
		.loops =
		    {{a_replica_that_may_be_rebuilt_is_not_added, 2},
	             {an_owner_that_hears_nobody_drops_nobody, 2},
	             {a_lag_that_the_primarys_disk_may_cause_waits_for_the_verdict_on_that_disk,
	              2}}},
	    tests);
}

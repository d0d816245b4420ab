/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a daemon that was restarted on the same boot goes on from.
 */
#include "proto/member.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/cluster.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static void restart(struct cluster *c, uint8_t i)
{
	struct durable disk;
	struct kept kept;
	member_durable(&c->members[i], &disk);
	member_keep(&c->members[i], &kept);
	cluster_boot(c, i, &disk, &kept);
}

/* A datagram that waited in the socket of the incarnation before. */
START_TEST(a_page_from_before_the_restart_is_no_news)
{
	struct cluster *c = cluster_settled(false);
	restart(c, THIRD);
	struct stamp newest = member_heard(&c->members[THIRD])[ALPHA].newest;
	ck_assert_uint_gt(newest.seq, 0);
	for (uint64_t behind = 0; behind < 8; behind++) {
		struct stamp old = {newest.incarnation, newest.seq - behind};
		ck_assert(!replay_window_is_news(&member_heard(&c->members[THIRD])[ALPHA], old));
	}
	cluster_free(c);
}
END_TEST

START_TEST(a_vote_that_was_promised_stays_promised)
{
	struct cluster *c = cluster_settled(false);
	struct voter before = c->members[THIRD].roles[0].voter;
	restart(c, THIRD);
	const struct voter *after = &c->members[THIRD].roles[0].voter;
	ck_assert_uint_eq(after->holder, before.holder);
	ck_assert_uint_eq(after->granted, before.granted);
	ck_assert_int_ge(after->until.ns, before.until.ns);
	ck_assert_uint_ge(after->top, before.top);
	cluster_free(c);
}
END_TEST

/* Starts alpha on a disk that finishes no write. Returns whether it may speak nevertheless. */
static bool start_on_reserve(struct cluster *c, const struct durable *disk, bool has_memory)
{
	struct kept memory;
	const struct kept *kept = has_memory ? &memory : NULL;
	member_keep(&c->members[ALPHA], &memory);
	c->disk_full[ALPHA] = true;
	cluster_boot(c, ALPHA, disk, kept);
	const uint64_t write_seq = member_use_reserve(&c->members[ALPHA], disk, kept);
	if (write_seq != 0)
		cluster_step(c, ALPHA,
		             (struct event){.kind = EVENT_PERSISTED, .as.write_seq = write_seq});
	return write_seq != 0;
}

START_TEST(a_restarted_owner_renews_under_a_number_that_a_reboot_skips)
{
	struct cluster *c = cluster_settled(false);
	const struct member *alpha = &c->members[ALPHA];
	struct durable disk;
	member_durable(alpha, &disk);
	ck_assert(start_on_reserve(c, &disk, true));
	cluster_run(c, span_ms(20000));
	ck_assert(instant_before(c->now, member_lease_end(alpha, 0)));
	ck_assert_uint_eq(alpha->reserved_on_disk, disk.reserved_epoch);
	const uint32_t used = alpha->incarnation;
	ck_assert(!start_on_reserve(c, &disk, true));
	ck_assert(!start_on_reserve(c, &disk, false));
	ck_assert_uint_gt(alpha->incarnation, used);
	cluster_free(c);
}
END_TEST

START_TEST(a_state_that_may_be_unsynced_or_is_lost_reserves_nothing)
{
	for (int is_lost = 0; is_lost <= 1; is_lost++) {
		struct cluster *c = cluster_settled(false);
		struct durable disk;
		c->disk_full[ALPHA] = true;
		if (!is_lost)
			cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
		member_durable(&c->members[ALPHA], &disk);
		disk.state_id ^= (uint32_t)is_lost;
		ck_assert(!start_on_reserve(c, &disk, true));
		cluster_free(c);
	}
}
END_TEST

START_TEST(an_abstention_goes_on)
{
	struct cluster *c = cluster_settled(false);
	struct durable disk;
	member_durable(&c->members[THIRD], &disk);
	cluster_boot(c, THIRD, &disk, NULL);
	cluster_run(c, span_ms(500));
	struct instant until = c->members[THIRD].abstain_until;
	ck_assert(c->members[THIRD].abstaining);
	restart(c, THIRD);
	ck_assert(c->members[THIRD].abstaining);
	ck_assert_int_eq(c->members[THIRD].abstain_until.ns, until.ns);
	cluster_free(c);
}
END_TEST

/* The process dies before the disk itself says that it was too old. */
START_TEST(a_disk_that_was_found_too_old_is_not_trusted_after_a_restart)
{
	struct cluster *c = cluster_settled(false);
	struct durable disk;
	struct kept kept;
	member_durable(&c->members[THIRD], &disk);
	member_keep(&c->members[THIRD], &kept);
	ck_assert(disk.state_id == kept.state_id);
	kept.state_id = 7;
	c->deaf[THIRD] = true;
	cluster_boot(c, THIRD, &disk, &kept);
	ck_assert(c->members[THIRD].relearning);
	cluster_free(c);
}
END_TEST

START_TEST(a_claim_that_only_sought_is_gone)
{
	struct cluster *c = cluster_settled(false);
	struct durable disk;
	struct kept kept;
	member_durable(&c->members[ALPHA], &disk);
	member_keep(&c->members[ALPHA], &kept);
	kept.roles[0].claim = CLAIM_SEEKING;
	kept.roles[0].phase = PHASE_DOWN;
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	cluster_boot(c, ALPHA, &disk, &kept);
	ck_assert_int_eq(c->members[ALPHA].roles[0].claim.state, CLAIM_NONE);
	ck_assert_uint_eq(c->members[ALPHA].roles[0].voter.holder, 0);
	cluster_free(c);
}
END_TEST

enum { STRANGER_ID = 99, OTHER_ROLE_ID = 1000 };

/* The shell hands in what an earlier step has left there. */
static void save(struct solo *s)
{
	s->kept.peer_count = 1;
	member_durable(&s->m, &s->disk);
	member_keep(&s->m, &s->kept);
}

static void resume(struct solo *s)
{
	solo_boot(s, &s->disk, &s->kept);
}

/* Of the first role, with half of its lease left. */
static struct claim *hold(struct solo *s)
{
	struct claim *claim = &s->m.roles[0].claim;
	claim->state = CLAIM_HOLDING;
	claim->epoch = claim->won = 5;
	claim->lease_end = solo_after(s, LEASE_MS / 2);
	claim->covers = s->setup.roles[0].identities;
	return claim;
}

START_TEST(a_reboot_continues_from_the_disk)
{
	struct solo *s = solo_new();
	s->m.pause_counter = 7;
	s->m.roles[1].failures = 2;
	save(s);
	ck_assert_uint_eq(s->disk.role_count, 1);
	solo_boot(s, &s->disk, NULL);
	ck_assert_uint_eq(s->m.pause_counter, 7);
	ck_assert_uint_eq(s->m.roles[1].failures, 2);
	ck_assert_uint_eq(s->m.reserved_on_disk, s->disk.reserved_epoch);
	ck_assert_int_eq(s->m.granted.lease.ns, s->setup.timing.lease.ns);
	free(s);
}
END_TEST

/* The last role has left the file meanwhile, so its resources are not known. */
START_TEST(endless_votes_outlast_a_reboot)
{
	struct solo *s = solo_new();
	for (unsigned r = 0; r < SOLO_ROLES; r++)
		s->m.roles[r].stored_vote = (struct stored_vote){MEMBER_ID + B, 5, {1, 1}};
	save(s);
	s->setup.role_count--;
	solo_boot(s, &s->disk, NULL);
	ck_assert_uint_eq(s->m.role_count, SOLO_ROLES);
	for (unsigned r = 0; r < SOLO_ROLES; r++) {
		const struct role *role = &s->m.roles[r];
		ck_assert(!voter_is_free(&role->voter, INSTANT_NEVER));
		ck_assert_uint_eq(role->stored_vote.holder, MEMBER_ID + B);
		ck_assert_int_eq(role->firm_until.ns, s->now.ns);
		ck_assert_int_eq(identities_have(&role->promised, RESOURCE_ID + r), r != LAST_ROLE);
	}
	free(s);
}
END_TEST

START_TEST(a_vote_for_a_host_that_has_left_the_file_ends_by_time)
{
	struct solo *s = solo_new();
	struct role *role = &s->m.roles[0];
	const struct instant until = solo_after(s, 1000);
	role->stored_vote = (struct stored_vote){STRANGER_ID, 5, {1, 1}};
	role->voter =
	    (struct voter){.holder = STRANGER_ID, .granted = 5, .until = until, .endless = true};
	save(s);
	resume(s);
	ck_assert(!voter_is_free(&role->voter, s->now));
	ck_assert(voter_is_free(&role->voter, until));
	ck_assert_int_eq(role->firm_until.ns, until.ns);
	solo_boot(s, &s->disk, NULL);
	ck_assert(voter_is_free(&role->voter, s->now));
	free(s);
}
END_TEST

START_TEST(a_promise_without_a_place_in_the_table_becomes_an_abstention)
{
	const struct row {
		bool endless;
		int64_t abstention_ms;
	} rows[] = {
	    {false, 1000},
	    {true, 9000},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->m.longest_promise = span_ms(9000);
		s->m.role_count = ROLES_MAX;
		for (unsigned r = 0; r < ROLES_MAX; r++)
			s->m.roles[r].id = OTHER_ROLE_ID + r;
		s->m.roles[ROLES_MAX - 1].voter = (struct voter){
		    .holder = MEMBER_ID + B, .until = solo_after(s, 1000), .endless = row->endless};
		save(s);
		resume(s);
		ck_assert_int_eq(s->m.abstain_until.ns, solo_after(s, row->abstention_ms).ns);
		free(s);
	}
}
END_TEST

START_TEST(a_restart_keeps_what_the_disk_does_not_have)
{
	struct solo *s = solo_new();
	const struct instant later = solo_after(s, 1000);
	s->m.epoch_jump = 300;
	s->m.disarm = (struct disarm){.said.counter = 9, .until = later, .is_on = true};
	s->m.pair = (struct pair){.is_current = true, .contact_until = later};
	s->m.heard[E] = replay_window_up_to((struct stamp){3, 4});
	save(s);
	ck_assert_uint_eq(s->kept.peer_count, 1);
	resume(s);
	ck_assert_uint_eq(s->m.epoch_jump, 300);
	ck_assert_uint_eq(s->m.disarm.said.counter, 9);
	ck_assert_int_eq(s->m.disarm.until.ns, later.ns);
	ck_assert_int_eq(s->m.pair.contact_until.ns, later.ns);
	ck_assert_uint_eq(s->m.peers[E].heard.seq, 4);
	free(s);
}
END_TEST

START_TEST(the_new_incarnation_follows_those_of_disk_and_memory)
{
	const struct row {
		uint32_t disk, memory, next;
	} rows[] = {
	    {4, 7, 8},
	    {7, 4, 8},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->m.incarnation = row->memory;
		save(s);
		s->disk.incarnation = row->disk;
		resume(s);
		ck_assert_uint_eq(s->m.incarnation, row->next);
		free(s);
	}
}
END_TEST

START_TEST(a_restart_that_loses_a_state_id_begins_an_abstention)
{
	const struct row {
		uint32_t disk, memory, state_id;
		bool abstains;
	} rows[] = {
	    {7, 7, 7, false},
	    {7, 8, STATE_ID_UNKNOWN, true},
	    {STATE_ID_UNKNOWN, 7, STATE_ID_UNKNOWN, true},
	    {STATE_ID_UNKNOWN, STATE_ID_UNKNOWN, STATE_ID_UNKNOWN, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->m.next_state_id = row->memory;
		save(s);
		s->disk.state_id = row->disk;
		resume(s);
		ck_assert_uint_eq(s->m.state_id, row->state_id);
		ck_assert_msg(s->m.abstaining == row->abstains, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_role_that_was_not_kept_may_have_used_every_reserved_epoch)
{
	struct solo *s = solo_new();
	save(s);
	for (unsigned added = 0; added < SOLO_ROLES; added++) {
		s->setup.roles[added].id = OTHER_ROLE_ID;
		resume(s);
		for (unsigned r = 0; r < SOLO_ROLES; r++)
			ck_assert_uint_eq(s->m.roles[r].voter.top,
			                  r == added ? s->disk.reserved_epoch : 0);
		ck_assert_uint_eq(s->m.epoch_floor, s->disk.reserved_epoch);
		s->setup.roles[added].id = ROLE_ID + added;
	}
	free(s);
}
END_TEST

START_TEST(an_owner_continues_as_it_was_while_its_lease_lasts)
{
	const struct row {
		bool placed, ignores_penalties;
	} rows[] = {
	    {true, true},
	    {true, false},
	    {false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->now = (struct instant){0}; /* a clock may begin anywhere */
		struct claim *claim = hold(s);
		claim->policy.placed = row->placed;
		claim->policy.ignores_penalties = row->ignores_penalties;
		save(s);
		resume(s);
		ck_assert(member_may_act(&s->m, 0, s->now));
		ck_assert_uint_eq(claim->won, 5);
		ck_assert_uint_eq(claim->first_seq, 1);
		ck_assert_int_eq(claim->policy.placed, row->placed);
		ck_assert_int_eq(claim->policy.ignores_penalties, row->ignores_penalties);
		free(s);
	}
}
END_TEST

START_TEST(a_retired_role_does_not_wait_for_what_the_file_adds)
{
	struct solo *s = solo_new();
	hold(s);
	save(s);
	s->setup.roles[0].retired = true;
	s->setup.roles[0].identities.ids[0] = 7;
	resume(s);
	ck_assert(member_may_act(&s->m, 0, s->now));
	free(s);
}
END_TEST

START_TEST(a_back_off_outlasts_a_reload_but_no_edit_or_shutdown)
{
	enum { RELOAD, EDIT, SHUTDOWN };
	for (unsigned i = RELOAD; i <= SHUTDOWN; i++) {
		struct solo *s = solo_new();
		const struct instant end = instant_plus(s->m.now, span_ms(5000));
		s->m.roles[0].retry_at = end;
		s->m.leaving = i == SHUTDOWN;
		save(s);
		s->kept.config_digest += i == EDIT;
		resume(s);
		ck_assert_int_eq(s->m.roles[0].retry_at.ns == end.ns, i == RELOAD);
		free(s);
	}
}
END_TEST

START_TEST(a_release_continues_and_keeps_its_reason_while_the_lease_lasts)
{
	const struct row {
		enum claim_state kept;
		bool releasing, forced;
		int64_t away_ms;
		enum release_reason reason;
	} rows[] = {
	    {CLAIM_RELEASING, .releasing = true, .reason = RELEASE_STOP},
	    {CLAIM_HOLDING, .releasing = true, .reason = RELEASE_STOP},
	    {CLAIM_RELEASING, .releasing = false, .reason = RELEASE_RESTARTED},
	    {CLAIM_RELEASING, .releasing = true, .forced = true, .reason = RELEASE_RESTARTED},
	    {CLAIM_RELEASING, .releasing = true, .away_ms = LEASE_MS / 2,
	     .reason = RELEASE_RESTARTED},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct claim *claim = hold(s);
		claim->state = row->kept;
		claim->reason = RELEASE_STOP;
		claim->forced = row->forced;
		claim->policy.placed = claim->policy.ignores_penalties = true;
		save(s);
		s->kept.roles[0].releasing = row->releasing;
		solo_wait(s, row->away_ms);
		resume(s);
		ck_assert_msg(claim->state == CLAIM_RELEASING && !claim->policy.placed, "row %u",
		              i);
		ck_assert_msg(!claim->policy.ignores_penalties, "row %u", i);
		ck_assert_msg(claim->reason == row->reason, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(remains_are_released_at_an_epoch_that_this_member_can_have_used)
{
	const struct row {
		uint64_t found, used;
	} rows[] = {
	    {0, 1},
	    {5, 5},
	    {EPOCH_BLOCK, EPOCH_BLOCK},
	    {EPOCH_BLOCK + 1, 1},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		save(s);
		solo_boot(s, &s->disk, NULL);
		member_find_remains(&s->m, LAST_ROLE, row->found, s->now);
		ck_assert_int_eq(s->m.roles[LAST_ROLE].claim.state, CLAIM_RELEASING);
		ck_assert_uint_eq(s->m.roles[LAST_ROLE].claim.epoch, row->used);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_page_from_before_the_restart_is_no_news,
	    a_vote_that_was_promised_stays_promised,
	    a_restarted_owner_renews_under_a_number_that_a_reboot_skips,
	    a_state_that_may_be_unsynced_or_is_lost_reserves_nothing,
	    an_abstention_goes_on,
	    a_disk_that_was_found_too_old_is_not_trusted_after_a_restart,
	    a_claim_that_only_sought_is_gone,
	    a_reboot_continues_from_the_disk,
	    endless_votes_outlast_a_reboot,
	    a_vote_for_a_host_that_has_left_the_file_ends_by_time,
	    a_promise_without_a_place_in_the_table_becomes_an_abstention,
	    a_restart_keeps_what_the_disk_does_not_have,
	    the_new_incarnation_follows_those_of_disk_and_memory,
	    a_restart_that_loses_a_state_id_begins_an_abstention,
	    a_role_that_was_not_kept_may_have_used_every_reserved_epoch,
	    an_owner_continues_as_it_was_while_its_lease_lasts,
	    a_retired_role_does_not_wait_for_what_the_file_adds,
	    a_release_continues_and_keeps_its_reason_while_the_lease_lasts,
	    a_back_off_outlasts_a_reload_but_no_edit_or_shutdown,
	    remains_are_released_at_an_epoch_that_this_member_can_have_used,
	};
	return suite_run(&(struct suite){.name = "snapshot"}, tests);
}

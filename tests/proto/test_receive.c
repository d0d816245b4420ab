/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a prepared member takes from single pages of B: fresh and stale ones, overtaken ones, and
 * those that it does not believe.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/fence/fence.h"
#include "proto/policy/request.h"
#include "proto/receive.h"
#include "proto/state/peers.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { STRANGER = 50 };

/* A first page about the first role. It echoes a page that the member sends now; without that echo
 * it is stale. */
static struct heartbeat page_of(struct solo *s, uint64_t seq, struct role_report report)
{
	sent_add(&s->m.sent, (struct sent){.seq = ++s->m.seq, .at = s->now});
	report.role = ROLE_ID;
	return (struct heartbeat){
	    .sender = MEMBER_ID + B,
	    .stamp = {1, seq},
	    .timing = s->setup.timing,
	    .voters = s->m.voters_id,
	    .config = s->setup.config_digest,
	    .echo_count = 1,
	    .echoes = {{.member = s->m.self_id, .stamp = {s->m.incarnation, s->m.seq}}},
	    .has_requests = true,
	    .role_count = 1,
	    .roles = {report},
	};
}

static struct heartbeat plain_page(struct solo *s)
{
	return page_of(s, 10, (struct role_report){0});
}

/* Afterwards the page has the next number. */
static void receive(struct solo *s, struct heartbeat *page)
{
	peers_receive(solo_step(s), B, 0, page);
	page->stamp.seq++;
}

static const struct peer_role_report *report(struct solo *s, uint64_t seq, struct role_report said)
{
	struct heartbeat page = page_of(s, seq, said);
	receive(s, &page);
	return &s->m.peers[B].roles[0];
}

START_TEST(a_vote_for_anybody_but_this_process_is_expected_after_a_promise)
{
	static const struct row {
		unsigned holder;
		uint32_t incarnation;
		int promises;
	} rows[] = {
	    {A, 1, 0},
	    {A, 2, 1},
	    {C, 1, 1},
	    {STRANGER, 1, 1},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct role_report vote = {.holder = MEMBER_ID + row->holder,
		                                 .by = {row->incarnation, 1}};
		const struct span wait = instant_since(report(s, 1, vote)->vote_free_at, s->now);
		ck_assert_msg(wait.ns == row->promises * timing_promise(s->setup.timing).ns,
		              "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_vote_is_dated_from_the_first_page_that_shows_it)
{
	struct solo *s = solo_new();
	struct role_report vote = {.holder = MEMBER_ID + C, .by = {1, 1}};
	ck_assert_int_eq(report(s, 1, (struct role_report){0})->same_since.ns, s->now.ns);
	report(s, 2, vote);
	solo_wait(s, 1);
	ck_assert_int_eq(report(s, 3, vote)->same_since.ns, solo_after(s, -1).ns);
	vote.holder = MEMBER_ID + D;
	ck_assert_int_eq(report(s, 4, vote)->same_since.ns, s->now.ns);
	free(s);
}
END_TEST

START_TEST(an_endless_vote_is_expected_once_its_holder_was_fenced)
{
	struct solo *s = solo_new();
	const struct role_report vote = {.holder = MEMBER_ID + C, .by = {1, 1}, .endless = true};
	ck_assert_int_eq(report(s, 1, vote)->vote_free_at.ns, INSTANT_NEVER.ns);
	solo_wait(s, 1);
	fence_confirm(solo_step(s), C, 1, s->now);
	ck_assert_int_eq(report(s, 2, vote)->vote_free_at.ns, s->now.ns);
	free(s);
}
END_TEST

START_TEST(an_owner_counts_as_lost_if_the_role_could_not_run_there)
{
	static const struct row {
		enum condition_effect effect;
		bool is_lost;
	} rows[] = {
	    {BARS_UNTIL_RETRY, true}, {BARS, true},    {BARS_AS_FOLLOWER, true},
	    {YIELDS, true},           {ALLOWS, false}, {BARS_PAUSED, false},
	    {BARS_LEAVING, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		role_set_owner(&s->m.roles[0], MEMBER_ID + B, 5);
		report(s, 1,
		       (struct role_report){
			   .is_candidate = true, .claim_epoch = 5, .effect = row->effect});
		ck_assert_msg((s->m.roles[0].lost_epoch == 5) == row->is_lost, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(each_epoch_names_one_successor)
{
	struct solo *s = solo_new();
	struct role_report none = {
	    .is_candidate = true, .claim_epoch = 5, .successor = MEMBER_ID + C};
	report(s, 1, none);
	none.successor = MEMBER_ID + A;
	report(s, 2, none);
	ck_assert_uint_eq(s->m.roles[0].successor, MEMBER_ID + C);
	none.claim_epoch++;
	report(s, 3, none);
	ck_assert_uint_eq(s->m.roles[0].successor, MEMBER_ID + A);
	free(s);
}
END_TEST

START_TEST(only_a_failure_that_is_seen_to_happen_is_dated)
{
	struct solo *s = solo_new();
	struct role_report said = {.is_candidate = true, .failures = 1};
	ck_assert_int_eq(report(s, 1, said)->failed_at.ns, INSTANT_PAST.ns);
	said.failures++;
	ck_assert_int_eq(report(s, 2, said)->failed_at.ns, s->now.ns);
	free(s);
}
END_TEST

START_TEST(only_a_candidate_gives_a_vote_back)
{
	struct solo *s = solo_new();
	report(
	    s, 1,
	    (struct role_report){.is_candidate = true, .claim = CLAIM_HOLDING, .claim_epoch = 5});
	report(s, 2, (struct role_report){.top = 5});
	ck_assert_uint_eq(s->m.roles[0].voter.holder, MEMBER_ID + B);
	report(s, 3, (struct role_report){.is_candidate = true, .top = 5});
	ck_assert_uint_eq(s->m.roles[0].voter.holder, 0);
	free(s);
}
END_TEST

START_TEST(a_handover_keeps_the_epochs_of_a_role_that_only_others_have)
{
	static const struct row {
		bool is_unsettled, is_candidate;
		uint64_t top;
		bool is_kept;
	} rows[] = {
	    {true, false, 5, true},
	    {true, true, 5, true},
	    {false, false, 5, false},
	    {true, false, 0, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct heartbeat page = page_of(s, 1, (struct role_report){.top = row->top});
		page.roles[0].role = ROLE_ID + SOLO_ROLES;
		page.roles[0].is_candidate = row->is_candidate;
		s->m.membership.stored.is_unsettled = row->is_unsettled;
		receive(s, &page);
		ck_assert_msg((member_role_count(&s->m) > SOLO_ROLES) == row->is_kept, "row %u", i);
		free(s);
	}
}
END_TEST

/* Page 3 says epoch 5 and no record. Page 2 or 4 would complete a heartbeat. */
START_TEST(a_member_without_memory_learns_only_from_pages_that_it_took_whole)
{
	static const struct row {
		uint64_t seq, top, record_epoch;
		bool has_memory, lacks_credit, is_learned;
	} rows[] = {
	    {.seq = 2, .top = 5, .is_learned = true},
	    {.seq = 2, .top = 6},
	    {.seq = 2, .top = 6, .has_memory = true, .is_learned = true},
	    {.seq = 2, .top = 5, .record_epoch = 5},
	    {.seq = 2, .top = 5000, .lacks_credit = true},
	    {.seq = 4, .top = 5, .record_epoch = 5, .is_learned = true},
	    {.seq = 4, .top = 5, .record_epoch = 5, .lacks_credit = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct peer *b = &s->m.peers[B];
		s->m.relearning = !row->has_memory;
		solo_hear(s, "B");
		report(s, 3, (struct role_report){.top = 5});
		if (row->lacks_credit)
			b->credit_full_at = b->records_full_at = solo_after(s, 64000);
		report(s, row->seq,
		       (struct role_report){.top = row->top, .record.epoch = row->record_epoch});
		ck_assert_msg(b->is_learned == row->is_learned, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(an_epoch_beyond_belief_is_forgotten_with_the_incarnation)
{
	struct solo *s = solo_new();
	report(s, 1, (struct role_report){.top = EPOCH_MAX});
	struct heartbeat page = plain_page(s);
	receive(s, &page);
	ck_assert_uint_eq(s->m.peers[B].highest_reported, EPOCH_MAX);
	page.stamp.incarnation++;
	receive(s, &page);
	ck_assert_uint_eq(s->m.peers[B].highest_reported, 0);
	free(s);
}
END_TEST

START_TEST(that_a_peer_leaves_is_logged_once)
{
	struct solo *s = solo_new();
	struct heartbeat page = plain_page(s);
	page.leaving = true;
	receive(s, &page);
	ck_assert_uint_eq(solo_logged(s, DECISION_PEER_LEAVING), 1);
	receive(s, &page);
	ck_assert_uint_eq(solo_logged(s, DECISION_PEER_LEAVING), 0);
	free(s);
}
END_TEST

START_TEST(any_page_names_the_list_of_roles_and_only_a_first_one_withdraws_it)
{
	struct solo *s = solo_new();
	struct heartbeat page = plain_page(s);
	page.has_requests = false;
	page.roles_id = 7;
	receive(s, &page);
	page.roles_id = 0;
	receive(s, &page);
	ck_assert_uint_eq(s->m.peers[B].roles_id, 7);
	page.has_requests = true;
	receive(s, &page);
	ck_assert_uint_eq(s->m.peers[B].roles_id, 0);
	free(s);
}
END_TEST

START_TEST(what_a_peer_says_of_itself_is_kept)
{
	struct solo *s = solo_new();
	const struct peer *b = &s->m.peers[B];
	struct heartbeat page = plain_page(s);
	receive(s, &page);
	ck_assert(!b->stray && !b->disarmed);
	page.stray = true;
	page.disarm = (struct disarm_report){.counter = 1, .by = page.sender, .left_ms = 1};
	page.unsure_epoch = 40;
	receive(s, &page);
	ck_assert(b->stray && b->disarmed);
	ck_assert_uint_eq(b->needed_epoch, 40);
	free(s);
}
END_TEST

START_TEST(a_longer_promise_is_stored_ahead_only_for_a_fresh_page_of_a_node)
{
	static const struct row {
		bool is_node, is_fresh, is_stored;
	} rows[] = {
	    {true, true, true},
	    {false, true, false},
	    {true, false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct heartbeat page = plain_page(s);
		s->setup.members[B].is_node = row->is_node;
		page.echo_count = row->is_fresh;
		page.timing.lease = span_ms(2 * LEASE_MS);
		receive(s, &page);
		ck_assert_msg((s->m.longest_promise.ns > page.timing.lease.ns) == row->is_stored,
		              "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(only_a_newer_first_page_withdraws_a_request)
{
	static const struct row {
		uint64_t seq;
		bool is_first;
		unsigned left;
	} rows[] = {
	    {11, true, 0},
	    {11, false, 1},
	    {9, true, 1},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct heartbeat page = plain_page(s);
		page.requests[page.request_count++] = (struct request){.id = 1, .role = ROLE_ID};
		receive(s, &page);
		page = page_of(s, row->seq, (struct role_report){0});
		page.has_requests = row->is_first;
		receive(s, &page);
		ck_assert_msg(s->m.peers[B].request_count == row->left, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_page_that_came_by_no_known_path_says_nothing_about_paths)
{
	struct solo *s = solo_new();
	const struct heartbeat page = plain_page(s);
	peers_receive(solo_step(s), B, PATHS_MAX, &page);
	peers_twin(solo_step(s), B, PATHS_MAX, page.stamp);
	ck_assert(peer_is_fresh(&s->m, B, s->now));
	for (unsigned i = 0; i < PATHS_MAX; i++)
		ck_assert(!s->m.peers[B].paths[i].heard);
	ck_assert_uint_eq(s->m.peers[B].silent_paths, 0);
	free(s);
}
END_TEST

START_TEST(a_brief_report_from_another_list_of_roles_is_ignored)
{
	struct solo *s = solo_new();
	struct heartbeat page = page_of(s, 1, (struct role_report){.number = 1, .top = 5});
	receive(s, &page);
	ck_assert(!s->m.peers[B].roles[0].known);
	ck_assert_uint_eq(member_role_count(&s->m), SOLO_ROLES);
	struct peer_view view;
	member_view_peer(&s->m, B, s->now, &view);
	ck_assert(!view.disbelieved);
	free(s);
}
END_TEST

START_TEST(a_request_counts_only_while_the_page_that_said_it_is_fresh)
{
	struct solo *s = solo_new();
	struct heartbeat page = plain_page(s);
	page.requests[page.request_count++] =
	    (struct request){.id = 1, .kind = REQUEST_STOP, .role = ROLE_ID};
	receive(s, &page);
	ck_assert(request_is_pending(&s->m, 0, REQUEST_STOP, s->now));
	solo_wait(s, LEASE_MS);
	page = page_of(s, 30, (struct role_report){0});
	page.has_requests = false;
	receive(s, &page);
	ck_assert(peer_is_fresh(&s->m, B, s->now));
	ck_assert(!request_is_pending(&s->m, 0, REQUEST_STOP, s->now));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_vote_for_anybody_but_this_process_is_expected_after_a_promise,
	    a_vote_is_dated_from_the_first_page_that_shows_it,
	    an_endless_vote_is_expected_once_its_holder_was_fenced,
	    an_owner_counts_as_lost_if_the_role_could_not_run_there,
	    each_epoch_names_one_successor,
	    only_a_failure_that_is_seen_to_happen_is_dated,
	    only_a_candidate_gives_a_vote_back,
	    a_handover_keeps_the_epochs_of_a_role_that_only_others_have,
	    a_member_without_memory_learns_only_from_pages_that_it_took_whole,
	    an_epoch_beyond_belief_is_forgotten_with_the_incarnation,
	    that_a_peer_leaves_is_logged_once,
	    any_page_names_the_list_of_roles_and_only_a_first_one_withdraws_it,
	    what_a_peer_says_of_itself_is_kept,
	    a_longer_promise_is_stored_ahead_only_for_a_fresh_page_of_a_node,
	    only_a_newer_first_page_withdraws_a_request,
	    a_page_that_came_by_no_known_path_says_nothing_about_paths,
	    a_brief_report_from_another_list_of_roles_is_ignored,
	    a_request_counts_only_while_the_page_that_said_it_is_fresh,
	};
	return suite_run(&(struct suite){.name = "receive"}, tests);
}

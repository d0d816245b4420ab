/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/renewal.c: a witness that signs only what it must, and the admission of two nodes.
 */
#include "proto/wire/renewal.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/member.h"
#include "proto/wire/wire.h"
#include "tests/proto/pages.h"
#include "tests/proto/random.h"
#include "tests/proto/sealed.h"
#include "tests/suite.h"

/* Both nodes are number 0 to their own admission. */
enum { ALPHA, WITNESS, BETA, MEMBERS };
enum { HEARTBEAT_MS = 200, LEASE_MS = 2000, BEATS = 80 };

struct node {
	struct admission admission;
	struct replay_window heard[MEMBERS_MAX];
	uint64_t seq;
	bool is_deaf, is_mute, gives_none;
	unsigned refused;
};

struct scene {
	struct setup setup;
	struct member m;
	struct receipts receipts;
	struct session_keys pairs[MEMBERS_MAX];
	struct heartbeat page; /* of the witness */
	struct node nodes[MEMBERS];
	struct instant now;
	struct span delay; /* of its pages */
};

static void start(struct node *node)
{
	*node = (struct node){.admission = sealed_admission(), .seq = node->seq};
	node->admission.lease = span_ms(LEASE_MS);
}

static struct scene *open_scene(void)
{
	struct scene *s = calloc(1, sizeof *s);
	ck_assert_ptr_nonnull(s);
	s->setup.member_count = MEMBERS;
	s->setup.self = WITNESS;
	for (uint8_t i = 0; i < MEMBERS; i++) {
		s->setup.members[i] = (struct setup_member){.id = 10u + i, .is_node = i != WITNESS};
		start(&s->nodes[i]);
		s->pairs[i] = s->nodes[i].admission.pairs[WITNESS];
	}
	s->page = page_plain();
	s->page.timing = (struct timing){span_ms(HEARTBEAT_MS), span_ms(LEASE_MS), span_ms(500)};
	s->m.setup = &s->setup;
	s->m.self_id = s->page.sender = 10 + WITNESS;
	s->m.incarnation = s->page.stamp.incarnation;
	s->now = (struct instant){INT64_C(1000000000000)};
	return s;
}

static void node_speaks(struct scene *s, uint8_t n)
{
	struct node *node = &s->nodes[n];
	struct heartbeat page = page_plain();
	page.stamp.seq = ++node->seq;
	page.timing = s->page.timing;
	if (!node->gives_none)
		receipt_fill_page(&node->admission, &s->setup, &page, s->now);
	if (node->is_mute)
		return;
	session_heard(&s->pairs[n], 0, true, s->now);
	receipts_hear(&s->receipts, &s->m, n, &page);
	replay_window_add(&s->m.heard[n], page.stamp);
}

static void node_hears(struct scene *s, struct node *node, struct datagram datagram)
{
	const struct arrival arrival = {.source = WITNESS, .at = instant_plus(s->now, s->delay)};
	struct heartbeat page;
	uint8_t sender;
	if (node->is_deaf)
		return;
	(void)auth_tag(datagram.bytes, datagram.length - WIRE_TRAILER_BYTES,
	               &node->admission.pairs[WITNESS].from[0]);
	if (admission_receive(&node->admission, datagram.bytes, datagram.length, arrival,
	                      node->heard, &page, &sender, NULL) == REFUSAL_NONE)
		replay_window_add(&node->heard[sender], page.stamp);
	else
		node->refused++;
}

/* True: the page was signed. */
static bool witness_speaks(struct scene *s)
{
	const struct keys keys = sealed_keys(WITNESS);
	sent_add(&s->m.sent, (struct sent){.seq = ++s->page.stamp.seq, .at = s->now});
	struct datagram datagram = sealed_page(&s->page, &keys.secret);
	const bool is_bare = receipts_cover(&s->receipts, &s->m, s->pairs, &s->page, s->now);
	if (is_bare)
		auth_leave_bare(datagram.bytes, datagram.length - WIRE_TRAILER_BYTES);
	node_hears(s, &s->nodes[ALPHA], datagram);
	node_hears(s, &s->nodes[BETA], datagram);
	return !is_bare;
}

/* How many were signed. */
static unsigned run(struct scene *s, unsigned beats, int64_t each_ms)
{
	unsigned count = 0;
	for (; beats > 0; beats--) {
		s->now = instant_plus(s->now, span_ms(each_ms));
		node_speaks(s, ALPHA);
		node_speaks(s, BETA);
		count += witness_speaks(s);
	}
	return count;
}

static void close_scene(struct scene *s)
{
	ck_assert_uint_eq(s->nodes[ALPHA].refused + s->nodes[BETA].refused, 0);
	free(s);
}

START_TEST(one_page_in_eight_is_signed)
{
	struct scene *s = open_scene();
	ck_assert_uint_eq(run(s, BEATS, HEARTBEAT_MS), BEATS / 8);
	close_scene(s);
}
END_TEST

START_TEST(quick_pages_are_signed_before_their_numbers_are_too_far_ahead)
{
	struct scene *s = open_scene();
	ck_assert_uint_eq(run(s, BEATS, 1), 2);
	close_scene(s);
}
END_TEST

START_TEST(a_page_may_take_a_quarter_of_a_lease_longer_than_the_signed_one)
{
	struct scene *s = open_scene();
	(void)run(s, 1, HEARTBEAT_MS);
	s->delay = span_ms(LEASE_MS / 4);
	ck_assert_uint_eq(run(s, 1, LEASE_MS / 4 * 3 - 1), 0);
	ck_assert_uint_eq(run(s, 1, 1), 1);
	close_scene(s);
}
END_TEST

/* The shortest lease that a file may have, with heartbeats a little early as when in step. */
START_TEST(a_page_may_take_two_heartbeats_longer_than_the_signed_one)
{
	struct scene *s = open_scene();
	s->page.timing.lease = span_ms(4 * HEARTBEAT_MS);
	(void)run(s, 1, HEARTBEAT_MS);
	s->delay = span_ms(2 * HEARTBEAT_MS);
	ck_assert_uint_eq(run(s, 2, HEARTBEAT_MS - 1), 0);
	ck_assert_uint_eq(run(s, 1, 2), 1);
	close_scene(s);
}
END_TEST

START_TEST(a_change_is_signed_until_both_nodes_have_checked_it)
{
	struct scene *s = open_scene();
	(void)run(s, 2, HEARTBEAT_MS);
	s->page.paused = true;
	s->nodes[BETA].is_deaf = true;
	ck_assert_uint_eq(run(s, 3, HEARTBEAT_MS), 3);
	s->nodes[BETA].is_deaf = false;
	ck_assert_uint_eq(run(s, 3, HEARTBEAT_MS), 1);
	close_scene(s);
}
END_TEST

/* Its pages then go out under one tag after the other, the open one among them. */
START_TEST(a_node_that_was_not_heard_lately_gets_every_page_signed)
{
	struct scene *s = open_scene();
	s->page.timing.lease = span_ms(60000);
	s->nodes[ALPHA].admission.lease = s->nodes[BETA].admission.lease = span_ms(60000);
	(void)run(s, 2, HEARTBEAT_MS);
	s->nodes[BETA].is_mute = true;
	ck_assert_uint_eq(run(s, 9, 1000), 0);
	ck_assert_uint_eq(run(s, 3, 1000), 3);
	close_scene(s);
}
END_TEST

START_TEST(an_older_node_gets_every_page_signed)
{
	struct scene *s = open_scene();
	s->nodes[BETA].gives_none = true;
	ck_assert_uint_eq(run(s, BEATS, HEARTBEAT_MS), BEATS);
	close_scene(s);
}
END_TEST

START_TEST(a_node_that_has_started_again_gets_a_signature_once_it_is_heard)
{
	struct scene *s = open_scene();
	struct node *beta = &s->nodes[BETA];
	(void)run(s, 2, HEARTBEAT_MS);
	start(beta);
	ck_assert(!witness_speaks(s));
	ck_assert_uint_eq(beta->admission.refused[WITNESS][REFUSAL_REPLAY], 1);
	beta->refused = 0;
	ck_assert_uint_eq(run(s, 1, 1), 1);
	close_scene(s);
}
END_TEST

START_TEST(no_page_is_refused_whatever_is_lost)
{
	struct scene *s = open_scene();
	struct random random = {(uint64_t)_i + 1};
	for (unsigned i = 0; i < 2 * BEATS; i++) {
		for (uint8_t n = 0; n < MEMBERS; n++) {
			s->nodes[n].is_deaf = random_upto(&random, 2) == 0;
			s->nodes[n].is_mute = random_upto(&random, 2) == 0;
		}
		s->page.paused ^= random_upto(&random, 15) == 0;
		(void)run(s, 1, HEARTBEAT_MS);
	}
	close_scene(s);
}
END_TEST

/* Alpha checks the signature of the present page, as that of member `from`. */
static void alpha_checks(struct scene *s, uint8_t from)
{
	renewal_begin(&s->nodes[ALPHA].admission.renewals[from], &s->page, span_ms(LEASE_MS),
	              s->now);
}

/* The member for which alpha adds a receipt to this page; 0: none. */
static uint64_t receipt_on(const struct scene *s, struct heartbeat page)
{
	receipt_fill_page(&s->nodes[ALPHA].admission, &s->setup, &page, s->now);
	return page.receipt.member;
}

START_TEST(the_receipt_is_for_the_first_witness_that_is_not_passive)
{
	struct scene *s = open_scene();
	alpha_checks(s, WITNESS);
	alpha_checks(s, BETA);
	s->setup.members[BETA].is_node = false;
	ck_assert_uint_eq(receipt_on(s, page_plain()), 10 + WITNESS);
	s->setup.members[WITNESS].is_passive = true;
	ck_assert_uint_eq(receipt_on(s, page_plain()), 10 + BETA);
	s->setup.members[BETA].is_node = true;
	ck_assert_uint_eq(receipt_on(s, page_plain()), 0);
	close_scene(s);
}
END_TEST

START_TEST(an_expired_signature_gets_no_receipt)
{
	struct scene *s = open_scene();
	alpha_checks(s, WITNESS);
	s->now = instant_plus(s->now, span_ms(LEASE_MS - 1));
	ck_assert_uint_eq(receipt_on(s, page_plain()), 10 + WITNESS);
	s->now = instant_plus(s->now, span_ms(1));
	ck_assert_uint_eq(receipt_on(s, page_plain()), 0);
	close_scene(s);
}
END_TEST

static struct heartbeat page_with_room(size_t room)
{
	struct heartbeat page = page_crowded();
	page.resource_count = 1;
	memset(page.resources[0].detail, 'x', WIRE_BODY_BYTES - room - wire_bytes(&page));
	ck_assert_uint_eq(wire_bytes(&page) + room, WIRE_BODY_BYTES);
	return page;
}

START_TEST(a_receipt_needs_room_on_a_page_that_is_not_about_fencing)
{
	const size_t needed = WIRE_SECTION_BYTES + 24;
	struct scene *s = open_scene();
	alpha_checks(s, WITNESS);
	ck_assert_uint_eq(receipt_on(s, page_with_room(needed)), 10 + WITNESS);
	ck_assert_uint_eq(receipt_on(s, page_with_room(needed - 1)), 0);
	ck_assert_uint_eq(receipt_on(s, page_fenced()), 0);
	close_scene(s);
}
END_TEST

/* A page can grow when it is encoded again: its sender may have omitted empty sections. */
START_TEST(a_page_too_large_to_compare_is_not_renewed_and_gets_no_receipt)
{
	struct scene *s = open_scene();
	for (; wire_bytes(&s->page) <= WIRE_BODY_BYTES; s->page.role_count++)
		s->page.roles[s->page.role_count] = role_largest(1u + s->page.role_count);
	alpha_checks(s, WITNESS);
	ck_assert(!renewal_covers(&s->nodes[ALPHA].admission.renewals[WITNESS], &s->page, s->now));
	ck_assert_uint_eq(receipt_on(s, page_plain()), 0);
	close_scene(s);
}
END_TEST

START_TEST(only_a_receipt_for_a_page_of_this_process_spares_a_signature)
{
	static const struct {
		struct receipt receipt;
		bool is_signed;
	} rows[] = {
	    {{10 + WITNESS, 1, 1, LEASE_MS}, false},
	    {{10 + ALPHA, 1, 1, LEASE_MS}, true},
	    {{10 + WITNESS, 2, 1, LEASE_MS}, true},
	    {{10 + WITNESS, 1, 9, LEASE_MS}, true},
	};
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct scene *s = open_scene();
		struct heartbeat page = page_plain();
		s->page.stamp.seq = 0; /* so the signed page is number 1 */
		(void)run(s, 2, HEARTBEAT_MS);
		page.stamp.seq = s->nodes[BETA].seq + 1;
		page.receipt = rows[i].receipt;
		receipts_hear(&s->receipts, &s->m, BETA, &page);
		ck_assert_msg(witness_speaks(s) == rows[i].is_signed, "row %zu", i);
		close_scene(s);
	}
}
END_TEST

START_TEST(an_overtaken_page_does_not_end_a_receipt)
{
	struct scene *s = open_scene();
	const struct heartbeat late = page_plain();
	s->nodes[BETA].seq = late.stamp.seq;
	(void)run(s, 2, HEARTBEAT_MS);
	receipts_hear(&s->receipts, &s->m, BETA, &late);
	ck_assert(!witness_speaks(s));
	close_scene(s);
}
END_TEST

START_TEST(every_member_but_a_passive_witness_must_give_a_receipt)
{
	struct scene *s = open_scene();
	struct setup_member *fourth = &s->setup.members[s->setup.member_count++];
	*fourth = (struct setup_member){.id = 10 + MEMBERS};
	ck_assert_uint_eq(run(s, 3, HEARTBEAT_MS), 3);
	fourth->is_passive = true;
	ck_assert_uint_eq(run(s, 3, HEARTBEAT_MS), 0);
	close_scene(s);
}
END_TEST

START_TEST(a_signature_covers_as_many_pages_as_the_nodes_allow)
{
	struct scene *s = open_scene();
	ck_assert_uint_eq(run(s, 1 + RENEWAL_AHEAD_MAX, 1), 1);
	ck_assert_uint_eq(run(s, 1, 1), 1);
	close_scene(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    one_page_in_eight_is_signed,
	    quick_pages_are_signed_before_their_numbers_are_too_far_ahead,
	    a_page_may_take_a_quarter_of_a_lease_longer_than_the_signed_one,
	    a_page_may_take_two_heartbeats_longer_than_the_signed_one,
	    a_change_is_signed_until_both_nodes_have_checked_it,
	    a_node_that_was_not_heard_lately_gets_every_page_signed,
	    an_older_node_gets_every_page_signed,
	    a_node_that_has_started_again_gets_a_signature_once_it_is_heard,
	    the_receipt_is_for_the_first_witness_that_is_not_passive,
	    an_expired_signature_gets_no_receipt,
	    a_receipt_needs_room_on_a_page_that_is_not_about_fencing,
	    a_page_too_large_to_compare_is_not_renewed_and_gets_no_receipt,
	    only_a_receipt_for_a_page_of_this_process_spares_a_signature,
	    an_overtaken_page_does_not_end_a_receipt,
	    every_member_but_a_passive_witness_must_give_a_receipt,
	    a_signature_covers_as_many_pages_as_the_nodes_allow,
	};
	const struct suite suite = {.name = "receipt",
	                            .loops = {{no_page_is_refused_whatever_is_lost, 4}}};
	return suite_run(&suite, tests);
}

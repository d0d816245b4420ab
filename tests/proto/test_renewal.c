/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/renewal.c, through admission: what a thief of the receiver's key can make it believe.
 * He has the tags of every pair, and no signature.
 */
#include "proto/wire/renewal.h"

#include <check.h>
#include <stddef.h>
#include <string.h>

#include "tests/proto/pages.h"
#include "tests/proto/sealed.h"
#include "tests/suite.h"

enum { SENDER = 1, LEASE_MS = 200 };

struct scene {
	struct admission admission;
	struct replay_window heard[MEMBERS_MAX];
	struct instant now;
	struct heartbeat page; /* what is sent next */
	bool is_bare;
};

/* The voter's page for an owner with id 10; `number` 0: with its role in full. */
static struct scene scene_of(uint8_t number)
{
	struct scene s = {.admission = sealed_admission(), .now = {INT64_C(1000000000000)}};
	s.admission.lease = span_ms(LEASE_MS);
	s.page = page_plain();
	s.page.sender = 10 + SENDER;
	s.page.timing = (struct timing){
	    .heartbeat = span_ms(20), .lease = span_ms(LEASE_MS), .release = span_ms(50)};
	s.page.has_clock = s.page.has_requests = true;
	s.page.roles_id = 77;
	s.page.host = (struct host_report){1, "0.1.0"};
	s.page.echoes[s.page.echo_count++] =
	    (struct echo){.member = 10, .stamp = {3, 50}, .path_count = 1};
	s.page.roles[s.page.role_count++] = (struct role_report){
	    .role = 5,
	    .number = number,
	    .is_candidate = true,
	    .holder = 10,
	    .granted = 4,
	    .by = {3, 49},
	    .top = 4,
	    .record = {.epoch = 4},
	};
	return s;
}

/* As from one heartbeat to the next. */
static void pass_time(struct scene *s, int64_t ms)
{
	s->now = instant_plus(s->now, span_ms(ms));
	s->page.stamp.seq++;
	s->page.clock = instant_plus(s->page.clock, span_ms(ms));
	s->page.host.wall_ms += (uint64_t)ms;
	s->page.echoes[0].stamp.seq += 2;
	s->page.echoes[0].age_us += 17;
	s->page.echoes[0].paths[0].age_us += 17;
	s->page.roles[0].by.seq++;
}

static enum refusal arrive(struct scene *s, uint8_t signer, bool is_paired)
{
	const struct keys keys = sealed_keys(signer);
	struct datagram datagram = sealed_page(&s->page, &keys.secret);
	struct heartbeat page;
	uint8_t sender;
	if (s->is_bare)
		auth_leave_bare(datagram.bytes, datagram.length - WIRE_TRAILER_BYTES);
	if (s->is_bare && !is_paired)
		(void)auth_tag(datagram.bytes, datagram.length - WIRE_TRAILER_BYTES,
		               &s->admission.tag_keys[0]);
	if (is_paired)
		(void)auth_tag(datagram.bytes, datagram.length - WIRE_TRAILER_BYTES,
		               &s->admission.pairs[SENDER].from[0]);
	const enum refusal result = admission_receive(
	    &s->admission, datagram.bytes, datagram.length,
	    (struct arrival){.source = SENDER, .at = s->now}, s->heard, &page, &sender, NULL);
	if (result == REFUSAL_NONE) {
		replay_window_add(&s->heard[sender], page.stamp);
		ck_assert_uint_eq(page.roles[0].by.seq, s->page.roles[0].by.seq);
	}
	return result;
}

static void sign(struct scene *s, int64_t after_ms)
{
	pass_time(s, after_ms);
	ck_assert_int_eq(arrive(s, SENDER, true), REFUSAL_NONE);
}

static enum refusal forge(struct scene *s, int64_t after_ms)
{
	pass_time(s, after_ms);
	return arrive(s, 0, true);
}

START_TEST(a_renewal_needs_no_signature_for_one_lease)
{
	struct scene s = scene_of((uint8_t)_i);
	ck_assert_int_eq(forge(&s, 0), REFUSAL_BAD_SIGNATURE);
	sign(&s, 0);
	ck_assert_int_eq(forge(&s, LEASE_MS / 2), REFUSAL_NONE);
	ck_assert_int_eq(forge(&s, LEASE_MS / 2 - 1), REFUSAL_NONE);
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
	sign(&s, 1);
	ck_assert_int_eq(forge(&s, 1), REFUSAL_NONE);
}
END_TEST

START_TEST(the_shorter_lease_of_the_two_counts)
{
	struct scene s = scene_of(0);
	*(_i == 0 ? &s.admission.lease : &s.page.timing.lease) = span_ms(10 * LEASE_MS);
	sign(&s, 0);
	ck_assert_int_eq(forge(&s, LEASE_MS), REFUSAL_BAD_SIGNATURE);
}
END_TEST

/* Each stays valid with the lowest bit of its first byte flipped. */
static const size_t CHANGES[] = {
    offsetof(struct heartbeat, stamp.incarnation),
    offsetof(struct heartbeat, voters),
    offsetof(struct heartbeat, config),
    offsetof(struct heartbeat, paused),
    offsetof(struct heartbeat, pause_counter),
    offsetof(struct heartbeat, relearning),
    offsetof(struct heartbeat, state_id),
    offsetof(struct heartbeat, abstaining),
    offsetof(struct heartbeat, leaving),
    offsetof(struct heartbeat, unsure_epoch),
    offsetof(struct heartbeat, has_requests),
    offsetof(struct heartbeat, echoes[0].stamp.incarnation),
    offsetof(struct heartbeat, roles[0].claim_epoch),
    offsetof(struct heartbeat, roles[0].unfit),
    offsetof(struct heartbeat, roles[0].phase),
    offsetof(struct heartbeat, roles[0].fences),
    offsetof(struct heartbeat, roles[0].holder),
    offsetof(struct heartbeat, roles[0].granted),
    offsetof(struct heartbeat, roles[0].by.incarnation),
    offsetof(struct heartbeat, roles[0].endless),
    offsetof(struct heartbeat, roles[0].top),
    offsetof(struct heartbeat, roles[0].record.epoch),
    offsetof(struct heartbeat, roles[0].record.counter),
    offsetof(struct heartbeat, roles[0].record.wanted),
};
enum { CHANGE_COUNT = sizeof CHANGES / sizeof CHANGES[0] };

START_TEST(a_change_needs_a_signature)
{
	struct scene s = scene_of((uint8_t)(_i / CHANGE_COUNT));
	s.page.stamp.incarnation = 2;
	sign(&s, 0);
	((uint8_t *)&s.page)[CHANGES[_i % CHANGE_COUNT]] ^= 1;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
	sign(&s, 1);
}
END_TEST

START_TEST(a_command_needs_a_signature)
{
	struct scene s = scene_of(0);
	sign(&s, 0);
	s.page.requests[s.page.request_count++] =
	    (struct request){.id = 1, .kind = REQUEST_STOP, .role = 5};
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
	sign(&s, 1);
}
END_TEST

START_TEST(a_claim_cannot_be_taken_back_with_what_was_signed_before_it)
{
	struct scene s = scene_of((uint8_t)_i);
	s.page.roles[0].claim_epoch = 4;
	sign(&s, 0);
	s.page.roles[0].claim = CLAIM_HOLDING;
	sign(&s, 1);
	s.page.roles[0].claim = CLAIM_NONE;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
}
END_TEST

START_TEST(a_number_far_ahead_needs_a_signature)
{
	struct scene s = scene_of(0);
	sign(&s, 0);
	s.page.stamp.seq += 1000;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
	sign(&s, 1);
}
END_TEST

START_TEST(under_an_open_tag_each_page_needs_a_signature)
{
	struct scene s = scene_of(0);
	ck_assert_int_eq(arrive(&s, SENDER, false), REFUSAL_NONE);
	pass_time(&s, 1);
	ck_assert_int_eq(arrive(&s, 0, false), REFUSAL_BAD_SIGNATURE);
}
END_TEST

START_TEST(zeros_for_a_signature_are_worth_no_more_than_a_wrong_one)
{
	struct scene s = scene_of(0);
	s.is_bare = true;
	ck_assert_int_eq(arrive(&s, 0, false), REFUSAL_BAD_SIGNATURE);
	ck_assert_int_eq(forge(&s, 0), REFUSAL_REPLAY);
	s.is_bare = false;
	sign(&s, 0);
	s.is_bare = true;
	s.page.paused = true;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_REPLAY);
	s.page.paused = false;
	ck_assert_int_eq(forge(&s, LEASE_MS - 2), REFUSAL_NONE);
	ck_assert_int_eq(forge(&s, 1), REFUSAL_REPLAY);
}
END_TEST

START_TEST(a_signed_page_that_was_overtaken_does_not_undo_a_change)
{
	struct scene s = scene_of(0);
	sign(&s, 0);
	pass_time(&s, 1);
	const struct heartbeat late = s.page;
	s.page.paused = true;
	sign(&s, 1);
	const struct heartbeat newest = s.page;
	s.page = late;
	ck_assert_int_eq(arrive(&s, SENDER, true), REFUSAL_NONE);
	s.page = newest;
	s.is_bare = true;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_NONE);
	s.page.paused = false;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_REPLAY);
}
END_TEST

START_TEST(a_new_incarnation_is_renewed_from_its_own_first_number)
{
	struct scene s = scene_of(0);
	s.page.stamp.seq = 1000;
	sign(&s, 0);
	s.page.stamp = (struct stamp){s.page.stamp.incarnation + 1, 1};
	sign(&s, 1);
	ck_assert_int_eq(forge(&s, 1), REFUSAL_NONE);
}
END_TEST

/* A later incarnation would silence the real member here, even after the key was replaced. */
START_TEST(a_witness_needs_a_signature_only_for_a_new_incarnation)
{
	struct scene s = scene_of(0);
	s.admission.trusts_pairs = true;
	ck_assert_int_eq(forge(&s, 0), REFUSAL_BAD_SIGNATURE);
	sign(&s, 0);
	s.page.paused = true;
	ck_assert_int_eq(forge(&s, 10 * LEASE_MS), REFUSAL_NONE);
	s.page.stamp.incarnation++;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
	sign(&s, 1);
}
END_TEST

START_TEST(a_witness_checks_the_signature_under_an_open_tag)
{
	struct scene s = scene_of(0);
	s.admission.trusts_pairs = true;
	ck_assert_int_eq(arrive(&s, SENDER, false), REFUSAL_NONE);
	pass_time(&s, 1);
	ck_assert_int_eq(arrive(&s, 0, false), REFUSAL_BAD_SIGNATURE);
	ck_assert_int_eq(arrive(&s, SENDER, false), REFUSAL_NONE);
}
END_TEST

START_TEST(a_pair_tag_does_not_excuse_nonsense)
{
	struct scene s = scene_of(0);
	sign(&s, 0);
	pass_time(&s, 1);
	s.page.roles[0].granted = 0;
	ck_assert_int_eq(arrive(&s, SENDER, true), REFUSAL_MALFORMED);
	s.admission.trusts_pairs = true;
	ck_assert_int_eq(arrive(&s, SENDER, true), REFUSAL_MALFORMED);
}
END_TEST

START_TEST(an_unsigned_page_that_renews_nothing_is_no_sign_of_life)
{
	struct scene s = scene_of(0);
	s.is_bare = true;
	ck_assert_int_eq(forge(&s, 0), REFUSAL_REPLAY);
	ck_assert(!session_is_heard(&s.admission.pairs[SENDER], s.now));
}
END_TEST

/* With a second echo, a second role, and every timer that a page can have. */
static struct scene scene_with_timers(void)
{
	struct scene s = scene_of(0);
	struct role_report *role = &s.page.roles[s.page.role_count++];
	*role = s.page.roles[0];
	role->role++;
	role->claim = CLAIM_HOLDING;
	role->claim_epoch = 4;
	role->in_maintenance = true;
	role->maintenance_s = 60;
	s.page.echoes[s.page.echo_count++] = (struct echo){.member = 12, .stamp = {1, 1}};
	s.page.relearned_ms = 100;
	s.page.disarm = (struct disarm_report){.counter = 1, .by = 10, .left_ms = 100};
	s.page.dropouts = (struct dropout_report){.member = 12, .count = 1, .ago_ms = 100};
	return s;
}

START_TEST(running_timers_need_no_signature)
{
	struct scene s = scene_with_timers();
	sign(&s, 0);
	s.page.echoes[1].stamp.seq++;
	s.page.roles[1].by.seq++;
	s.page.roles[1].maintenance_s--;
	s.page.relearned_ms++;
	s.page.disarm.left_ms--;
	s.page.dropouts.ago_ms++;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_NONE);
}
END_TEST

START_TEST(the_end_of_a_timer_needs_a_signature)
{
	struct scene s = scene_with_timers();
	sign(&s, 0);
	s.page.roles[1].maintenance_s = 0;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
	sign(&s, 1);
	s.page.disarm.left_ms = 0;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
	sign(&s, 1);
	s.page.relearned_ms = UINT32_MAX;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
}
END_TEST

START_TEST(resources_matches_and_receipts_need_no_signature)
{
	struct scene s = scene_of(0);
	sign(&s, 0);
	s.page.resources[s.page.resource_count++] = (struct resource_report){.role = 5};
	s.page.matches[s.page.match_count++] = (struct match_report){.match = 6};
	s.page.receipt = (struct receipt){12, 1, 1, LEASE_MS};
	ck_assert_int_eq(forge(&s, 1), REFUSAL_NONE);
}
END_TEST

START_TEST(another_version_of_the_program_needs_a_signature)
{
	struct scene s = scene_of(0);
	sign(&s, 0);
	s.page.host.version[0]++;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
}
END_TEST

START_TEST(an_overtaken_page_is_renewed_once_the_later_signature_has_expired)
{
	struct scene s = scene_of(0);
	s.page.stamp.seq = 20;
	sign(&s, 0);
	s.page.stamp.seq = 10;
	sign(&s, LEASE_MS);
	ck_assert_int_eq(forge(&s, 1), REFUSAL_NONE);
}
END_TEST

START_TEST(a_brief_vote_cannot_be_moved_to_another_role)
{
	struct scene s = scene_of(1);
	sign(&s, 0);
	s.page.roles[0].number++;
	ck_assert_int_eq(forge(&s, 1), REFUSAL_BAD_SIGNATURE);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_command_needs_a_signature,
	    a_witness_needs_a_signature_only_for_a_new_incarnation,
	    zeros_for_a_signature_are_worth_no_more_than_a_wrong_one,
	    a_signed_page_that_was_overtaken_does_not_undo_a_change,
	    a_new_incarnation_is_renewed_from_its_own_first_number,
	    a_number_far_ahead_needs_a_signature,
	    under_an_open_tag_each_page_needs_a_signature,
	    a_witness_checks_the_signature_under_an_open_tag,
	    a_pair_tag_does_not_excuse_nonsense,
	    an_unsigned_page_that_renews_nothing_is_no_sign_of_life,
	    running_timers_need_no_signature,
	    the_end_of_a_timer_needs_a_signature,
	    resources_matches_and_receipts_need_no_signature,
	    another_version_of_the_program_needs_a_signature,
	    an_overtaken_page_is_renewed_once_the_later_signature_has_expired,
	    a_brief_vote_cannot_be_moved_to_another_role,
	};
	const struct suite suite = {
	    .name = "renewal",
	    .loops = {{a_renewal_needs_no_signature_for_one_lease, 2},
	              {the_shorter_lease_of_the_two_counts, 2},
	              {a_change_needs_a_signature, 2 * CHANGE_COUNT},
	              {a_claim_cannot_be_taken_back_with_what_was_signed_before_it, 2}},
	};
	return suite_run(&suite, tests);
}

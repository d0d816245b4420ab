/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/admission.c: two members exchange heartbeats, and others disturb them.
 */
#include "proto/wire/admission.h"

#include <check.h>
#include <string.h>

#include "tests/proto/pages.h"
#include "tests/proto/sealed.h"
#include "tests/suite.h"

enum { NEXT_KEY = 9, COUNT_AT = 17, SIGNATURE_AT = 19 };

struct end {
	uint8_t self;
	struct keys keys;
	struct heartbeat page; /* the last that it has made */
	struct statement statement;
	struct admission admission;
	struct replay_window heard[MEMBERS_MAX];
};

/* Unless a test says otherwise, b sends and a receives. */
static struct end a, b;
static struct instant now;

/* What the last datagram brought. */
static struct {
	struct message message;
	unsigned pages;
	struct heartbeat page;
	struct error error;
} got;

static void start(struct end *end, uint8_t self, uint32_t incarnation)
{
	memset(end, 0, sizeof *end);
	end->self = self;
	end->keys = sealed_keys(self);
	end->page = page_plain();
	end->page.sender = 10u + self;
	end->page.stamp = (struct stamp){incarnation, 100};
	sealed_admission(&end->admission, self);
}

static void setup(void)
{
	now = (struct instant){INT64_C(1000000000000)};
	start(&a, 0, 1);
	start(&b, 1, 1);
}

/* Makes a heartbeat, whose pages differ in `config`. */
static void speak(struct end *end, unsigned pages)
{
	for (unsigned i = 0; i < pages; i++) {
		end->page.stamp.seq++;
		end->page.config = i;
		ck_assert(statement_add(&end->statement, &end->page, &end->keys.secret, NULL) ==
		          CODE_OK);
	}
	ck_assert(statement_finish(&end->statement));
}

static struct end *other(const struct end *end)
{
	return end == &a ? &b : &a;
}

static struct datagram sealed(const struct end *from, uint8_t index)
{
	struct datagram datagram;
	datagram.length = admission_seal(&from->admission.peers[other(from)->self],
	                                 &from->statement, index, now, datagram.bytes);
	return datagram;
}

/* The first datagram of the next heartbeat of b. */
static struct datagram next(unsigned pages)
{
	speak(&b, pages);
	return sealed(&b, 0);
}

/* As the daemon does it. Returns the last verdict. */
static enum refusal arrive(struct end *to, struct datagram datagram, uint8_t source, uint8_t path)
{
	memset(&got.message, 0xa5, sizeof got.message);
	got.message.reader.next = 1;
	got.pages = 0;
	enum refusal refusal = admission_open(
	    &to->admission, datagram.bytes, datagram.length,
	    (struct arrival){.source = source, .path = path, .at = now}, &got.message);
	if (refusal != REFUSAL_NONE)
		return refusal;
	for (; admission_has_page(&got.message); got.pages++) {
		got.page.stamp = (struct stamp){0};
		refusal = admission_next_page(&to->admission, &got.message, to->heard, &got.page,
		                              &got.error);
		if (refusal == REFUSAL_NONE)
			replay_window_add(&to->heard[source], got.page.stamp);
	}
	return refusal;
}

static enum refusal offer_on(uint8_t path, struct datagram datagram)
{
	return arrive(&a, datagram, b.self, path);
}

static enum refusal offer(struct datagram datagram)
{
	return offer_on(0, datagram);
}

/* A whole heartbeat arrives. Returns whether it was a renewal. */
static bool beat(struct end *from, unsigned pages)
{
	struct datagram datagram;
	unsigned arrived = 0;

	speak(from, pages);
	for (uint8_t i = 0; (datagram = sealed(from, i)).length > 0; i++) {
		ck_assert_int_eq(arrive(other(from), datagram, from->self, 0), REFUSAL_NONE);
		arrived += got.pages;
	}
	ck_assert_uint_eq(arrived, pages);
	ck_assert(page_equal(&got.page, &from->page));
	return got.message.bytes[0] == MESSAGE_RENEWAL;
}

static void settle(unsigned pages)
{
	ck_assert(!beat(&b, pages));
	beat(&a, 1);
	ck_assert(beat(&b, pages));
}

/* What a thief of the receiver's key can do: open it, change it, and seal it again. */
static struct datagram unsealed(struct datagram datagram)
{
	struct datagram message;
	message.length = envelope_open(a.admission.peers[1].session.from, datagram.bytes,
	                               datagram.length, message.bytes);
	return message;
}

static struct datagram resealed(struct datagram message)
{
	return sealed_message(a.admission.peers[1].session.from, message.bytes, message.length);
}

static struct datagram with_bad_signature(struct datagram datagram)
{
	struct datagram message = unsealed(datagram);
	message.bytes[SIGNATURE_AT] ^= 1;
	return resealed(message);
}

/* Refused, and nothing has changed but one counter and the limit of pages. */
static enum refusal harmless(struct datagram datagram)
{
	struct admission_peer *peer = &a.admission.peers[b.self], before;

	memcpy(&before, peer, sizeof before);
	const enum refusal refusal = offer(datagram);
	ck_assert_int_gt(refusal, REFUSAL_TWIN);
	before.refused[refusal]++;
	before.pages_full_at = peer->pages_full_at;
	ck_assert(memcmp(&before, peer, sizeof before) == 0);
	return refusal;
}

/* --- the envelope */

START_TEST(every_other_member_is_let_in_and_nothing_is_counted)
{
	for (uint8_t member = 1; member < SEALED_MEMBERS; member++) {
		start(&b, member, 1);
		settle(1);
		for (size_t i = 0; i < REFUSALS; i++)
			ck_assert_uint_eq(a.admission.peers[member].refused[i], 0);
	}
}
END_TEST

START_TEST(a_mismatch_lasts_until_an_envelope_opens)
{
	struct datagram datagram =
	    sealed_message(a.admission.peers[1].session.from, (const uint8_t[]){9}, 1);
	const struct arrival arrival = {.source = 1};
	struct message message;

	for (unsigned i = 0; i < 2; i++) {
		datagram.bytes[datagram.length - 1] ^= 1;
		(void)admission_open(&a.admission, datagram.bytes, datagram.length, arrival,
		                     &message);
		ck_assert_int_eq(admission_mismatch(&a.admission, 1, arrival.at),
		                 i == 0 ? REFUSAL_BAD_TAG : REFUSAL_NONE);
		ck_assert_int_eq(
		    admission_mismatch(&a.admission, 1, instant_plus(arrival.at, span_ms(10000))),
		    REFUSAL_NONE);
	}
}
END_TEST

START_TEST(junk_does_not_hide_a_mismatch)
{
	struct datagram datagram = next(1);

	datagram.bytes[datagram.length - 1] ^= 1;
	ck_assert_int_eq(offer(datagram), REFUSAL_BAD_TAG);
	ck_assert_int_eq(offer((struct datagram){1, {0}}), REFUSAL_JUNK);
	ck_assert_int_eq(admission_mismatch(&a.admission, b.self, now), REFUSAL_BAD_TAG);
}
END_TEST

START_TEST(a_stranger_leaves_no_mismatch)
{
	start(&b, 2, 1);
	a.admission.member_count = 2;
	ck_assert_int_eq(arrive(&a, next(1), 2, 0), REFUSAL_UNKNOWN_MEMBER);
	for (uint8_t member = 0; member < MEMBERS_MAX; member++)
		ck_assert_int_eq(admission_mismatch(&a.admission, member, now), REFUSAL_NONE);
}
END_TEST

/* Fault 57: members of neighbouring versions. */
START_TEST(another_minor_version_is_let_in)
{
	b.page.minor = 99;
	settle(1);
	ck_assert_uint_eq(got.page.minor, 99);
}
END_TEST

/* Fault 59: mutated datagrams. */
START_TEST(every_single_flipped_bit_is_refused_and_changes_only_a_counter)
{
	const struct datagram good = next(1);

	for (size_t bit = 0; bit < 8 * good.length; bit++) {
		const size_t at = bit / 8;
		const enum refusal expected = at < 4    ? REFUSAL_JUNK
		                              : at < 5  ? REFUSAL_VERSION
		                              : at < 13 ? REFUSAL_WRONG_CLUSTER
		                              : at < 17 ? REFUSAL_UNKNOWN_MEMBER
		                                        : REFUSAL_BAD_TAG;
		struct datagram bad = good;
		bad.bytes[at] ^= (uint8_t)(1u << bit % 8);
		ck_assert_int_eq(harmless(bad), expected);
	}
	ck_assert_int_eq(offer(good), REFUSAL_NONE);
}
END_TEST

START_TEST(a_datagram_cut_at_any_length_is_refused)
{
	for (struct datagram cut = next(1); cut.length-- > 0;)
		ck_assert_int_eq(harmless(cut), cut.length < 50 ? REFUSAL_JUNK : REFUSAL_BAD_TAG);
}
END_TEST

/* Fault 58: a member that the change of keys forgot. */
START_TEST(a_sender_nobody_lists_is_counted_for_the_address_it_came_from)
{
	start(&b, 2, 1);
	a.admission.member_count = 2;
	for (uint8_t source = 1; source <= 2; source++)
		ck_assert_int_eq(arrive(&a, next(1), source, 0), REFUSAL_UNKNOWN_MEMBER);
	ck_assert_int_eq(arrive(&a, next(1), NO_MEMBER, 0), REFUSAL_UNKNOWN_MEMBER);
	ck_assert_uint_eq(a.admission.peers[1].refused[REFUSAL_UNKNOWN_MEMBER], 1);
	ck_assert_uint_eq(a.admission.refused_strangers[REFUSAL_UNKNOWN_MEMBER], 2);
}
END_TEST

/* Fault 61: a copy of a member at another address. */
START_TEST(a_member_at_an_address_that_is_not_its_own_is_refused)
{
	ck_assert_int_eq(arrive(&a, next(1), 2, 0), REFUSAL_SOURCE);
	start(&b, 2, 1);
	ck_assert_int_eq(arrive(&a, next(1), 1, 0), REFUSAL_SOURCE);
	ck_assert_int_eq(arrive(&a, next(1), NO_MEMBER, 0), REFUSAL_SOURCE);
	ck_assert_uint_eq(a.admission.peers[2].refused[REFUSAL_SOURCE], 2);
	speak(&a, 1);
	ck_assert_int_eq(arrive(&b, sealed(&a, 0), 1, 0), REFUSAL_SOURCE);
}
END_TEST

START_TEST(two_members_with_one_pseudonym_are_told_apart_by_address)
{
	start(&b, 2, 1);
	a.admission.peers[1].session.from->pseudonyms =
	    a.admission.peers[2].session.from->pseudonyms;
	settle(1);
}
END_TEST

START_TEST(our_own_datagram_reflected_is_refused)
{
	speak(&a, 1);
	ck_assert_int_eq(harmless(sealed(&a, 0)), REFUSAL_WRONG_CLUSTER);
}
END_TEST

/* Those of the member itself, of a passive witness, and the place for a second key. */
START_TEST(keys_that_were_never_set_seal_and_open_nothing)
{
	struct channel zeros = {.pseudonyms.cluster = a.admission.pseudonym};
	struct datagram datagram = unsealed(next(1));

	ck_assert_int_eq(arrive(&a, sealed_message(&zeros, datagram.bytes, datagram.length), 0, 0),
	                 REFUSAL_UNKNOWN_MEMBER);
	zeros.pseudonyms = a.admission.peers[1].session.from->pseudonyms;
	ck_assert_int_eq(harmless(sealed_message(&zeros, datagram.bytes, datagram.length)),
	                 REFUSAL_BAD_TAG);
	ck_assert_uint_eq(
	    admission_seal(&b.admission.peers[1], &b.statement, 0, now, datagram.bytes), 0);
}
END_TEST

START_TEST(a_query_or_a_message_of_a_later_version_is_handed_on_without_pages)
{
	for (uint8_t kind = MESSAGE_QUERY; kind <= MESSAGE_REPLY + 1; kind++) {
		ck_assert_int_eq(offer(resealed((struct datagram){1, {kind}})), REFUSAL_NONE);
		ck_assert(got.pages == 0 && got.message.length == 1 &&
		          got.message.bytes[0] == kind);
	}
}
END_TEST

/* --- rotation */

static void list_both_keys(void)
{
	const struct public_key both[] = {sealed_keys(1).public, sealed_keys(NEXT_KEY).public};
	session_begin(&a.admission.peers[1].session, (struct session_names){"test", "a", "b"},
	              &a.keys.secret, both, 2);
}

static void restart_with_next_key(void)
{
	start(&b, 1, 2);
	b.keys = sealed_keys(NEXT_KEY);
	b.admission.pseudonym = envelope_pseudonym(&b.keys.public, "test");
	session_begin(&b.admission.peers[0].session, (struct session_names){"test", "b", "a"},
	              &b.keys.secret, &a.keys.public, 1);
}

/* Fault 58: keys are changed one after the other. */
START_TEST(during_a_rotation_both_keys_of_a_member_are_good)
{
	list_both_keys();
	settle(1);
	const struct datagram late = next(1);
	restart_with_next_key();
	settle(1);
	ck_assert_int_eq(harmless(late), REFUSAL_REPLAY);
	beat(&a, 1);
	beat(&a, 1);
}
END_TEST

START_TEST(a_key_that_is_not_listed_is_refused)
{
	restart_with_next_key();
	ck_assert_int_eq(harmless(next(1)), REFUSAL_BAD_TAG);
}
END_TEST

START_TEST(an_unheard_member_gets_whole_heartbeats_for_each_key_in_turn)
{
	list_both_keys();
	for (unsigned turn = 0; turn < 4; turn++) {
		speak(&a, 2);
		for (uint8_t i = 0; i < 2; i++)
			ck_assert_int_eq(arrive(&b, sealed(&a, i), 0, 0),
			                 turn % 2 == 0 ? REFUSAL_NONE : REFUSAL_WRONG_CLUSTER);
	}
}
END_TEST

START_TEST(a_key_is_remembered_for_ten_seconds_or_five_heartbeats)
{
	const struct session *session = &a.admission.peers[1].session;

	beat(&b, 1);
	ck_assert_int_eq(instant_since(session->heard_until, now).ns, span_ms(10000).ns);
	b.page.timing.heartbeat = b.page.timing.lease = span_ms(3000);
	beat(&b, 1);
	ck_assert_int_eq(instant_since(session->heard_until, now).ns, span_ms(15000).ns);
}
END_TEST

/* --- replays and twins */

/* Fault 21: a recorded datagram is played again. */
START_TEST(what_was_heard_is_a_replay)
{
	const struct datagram page = next(1);
	ck_assert_int_eq(offer(page), REFUSAL_NONE);
	beat(&a, 1);
	const struct datagram renewal = next(1);
	ck_assert_int_eq(offer(renewal), REFUSAL_NONE);

	for (unsigned i = 0; i < 2 * LOSS_WINDOW; i++) {
		ck_assert_int_eq(harmless(page), REFUSAL_REPLAY);
		ck_assert_int_eq(harmless(renewal), REFUSAL_REPLAY);
		beat(&b, 1);
	}
	sealed_admission(&a.admission, 0);
	ck_assert_int_eq(harmless(page), REFUSAL_REPLAY);
}
END_TEST

START_TEST(the_copy_over_each_other_path_is_a_twin_once)
{
	speak(&b, 2);
	const struct datagram second = sealed(&b, 1);

	for (uint8_t path = PATHS_MAX; path-- > 0;) {
		ck_assert_int_eq(offer_on(path, second),
		                 path == PATHS_MAX - 1 ? REFUSAL_NONE : REFUSAL_TWIN);
		ck_assert(got.pages == 1 && stamp_equal(got.page.stamp, b.page.stamp));
		for (uint8_t seen = path; seen < PATHS_MAX; seen++)
			ck_assert_int_eq(offer_on(seen, second), REFUSAL_REPLAY);
	}
	ck_assert_uint_eq(a.admission.peers[1].refused[REFUSAL_TWIN], PATHS_MAX - 1);
}
END_TEST

START_TEST(the_twin_of_a_renewal_names_all_its_pages_even_after_a_change)
{
	settle(3);
	const struct datagram renewal = sealed(&b, 0);
	const struct stamp last = b.page.stamp;

	beat(&b, 2);
	ck_assert_int_eq(offer_on(1, renewal), REFUSAL_TWIN);
	ck_assert(got.pages == 3 && stamp_equal(got.page.stamp, last));
}
END_TEST

START_TEST(twins_are_known_for_the_last_64_datagrams)
{
	static struct datagram sent[1 + LOSS_WINDOW];

	settle(2);
	for (size_t i = 0; i <= LOSS_WINDOW; i++) {
		sent[i] = next(2);
		ck_assert_int_eq(offer(sent[i]), REFUSAL_NONE);
		ck_assert_uint_eq(got.message.id & 1, 1);
	}
	for (size_t i = 0; i <= LOSS_WINDOW; i++)
		ck_assert_int_eq(offer_on(1, sent[i]), i == 0 ? REFUSAL_REPLAY : REFUSAL_TWIN);
}
END_TEST

START_TEST(the_same_stamp_with_other_content_is_no_twin)
{
	beat(&b, 1);
	b.page.stamp.seq--;
	b.page.disarm.left_ms++;
	ck_assert_int_eq(offer_on(1, next(1)), REFUSAL_REPLAY);
}
END_TEST

/* --- signatures and content */

START_TEST(a_change_needs_a_signature_and_a_forgery_is_not_remembered)
{
	settle(1);
	const struct datagram renewal = next(1);
	b.page.paused = true;
	const struct datagram change = next(1);

	for (unsigned i = 0; i < 2; i++)
		ck_assert_int_eq(harmless(with_bad_signature(change)), REFUSAL_BAD_SIGNATURE);
	ck_assert_int_eq(offer(renewal), REFUSAL_NONE);
	ck_assert(!got.page.paused);
	ck_assert_int_eq(offer(change), REFUSAL_NONE);
}
END_TEST

START_TEST(a_statement_is_verified_only_once)
{
	beat(&b, 1);
	ck_assert_int_eq(offer(with_bad_signature(next(1))), REFUSAL_NONE);
}
END_TEST

START_TEST(a_signature_serves_for_one_block_of_sequence_numbers)
{
	settle(1);
	b.page.stamp.seq = 0xfffe;
	ck_assert(beat(&b, 1));
	ck_assert_int_eq(harmless(with_bad_signature(next(1))), REFUSAL_BAD_SIGNATURE);
	settle(1);
}
END_TEST

/* What the manual admits under A STOLEN KEY. */
START_TEST(a_thief_of_the_receivers_key_can_repeat_an_old_statement_within_its_block)
{
	struct datagram old = unsealed(next(1));
	uint8_t *body = old.bytes + SIGNATURE_AT + AUTH_SIGNATURE_BYTES;

	b.page.paused = true;
	beat(&b, 1);
	memset(body + wire_statement_bytes(body, WIRE_BODY_BYTES), 0xff, 2);
	ck_assert_int_eq(offer(resealed(old)), REFUSAL_NONE);
	ck_assert(!got.page.paused);
	ck_assert_int_eq(offer(next(1)), REFUSAL_REPLAY);
	b.page.stamp.seq = 0xffff;
	settle(1);
}
END_TEST

START_TEST(a_statement_for_another_cluster_or_member_is_refused)
{
	b.page.cluster++;
	ck_assert_int_eq(harmless(next(1)), REFUSAL_MALFORMED);
	b.page.cluster--;
	b.page.sender++;
	ck_assert_int_eq(harmless(next(1)), REFUSAL_MALFORMED);
	ck_assert_ptr_nonnull(strstr(got.error.text, "another cluster or sender"));
}
END_TEST

START_TEST(a_signed_page_that_says_nonsense_is_refused_with_the_reason)
{
	b.page.timing.heartbeat.ns = 0;
	ck_assert_int_eq(harmless(next(1)), REFUSAL_MALFORMED);
	ck_assert_ptr_nonnull(strstr(got.error.text, "its interval of 0 ns"));
}
END_TEST

START_TEST(an_authentic_page_or_renewal_cut_at_any_length_is_malformed)
{
	for (unsigned kind = MESSAGE_PAGE; kind <= MESSAGE_RENEWAL; kind++) {
		struct datagram cut = unsealed(next(1));
		ck_assert_uint_eq(cut.bytes[0], kind);
		while (--cut.length > 0)
			ck_assert_int_eq(harmless(resealed(cut)), REFUSAL_MALFORMED);
		beat(&b, 1);
		beat(&a, 1);
	}
}
END_TEST

START_TEST(pages_of_one_member_are_limited_and_replays_do_not_count)
{
	settle(2);
	const struct datagram old = next(2);
	b.page.stamp.seq += LOSS_WINDOW;
	now = instant_plus(now, span_ms(100));

	for (unsigned i = 0; i < 250; i++) {
		beat(&b, 2);
		ck_assert_int_eq(offer(old), REFUSAL_REPLAY);
	}
	now = instant_plus(now, span_us(499));
	ck_assert_int_eq(harmless(next(2)), REFUSAL_TOO_MANY);
	ck_assert_uint_eq(got.pages, 1);
	now = instant_plus(now, span_us(501));
	beat(&b, 2);
	start(&b, 2, 1);
	settle(2);
}
END_TEST

/* --- confirmations */

START_TEST(a_statement_is_confirmed_when_each_page_has_arrived_in_any_heartbeat)
{
	for (uint8_t i = 0; i < STATEMENT_PAGES_MAX; i++) {
		speak(&b, STATEMENT_PAGES_MAX);
		ck_assert_int_eq(offer(sealed(&b, i)), REFUSAL_NONE);
		beat(&a, 1);
	}
	ck_assert(beat(&b, STATEMENT_PAGES_MAX));
}
END_TEST

START_TEST(a_renewal_of_what_the_receiver_does_not_hold_is_refused)
{
	settle(2);
	struct datagram longer = unsealed(next(2));
	longer.bytes[COUNT_AT]++;
	ck_assert_int_eq(harmless(resealed(longer)), REFUSAL_REPLAY);

	b.page.paused = true;
	const struct datagram first = next(2), second = sealed(&b, 1);
	b.admission.peers[0].confirmation.ours = b.statement.digest;
	const struct datagram renewal = next(2);
	ck_assert_int_eq(harmless(renewal), REFUSAL_REPLAY);
	ck_assert_int_eq(offer(second), REFUSAL_NONE);
	ck_assert_int_eq(harmless(renewal), REFUSAL_REPLAY);
	ck_assert_int_eq(offer(first), REFUSAL_NONE);
	ck_assert_int_eq(offer(renewal), REFUSAL_NONE);
}
END_TEST

START_TEST(what_a_change_has_overtaken_does_not_undo_it)
{
	const struct datagram page = next(1);
	settle(1);
	const struct datagram renewal = next(1);

	b.page.paused = true;
	settle(1);
	ck_assert_int_eq(harmless(renewal), REFUSAL_REPLAY);
	ck_assert_int_eq(offer(page), REFUSAL_NONE);
	ck_assert(beat(&a, 1));
	ck_assert(beat(&b, 1));
}
END_TEST

START_TEST(a_receiver_that_restarts_gets_pages_once_it_is_heard)
{
	settle(2);
	start(&a, 0, 2);
	ck_assert_int_eq(harmless(next(2)), REFUSAL_REPLAY);
	beat(&a, 1);
	settle(2);
}
END_TEST

/* It needs their echo to learn which incarnation would be heard. */
START_TEST(a_receiver_that_lost_its_disk_gets_pages_after_two_heartbeats)
{
	start(&a, 0, 5);
	settle(1);
	start(&a, 0, 1);
	now.ns += 2 * a.page.timing.heartbeat.ns - 1;
	speak(&a, 1);
	ck_assert_int_eq(arrive(&b, sealed(&a, 0), 0, 0), REFUSAL_REPLAY);
	ck_assert_int_eq(offer(next(1)), REFUSAL_REPLAY);
	now.ns++;
	ck_assert(!beat(&b, 1));
}
END_TEST

START_TEST(every_refusal_has_a_word_of_its_own)
{
	for (unsigned i = 0; i < REFUSALS; i++)
		for (unsigned j = 0; j < i; j++)
			ck_assert_str_ne(refusal_word((enum refusal)i),
			                 refusal_word((enum refusal)j));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    every_other_member_is_let_in_and_nothing_is_counted,
	    a_mismatch_lasts_until_an_envelope_opens,
	    junk_does_not_hide_a_mismatch,
	    a_stranger_leaves_no_mismatch,
	    another_minor_version_is_let_in,
	    every_single_flipped_bit_is_refused_and_changes_only_a_counter,
	    a_datagram_cut_at_any_length_is_refused,
	    a_sender_nobody_lists_is_counted_for_the_address_it_came_from,
	    a_member_at_an_address_that_is_not_its_own_is_refused,
	    two_members_with_one_pseudonym_are_told_apart_by_address,
	    our_own_datagram_reflected_is_refused,
	    keys_that_were_never_set_seal_and_open_nothing,
	    a_query_or_a_message_of_a_later_version_is_handed_on_without_pages,
	    during_a_rotation_both_keys_of_a_member_are_good,
	    a_key_that_is_not_listed_is_refused,
	    an_unheard_member_gets_whole_heartbeats_for_each_key_in_turn,
	    a_key_is_remembered_for_ten_seconds_or_five_heartbeats,
	    what_was_heard_is_a_replay,
	    the_copy_over_each_other_path_is_a_twin_once,
	    the_twin_of_a_renewal_names_all_its_pages_even_after_a_change,
	    twins_are_known_for_the_last_64_datagrams,
	    the_same_stamp_with_other_content_is_no_twin,
	    a_change_needs_a_signature_and_a_forgery_is_not_remembered,
	    a_statement_is_verified_only_once,
	    a_signature_serves_for_one_block_of_sequence_numbers,
	    a_thief_of_the_receivers_key_can_repeat_an_old_statement_within_its_block,
	    a_statement_for_another_cluster_or_member_is_refused,
	    a_signed_page_that_says_nonsense_is_refused_with_the_reason,
	    an_authentic_page_or_renewal_cut_at_any_length_is_malformed,
	    pages_of_one_member_are_limited_and_replays_do_not_count,
	    a_statement_is_confirmed_when_each_page_has_arrived_in_any_heartbeat,
	    a_renewal_of_what_the_receiver_does_not_hold_is_refused,
	    what_a_change_has_overtaken_does_not_undo_it,
	    a_receiver_that_restarts_gets_pages_once_it_is_heard,
	    a_receiver_that_lost_its_disk_gets_pages_after_two_heartbeats,
	    every_refusal_has_a_word_of_its_own,
	};
	return suite_run(&(struct suite){.name = "admission", .setup = setup}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/envelope.c: only the two of a pair can read or make what passes between them.
 */
#include "proto/wire/envelope.h"

#include <check.h>
#include <string.h>

#include "tests/proto/sealed.h"
#include "tests/suite.h"

enum { NONCE_AT = 17, NEXT_KEY = 9 };

static const uint8_t TEXT[] = "the owner of the role";
static const struct instant NOW = {1000};

static bool opens(const struct channel *channel, const struct datagram *datagram)
{
	uint8_t message[MESSAGE_BYTES];
	return envelope_open(channel, datagram->bytes, datagram->length, message) > 0;
}

/* Of member 0 with member 1, whose key is being replaced. */
static struct session rotating(void)
{
	const struct keys own = sealed_keys(0);
	const struct public_key both[] = {sealed_keys(1).public, sealed_keys(NEXT_KEY).public};
	struct session session;

	session_begin(&session, (struct session_names){"test", "a", "b"}, &own.secret, both, 2);
	return session;
}

START_TEST(a_message_of_any_length_arrives)
{
	const struct session sender = sealed_session(1, 0), receiver = sealed_session(0, 1);
	uint8_t sent[MESSAGE_BYTES], read[MESSAGE_BYTES];

	for (size_t length = 1; length <= MESSAGE_BYTES; length++) {
		struct envelope_head head;
		memset(sent, (int)length, length);
		const struct datagram datagram = sealed_message(sender.to, sent, length);
		ck_assert_int_eq(envelope_peek(datagram.bytes, datagram.length, &head), CODE_OK);
		ck_assert_uint_eq(head.pseudonyms.cluster, receiver.from->pseudonyms.cluster);
		ck_assert_uint_eq(head.pseudonyms.sender, receiver.from->pseudonyms.sender);
		ck_assert_uint_eq(head.id & 0xff, datagram.bytes[NONCE_AT + 7]);
		ck_assert_uint_eq(
		    envelope_open(receiver.from, datagram.bytes, datagram.length, read), length);
		ck_assert_mem_eq(read, sent, length);
	}
}
END_TEST

START_TEST(no_other_pair_opens_it_nor_the_other_direction)
{
	const struct session sender = sealed_session(1, 0);
	const struct datagram datagram = sealed_message(sender.to, TEXT, sizeof TEXT);

	for (uint8_t self = 0; self < SEALED_MEMBERS; self++)
		for (uint8_t peer = 0; peer < SEALED_MEMBERS; peer++) {
			const struct session session = sealed_session(self, peer);
			ck_assert(opens(session.from, &datagram) == (self == 0 && peer == 1));
		}
}
END_TEST

START_TEST(the_tag_covers_every_bit_and_the_head_too)
{
	const struct session sender = sealed_session(1, 0);
	struct datagram datagram = sealed_message(sender.to, TEXT, sizeof TEXT);

	for (size_t bit = 0; bit < 8 * datagram.length; bit++) {
		datagram.bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
		ck_assert(!opens(sender.to, &datagram));
		datagram.bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
	}
	ck_assert(opens(sender.to, &datagram));
}
END_TEST

/* Each copy of the session stands for a clone, or for a restart without a disk. */
START_TEST(a_nonce_repeats_only_with_its_message)
{
	const struct session start = sealed_session(1, 0);
	struct session clone = start;
	uint8_t message[MESSAGE_BYTES] = {0};
	const struct datagram first = sealed_message(clone.to, message, sizeof message);

	for (size_t i = 0; i < sizeof message; i++) {
		clone = start;
		message[i] = 1;
		const struct datagram other = sealed_message(clone.to, message, sizeof message);
		message[i] = 0;
		ck_assert_mem_ne(other.bytes + NONCE_AT, first.bytes + NONCE_AT, 8);
	}
	const struct datagram again = sealed_message(clone.to, message, sizeof message);
	ck_assert_mem_eq(again.bytes, first.bytes, DATAGRAM_BYTES);
}
END_TEST

START_TEST(copies_for_two_receivers_share_only_magic_and_version)
{
	const struct session one = sealed_session(1, 0), other = sealed_session(1, 2);
	const struct datagram a = sealed_message(one.to, TEXT, sizeof TEXT);
	const struct datagram b = sealed_message(other.to, TEXT, sizeof TEXT);

	for (size_t at = 5; at + 4 <= a.length; at++)
		ck_assert_mem_ne(a.bytes + at, b.bytes + at, 4);
}
END_TEST

START_TEST(a_glance_refuses_a_wrong_size_magic_or_version)
{
	uint8_t bytes[DATAGRAM_BYTES + 1] = {'F', 'O', 'V', 'D', WIRE_MAJOR};
	struct envelope_head head;

	for (size_t length = 0; length <= sizeof bytes; length++)
		ck_assert_int_eq(envelope_peek(bytes, length, &head),
		                 length >= 50 && length <= 1232 ? CODE_OK : CODE_INVALID);
	bytes[4]++;
	ck_assert_int_eq(envelope_peek(bytes, 50, &head), CODE_UNSUPPORTED);
	bytes[3]++;
	ck_assert_int_eq(envelope_peek(bytes, 50, &head), CODE_INVALID);
}
END_TEST

START_TEST(both_keys_are_tried_in_turn_unless_the_peer_is_heard)
{
	struct session session = rotating();

	for (unsigned turn = 0; turn < 4; turn++)
		ck_assert_ptr_eq(session_channel(&session, turn, NOW), &session.to[turn % 2]);
	session.key = 1;
	session.heard_until = (struct instant){NOW.ns + 1};
	ck_assert_ptr_eq(session_channel(&session, 0, NOW), &session.to[1]);
	ck_assert_ptr_eq(session_channel(&session, 0, session.heard_until), &session.to[0]);
}
END_TEST

static uint64_t digest_of(struct session session)
{
	uint64_t digest = 0;

	ck_assert(!session_digest(&session, TEXT, sizeof TEXT, NOW, &digest));
	session.heard_until = INSTANT_NEVER;
	ck_assert(session_digest(&session, TEXT, sizeof TEXT, NOW, &digest));
	return digest;
}

START_TEST(a_digest_is_the_same_for_the_two_of_a_pair_and_for_nobody_else)
{
	struct session session = rotating();

	ck_assert_uint_eq(digest_of(session), digest_of(sealed_session(1, 0)));
	ck_assert_uint_ne(digest_of(session), digest_of(sealed_session(2, 0)));
	session.key = 1;
	ck_assert_uint_eq(digest_of(session), digest_of(sealed_session(NEXT_KEY, 0)));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_message_of_any_length_arrives,
	    no_other_pair_opens_it_nor_the_other_direction,
	    the_tag_covers_every_bit_and_the_head_too,
	    a_nonce_repeats_only_with_its_message,
	    copies_for_two_receivers_share_only_magic_and_version,
	    a_glance_refuses_a_wrong_size_magic_or_version,
	    both_keys_are_tried_in_turn_unless_the_peer_is_heard,
	    a_digest_is_the_same_for_the_two_of_a_pair_and_for_nobody_else,
	};
	return suite_run(&(struct suite){.name = "envelope"}, tests);
}

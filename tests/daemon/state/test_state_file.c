/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/state/state_file.c: what is encoded comes back, and what was cut, flipped or made up is
 * never taken for it.
 */
#include "daemon/state/state_file.h"

#include <check.h>
#include <sodium.h>

#include "tests/daemon/fixtures/durable.h"
#include "tests/suite.h"

static const struct state_owner owner = {0x1111, 0x2222};

START_TEST(what_is_encoded_is_decoded_to_the_same)
{
	uint8_t bytes[STATE_FILE_BYTES];
	struct durable before = durable_sample(7), after;
	struct state_owner whose;
	size_t length = state_file_encode(&owner, &before, bytes);

	ck_assert_int_eq(state_file_decode(bytes, length, &whose, &after, NULL), CODE_OK);
	durable_assert_same(&before, &after);
	ck_assert_uint_eq(whose.cluster, owner.cluster);
	ck_assert_uint_eq(whose.member, owner.member);
}
END_TEST

START_TEST(the_largest_state_fits)
{
	uint8_t bytes[STATE_FILE_BYTES];
	struct durable before = durable_changed_sample(7), after;
	struct state_owner whose;

	before.succession.change = (struct change){CHANGE_REMOVE, 7, 0};
	before.voters.count = MEMBERS_MAX;
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		before.voters.ids[i] = i + 1U;
	before.long_promise.roles = UINT64_MAX;
	for (uint8_t i = 0; i < ROLES_MAX; i++)
		before.long_promise.of[i] = span_ms(95000 + i);
	before.roles_id = 77;
	before.drain_count = MEMBERS_MAX;
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		before.drains[i] = (struct drain){i + 1U, 3U * i, true};
	before.role_count = ROLES_MAX;
	for (uint8_t i = 0; i < ROLES_MAX; i++)
		before.roles[i] = (struct durable_role){
		    .role = i + 1U, .record.in_sync = {9, 8, 7, 6, 5, {1, 2, 3, 4}}};
	ck_assert_uint_eq(state_file_encode(&owner, &before, bytes), STATE_FILE_BYTES);
	ck_assert_int_eq(state_file_decode(bytes, STATE_FILE_BYTES, &whose, &after, NULL), CODE_OK);
	durable_assert_same(&before, &after);
	ck_assert_mem_eq(&before.long_promise, &after.long_promise, sizeof after.long_promise);
	ck_assert_uint_eq(after.roles_id, before.roles_id);
}
END_TEST

START_TEST(a_cut_file_is_damaged_wherever_it_is_cut)
{
	uint8_t bytes[STATE_FILE_BYTES];
	struct durable before = durable_sample(7), after;
	struct state_owner whose;
	size_t length = state_file_encode(&owner, &before, bytes);

	for (size_t cut = 0; cut < length; cut++)
		ck_assert_int_eq(state_file_decode(bytes, cut, &whose, &after, NULL), CODE_DAMAGED);
}
END_TEST

START_TEST(a_flipped_bit_is_noticed_wherever_it_is)
{
	uint8_t bytes[STATE_FILE_BYTES];
	struct durable before = durable_sample(7), after;
	struct state_owner whose;
	size_t length = state_file_encode(&owner, &before, bytes);

	for (size_t bit = 0; bit < length * 8; bit++) {
		bytes[bit / 8] ^= (uint8_t)(1U << bit % 8);
		ck_assert_int_eq(state_file_decode(bytes, length, &whose, &after, NULL),
		                 CODE_DAMAGED);
		bytes[bit / 8] ^= (uint8_t)(1U << bit % 8);
	}
}
END_TEST

/* Writes `value` over one byte and makes the checksum right again. */
static enum code decode_patched(struct durable before, size_t at, uint8_t value)
{
	uint8_t bytes[STATE_FILE_BYTES];
	struct durable after;
	struct state_owner whose;
	size_t length = state_file_encode(&owner, &before, bytes);

	ck_assert_uint_lt(at, length - STATE_FILE_SUM_BYTES);
	bytes[at] = value;
	(void)crypto_generichash(bytes + length - STATE_FILE_SUM_BYTES, STATE_FILE_SUM_BYTES, bytes,
	                         length - STATE_FILE_SUM_BYTES, NULL, 0);
	return state_file_decode(bytes, length, &whose, &after, NULL);
}

static enum code decode_with(size_t at, uint8_t value)
{
	return decode_patched(durable_sample(7), at, value);
}

START_TEST(values_out_of_range_are_damage_even_with_a_right_checksum)
{
	const size_t body = STATE_FILE_HEAD_BYTES;
	const size_t roles = body + 26 + 3 * 12 + 1;

	ck_assert_int_eq(decode_with(body + 3, 7), CODE_OK);          /* as it was */
	ck_assert_int_eq(decode_with(body + 3, 0), CODE_DAMAGED);     /* incarnation 0 */
	ck_assert_int_eq(decode_with(body + 12, 0x80), CODE_DAMAGED); /* a negative promise */
	ck_assert_int_eq(decode_with(body + 20, 0x04), CODE_DAMAGED); /* an unknown flag */
	ck_assert_int_eq(decode_with(body + 25, 17), CODE_DAMAGED);   /* too many voters */
	ck_assert_int_eq(decode_with(body + 25, 2), CODE_DAMAGED);    /* fewer than there are */
	ck_assert_int_eq(decode_with(body + 33, 7), CODE_DAMAGED);    /* a voter twice */
	ck_assert_int_eq(decode_with(roles - 1, 65), CODE_DAMAGED);   /* too many roles */
	ck_assert_int_eq(decode_with(roles + 7, 42), CODE_DAMAGED);   /* a role twice */
	ck_assert_int_eq(decode_with(roles + 20, 2), CODE_DAMAGED);   /* wanted: neither */
	ck_assert_int_eq(decode_with(roles + 25, 5), CODE_DAMAGED);   /* too many in sync */
	ck_assert_int_eq(decode_with(roles + 46, 0), CODE_DAMAGED);   /* a vote without a page */
	ck_assert_int_eq(decode_with(11, 1), CODE_DAMAGED);           /* length of the body */
}
END_TEST

START_TEST(another_version_is_not_damage)
{
	ck_assert_int_eq(decode_with(9, STATE_FILE_VERSION + 1), CODE_UNSUPPORTED);
}
END_TEST

START_TEST(a_state_is_the_same_with_and_without_generations)
{
	struct durable states[] = {durable_sample(7), durable_changed_sample(7),
	                           durable_changed_sample(7), durable_sample(7)};

	states[2].witness_version = 0;
	states[3].succession.promised = 1;
	for (size_t i = 0; i < sizeof states / sizeof *states; i++) {
		uint8_t bytes[STATE_FILE_BYTES];
		struct durable after;
		struct state_owner whose;
		const size_t length = state_file_encode(&owner, &states[i], bytes);

		ck_assert_int_eq(state_file_decode(bytes, length, &whose, &after, NULL), CODE_OK);
		durable_assert_same(&states[i], &after);
	}
}
END_TEST

START_TEST(a_generation_that_nobody_can_have_stored_is_damage)
{
	const struct durable changed = durable_changed_sample(7);
	const size_t at = STATE_FILE_HEAD_BYTES + 26 + 3 * 12 + 1 + 2 * 55 + 12;

	ck_assert_int_eq(decode_patched(changed, at + 3, 2), CODE_OK);        /* as it was */
	ck_assert_int_eq(decode_patched(changed, at + 12, 31), CODE_DAMAGED); /* an unknown flag */
	ck_assert_int_eq(decode_patched(changed, at + 29, 9), CODE_DAMAGED); /* no kind of change */
	ck_assert_int_eq(decode_patched(changed, at + 37, 7), CODE_DAMAGED); /* a voter already */
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_is_encoded_is_decoded_to_the_same,
	    the_largest_state_fits,
	    a_cut_file_is_damaged_wherever_it_is_cut,
	    a_flipped_bit_is_noticed_wherever_it_is,
	    values_out_of_range_are_damage_even_with_a_right_checksum,
	    another_version_is_not_damage,
	    a_state_is_the_same_with_and_without_generations,
	    a_generation_that_nobody_can_have_stored_is_damage,
	};
	return suite_run(&(struct suite){.name = "state_file"}, tests);
}

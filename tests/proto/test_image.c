/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/record/image.c: images stay readable when the structs change, and damage is refused.
 */
#include "proto/record/image.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

/* In the image of a member whose clock is 0: that clock, then the first field of the setup. */
enum { FIRST_TYPE_AT = 1, FIRST_TAG_AT = 2 };

static struct setup setup, setup_read;
static struct member member, member_read;
static uint8_t bytes[IMAGE_BYTES_MAX];

static size_t write_image(void)
{
	setup = (struct setup){.name_hash = 7, .config_digest = 8, .member_count = 1};
	member.setup = &setup;
	member.wake = INSTANT_NEVER;
	member.roles[ROLES_MAX - 1].id = 9;
	const size_t length = image_write(&member, bytes, sizeof bytes);
	ck_assert_uint_gt(length, 0);
	return length;
}

static enum code read_image(size_t length)
{
	struct error error;

	memset(&setup_read, 0, sizeof setup_read);
	memset(&member_read, 0, sizeof member_read);
	return image_read(bytes, length, &setup_read, &member_read, &error);
}

START_TEST(a_copy_equals_the_original)
{
	ck_assert_int_eq(read_image(write_image()), CODE_OK);
	member_read.setup = &setup;
	ck_assert_int_eq(memcmp(&member_read, &member, sizeof member), 0);
	ck_assert_uint_eq(setup_read.name_hash, 7);
}
END_TEST

START_TEST(an_unknown_field_is_skipped_and_a_missing_one_is_zero)
{
	const size_t length = write_image();

	bytes[FIRST_TAG_AT] ^= 1;
	ck_assert_int_eq(read_image(length), CODE_OK);
	ck_assert_uint_eq(setup_read.name_hash, 0);
	ck_assert_uint_eq(setup_read.config_digest, 8);
	ck_assert_uint_eq(member_read.roles[ROLES_MAX - 1].id, 9);
}
END_TEST

START_TEST(damage_is_refused)
{
	const size_t length = write_image();

	for (size_t cut = 0; cut < length; cut += 97)
		ck_assert_int_eq(read_image(cut), CODE_INVALID);
	bytes[FIRST_TYPE_AT] = 100;
	ck_assert_int_eq(read_image(length), CODE_INVALID);
}
END_TEST

START_TEST(a_count_beyond_its_array_is_refused)
{
	static uint8_t other[IMAGE_BYTES_MAX];
	const size_t length = write_image();
	size_t at = 0;

	setup.member_count = 2;
	ck_assert_uint_eq(image_write(&member, other, sizeof other), length);
	while (bytes[at] == other[at])
		at++;
	bytes[at] = MEMBERS_MAX;
	ck_assert_int_eq(read_image(length), CODE_OK);
	bytes[at] = MEMBERS_MAX + 1;
	ck_assert_int_eq(read_image(length), CODE_INVALID);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_copy_equals_the_original,
	    an_unknown_field_is_skipped_and_a_missing_one_is_zero,
	    damage_is_refused,
	    a_count_beyond_its_array_is_refused,
	};
	return suite_run(&(struct suite){.name = "image"}, tests);
}

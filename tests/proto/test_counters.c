/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/counters.c: what changes with every heartbeat arrives exactly, and in few bytes.
 */
#include "proto/wire/wire.h"

#include <check.h>
#include <string.h>

#include "tests/proto/bodies.h"
#include "tests/proto/pages.h"
#include "tests/suite.h"

/* Offsets among the counters, while each number is one byte. */
enum { DISARMED_AT = 9, AGE_AT = 12, LONG_AGO = 0xffffff };

static struct heartbeat page_with(struct echo echo)
{
	struct heartbeat page = page_plain();
	echo.member = 7;
	echo.stamp = (struct stamp){5, 0xf1f2f3f40304};
	page.echoes[page.echo_count++] = echo;
	return page;
}

/* Its body, which must say the same. */
static struct body intact(const struct heartbeat *page)
{
	const struct body body = body_of(page);
	const struct heartbeat arrived = body_decoded(&body);
	ck_assert(page_equal(page, &arrived));
	return body;
}

START_TEST(counters_are_laid_out_as_the_manual_says)
{
	static const uint8_t golden[] = {
	    1, 2,                            /* seq */
	    0, 0, 0,    0, 0x0f, 0x42, 0x40, /* clock */
	    9,                               /* disarmed */
	    3, 4, 0xc9, 1,                   /* echo */
	    6, 0, 1,    2, 50,               /* path */
	};
	struct heartbeat page =
	    page_with((struct echo){.age_us = 100, .path_count = 1, .paths = {{6, 0x102, 50}}});
	page.stamp.seq = 0xffffffff0102;
	page.has_clock = true;
	page.clock.ns = 1000000000;
	page.disarm = (struct disarm_report){.counter = 1, .by = 2, .left_ms = 9};
	const struct body body = intact(&page);

	ck_assert_uint_eq(body.length - body_counters(&body), sizeof golden);
	ck_assert_mem_eq(body.bytes + body_counters(&body), golden, sizeof golden);
}
END_TEST

START_TEST(paths_take_bytes_only_if_one_differs_from_its_echo)
{
	static const struct path_echo others[] = {{1, 9, 0}, {0, 8, 0}, {0, 9, 1}};
	const struct heartbeat bare = page_with((struct echo){.age_us = 9});
	const struct heartbeat quiet =
	    page_with((struct echo){.age_us = 9, .path_count = 2, .paths = {{0, 9, 0}, {0, 9, 0}}});
	const size_t least = intact(&bare).length;

	ck_assert_uint_eq(intact(&quiet).length, least);
	for (size_t path = 0; path < 2; path++)
		for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
			struct heartbeat page = quiet;
			page.echoes[0].paths[path] = others[i];
			ck_assert_uint_eq(intact(&page).length, least + 2 * WIRE_PATH_BYTES);
			ck_assert_uint_eq(wire_bytes(&page), wire_bytes(&quiet));
		}
}
END_TEST

START_TEST(path_details_beyond_their_width_measure_nothing)
{
	struct heartbeat page = page_with((struct echo){.path_count = 4});
	struct path_echo *paths = page.echoes[0].paths;
	paths[0] = (struct path_echo){254, LONG_AGO - 1, 0};
	paths[1] = (struct path_echo){255, LONG_AGO, 0};
	paths[2] = (struct path_echo){UINT32_MAX, UINT32_MAX - 1, 0};
	paths[3] = (struct path_echo){256, LONG_AGO + 1, 100};
	const struct body body = body_of(&page);

	page = body_decoded(&body);
	for (int i = 0; i < 4; i++) {
		ck_assert_uint_eq(paths[i].seq_behind, i == 0 ? 254 : UINT32_MAX);
		ck_assert_uint_eq(paths[i].age_us, i == 0 ? LONG_AGO - 1 : UINT32_MAX);
	}
}
END_TEST

START_TEST(the_age_of_a_path_without_bytes_has_the_same_limit)
{
	for (uint32_t age = LONG_AGO - 1; age <= LONG_AGO; age++) {
		struct heartbeat page = page_with(
		    (struct echo){.age_us = age, .path_count = 1, .paths = {{0, age, 0}}});
		const struct body body = body_of(&page);
		page = body_decoded(&body);
		ck_assert_uint_eq(page.echoes[0].age_us, age);
		ck_assert_uint_eq(page.echoes[0].paths[0].age_us,
		                  age < LONG_AGO ? age : UINT32_MAX);
	}
}
END_TEST

START_TEST(the_largest_counters_fill_the_room_that_is_kept_for_them)
{
	struct heartbeat page = page_plain();

	page.disarm.left_ms = UINT32_MAX;
	for (; page.echo_count < MEMBERS_MAX; page.echo_count++)
		page.echoes[page.echo_count] =
		    (struct echo){100u + page.echo_count, {1, 2}, UINT32_MAX, PATHS_MAX, {{0}}};
	ck_assert_uint_eq(body_of(&page).length, wire_bytes(&page));
	page.disarm.left_ms = 0;
	intact(&page);
}
END_TEST

START_TEST(a_number_beyond_its_width_is_refused)
{
	static const size_t places[] = {DISARMED_AT, AGE_AT};
	static const uint8_t ones[] = {0xff, 0xff, 0xff, 0xff};
	const struct heartbeat page = page_with((struct echo){0});

	for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
		struct body body = body_of(&page);
		const size_t at = body_counters(&body) + places[i];
		body_insert(&body, at, ones, sizeof ones);
		body.bytes[at + sizeof ones] = places[i] == AGE_AT ? 0x1f : 0x0f;
		body_decoded(&body);
		body.bytes[at + sizeof ones]++;
		body_refused(&body, "too large");
	}
}
END_TEST

START_TEST(counters_that_are_cut_short_are_refused)
{
	const struct heartbeat page = page_with((struct echo){.age_us = 999, .path_count = 1});
	struct body body = body_of(&page);

	while (body.length-- > body_counters(&body))
		body_refused(&body, "its counters are truncated");
}
END_TEST

START_TEST(a_clock_arrives_in_whole_microseconds_up_to_its_limit)
{
	struct heartbeat page = page_plain();

	page.has_clock = true;
	intact(&page);
	page.clock.ns = CLOCK_MAX_NS;
	struct body body = body_of(&page);
	ck_assert_int_eq(body_decoded(&body).clock.ns, CLOCK_MAX_NS / 1000 * 1000);
	page.clock.ns += 1000;
	body = body_of(&page);
	body_refused(&body, "the clock value in its counters is out of range");
}
END_TEST

START_TEST(a_counter_alone_does_not_disarm)
{
	struct heartbeat page = page_plain();

	page.disarm.left_ms = 9;
	const struct body body = body_of(&page);
	ck_assert_uint_eq(body_decoded(&body).disarm.left_ms, 0);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    counters_are_laid_out_as_the_manual_says,
	    paths_take_bytes_only_if_one_differs_from_its_echo,
	    path_details_beyond_their_width_measure_nothing,
	    the_age_of_a_path_without_bytes_has_the_same_limit,
	    the_largest_counters_fill_the_room_that_is_kept_for_them,
	    a_number_beyond_its_width_is_refused,
	    counters_that_are_cut_short_are_refused,
	    a_clock_arrives_in_whole_microseconds_up_to_its_limit,
	    a_counter_alone_does_not_disarm,
	};
	return suite_run(&(struct suite){.name = "counters"}, tests);
}

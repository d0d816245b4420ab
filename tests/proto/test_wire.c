/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/wire.c: what is said arrives as it was said, also by a neighbouring version.
 */
#include "proto/wire/sections.h"
#include "proto/wire/wire.h"

#include <check.h>
#include <string.h>

#include "tests/proto/bodies.h"
#include "tests/proto/pages.h"
#include "tests/proto/random.h"
#include "tests/suite.h"

/* The sections of page_crowded. */
static const uint8_t KINDS[] = {1, 2, 4, 5};

START_TEST(every_random_page_arrives_as_it_was_sent)
{
	struct random random = random_announced("round trip");

	for (int i = 0; i < 3000; i++) {
		struct heartbeat page = page_random(&random);
		struct body body = body_of(&page);
		struct heartbeat arrived = body_decoded(&body);
		ck_assert_msg(page_equal(&page, &arrived), "page %d", i);
		ck_assert_uint_ge(wire_bytes(&page), body.length);
	}
}
END_TEST

START_TEST(the_largest_parts_have_the_sizes_that_the_limits_are_proven_with)
{
	struct heartbeat page = page_crowded();
	struct role_report role = role_largest(1);

	ck_assert_uint_eq(wire_role_bytes(&role), WIRE_ROLE_BYTES);
	ck_assert_uint_eq(wire_bytes(&page),
	                  WIRE_HEAD_BYTES + 4 * WIRE_SECTION_BYTES + WIRE_TIMING_BYTES +
	                      WIRE_COUNTERS_BYTES - WIRE_DISARM_COUNTER_BYTES +
	                      WIRE_MEMBERSHIP_BYTES + 1 + (MEMBERS_MAX - 1) * WIRE_ECHO_BYTES + 2 +
	                      REQUESTS_MAX * WIRE_REQUEST_BYTES + ANSWERS_MAX * WIRE_ANSWER_BYTES);
}
END_TEST

/* Fault 41: small packets. */
START_TEST(the_most_crowded_first_page_has_room_for_a_role)
{
	struct heartbeat page = page_crowded();
	page.roles[page.role_count] = role_largest(1);
	/* One that was moved or has a penalty may have to wait for the second page. */
	page.roles[page.role_count].penalty = 0;
	page.roles[page.role_count++].placed = false;
	struct body body = body_of(&page);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert(page_equal(&page, &arrived));
}
END_TEST

START_TEST(all_roles_of_the_largest_cluster_fit_into_the_pages_of_one_heartbeat)
{
	unsigned pages = 0;

	for (uint64_t role = 1; role <= ROLES_MAX; pages++) {
		struct heartbeat page = page_crowded();
		if (pages > 0) {
			page.has_requests = false;
			page.request_count = page.answer_count = 0;
		}
		size_t length = wire_bytes(&page);
		for (; role <= ROLES_MAX && page.role_count < PAGE_ROLES_MAX; role++) {
			struct role_report report = role_largest(role);
			length += wire_role_bytes(&report);
			if (length > WIRE_BODY_BYTES)
				break;
			page.roles[page.role_count++] = report;
		}
		body_of(&page);
	}
	ck_assert_uint_le(pages, PAGES_MAX);
}
END_TEST

START_TEST(a_role_adds_the_bytes_it_says)
{
	struct random random = random_announced("role bytes");

	for (int i = 0; i < 300; i++) {
		struct heartbeat page = page_random(&random);
		if (page.role_count == 0)
			continue;
		size_t with = wire_bytes(&page);
		const struct role_report *last = &page.roles[--page.role_count];
		const size_t release = wire_release_bytes(last);
		const size_t head =
		    release > 0 && !wire_has_releases(&page) ? WIRE_RELEASES_HEAD_BYTES : 0;
		ck_assert_uint_eq(with - wire_bytes(&page), wire_role_bytes(last) + release + head);
	}
}
END_TEST

START_TEST(an_idle_role_of_a_witness_is_ten_bytes)
{
	struct role_report report = {.role = 1};
	ck_assert_uint_eq(wire_role_bytes(&report), 10);
}
END_TEST

START_TEST(everybody_who_was_switched_off_fits_beside_all_echoes)
{
	struct heartbeat page = page_fenced();
	struct body body = body_of(&page);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_uint_eq(arrived.fenced_count, MEMBERS_MAX - 1);
	ck_assert(page_equal(&page, &arrived));
}
END_TEST

/* The layout of failoverd-protocol(7), byte by byte. */
START_TEST(the_section_of_the_fenced_is_laid_out_as_the_manual_says)
{
	static const uint8_t golden[] = {
	    6, 0, 33, 2,                                                    /* head, count */
	    0, 0, 0,  0, 0, 0, 1, 2, 0,    0, 0, 7, 0,    0,    0x13, 0x88, /* member, life, ms */
	    1, 2, 3,  4, 5, 6, 7, 8, 0xff, 0, 0, 1, 0xff, 0xff, 0xff, 0xff,
	};
	struct heartbeat page = page_plain();
	page.fenced[page.fenced_count++] = (struct fenced){0x102, 7, 5000};
	page.fenced[page.fenced_count++] =
	    (struct fenced){0x102030405060708, 0xff000001, UINT32_MAX};
	struct body body = body_of(&page);
	size_t at = body_section(&body, 6);
	ck_assert_uint_eq(body_section_end(&body, at) - at, sizeof golden);
	ck_assert_mem_eq(body.bytes + at, golden, sizeof golden);
}
END_TEST

START_TEST(the_section_of_resources_is_laid_out_as_the_manual_says)
{
	static const uint8_t golden[] = {
	    9, 0, 27,                                                    /* head */
	    0, 0, 0,  0, 0, 0, 1,   2,   0,   0,   0, 0, 0, 0, 3, 4, 10, /* role, resource */
	    4, 0, 0,  0, 9, 4, 'o', 'o', 'p', 's',                       /* failed for 9 s */
	};
	struct heartbeat page = page_plain();
	page.resources[page.resource_count++] =
	    (struct resource_report){0x102, 0x304, RESOURCE_FAILED, 9, "oops", 0, ""};
	struct body body = body_of(&page);
	size_t at = body_section(&body, 9);
	ck_assert_uint_eq(body_section_end(&body, at) - at, sizeof golden);
	ck_assert_mem_eq(body.bytes + at, golden, sizeof golden);
}
END_TEST

START_TEST(text_of_a_resource_is_plain_whatever_arrives)
{
	struct heartbeat page = page_plain();
	page.resources[page.resource_count++] =
	    (struct resource_report){1, 2, RESOURCE_UP, 3, "a\x1b[31m\xc3\xa4\n", 0, ""};
	struct body body = body_of(&page);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_uint_eq(arrived.resource_count, 1);
	ck_assert_str_eq(arrived.resources[0].detail, "a?[31m\xc3\xa4?");
}
END_TEST

START_TEST(what_a_later_version_says_of_resources_does_no_harm)
{
	struct heartbeat page = page_plain();
	page.resources[page.resource_count++] =
	    (struct resource_report){1, 2, RESOURCE_UP, 3, "here", 0, ""};
	page.resources[page.resource_count++] =
	    (struct resource_report){1, 3, RESOURCE_UP, 3, "", 0, ""};
	struct body body = body_of(&page);
	size_t at = body_section(&body, 9);
	static const uint8_t later[] = {0xaa, 0xbb};
	body_insert(&body, at + 3 + 17 + 10, later,
	            sizeof later); /* behind the text of the first */
	body.bytes[at + 2] += (uint8_t)sizeof later;
	body.bytes[at + 3 + 16] += (uint8_t)sizeof later;
	body.bytes[at + 3 + 17 + 10 + 2 + 17] = 200; /* state of the second */
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_uint_eq(arrived.resource_count, 1);
	ck_assert_str_eq(arrived.resources[0].detail, "here");
}
END_TEST

START_TEST(the_sections_of_host_and_matches_are_laid_out_as_the_manual_says)
{
	static const uint8_t golden[] = {
	    11, 0, 12, 0, 0, 0, 0, 0, 0,  1, 2, 3, '0', '.', '1', /* host */
	    12, 0, 29,                                            /* matches */
	    0,  0, 0,  0, 0, 0, 3, 4, 20,                         /* match, length */
	    0,  0, 9,  1,                                         /* read, for 9 days, one digest */
	    0,  0, 0,  0, 0, 0, 0, 5, 0,  0, 0, 0, 0,   0,   0,   6, /* member, digest */
	};
	struct heartbeat page = page_plain();
	page.host = (struct host_report){0x102, "0.1"};
	page.matches[page.match_count++] = (struct match_report){0x304, MATCH_READ, 9, 1, {{5, 6}}};
	struct body body = body_of(&page);
	size_t at = body_section(&body, 11);
	ck_assert_uint_eq(body.length - at, sizeof golden);
	ck_assert_mem_eq(body.bytes + at, golden, sizeof golden);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert(page_equal(&page, &arrived));
}
END_TEST

START_TEST(what_a_later_version_says_of_matches_does_no_harm)
{
	struct heartbeat page = page_plain();
	page.matches[page.match_count++] = (struct match_report){1, MATCH_READ, 9, 1, {{5, 6}}};
	page.matches[page.match_count++] = (struct match_report){2, MATCH_READ, 9, 0, {{0}}};
	struct body body = body_of(&page);
	size_t at = body_section(&body, 12);
	static const uint8_t later[] = {0xaa, 0xbb};
	const size_t first = at + 3 + 9 + 20;
	body_insert(&body, first, later, sizeof later); /* behind the digest of the first */
	body.bytes[at + 2] += (uint8_t)sizeof later;
	body.bytes[at + 3 + 8] += (uint8_t)sizeof later;
	body.bytes[first + sizeof later + 9] = 200; /* state of the second */
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_uint_eq(arrived.match_count, 1);
	ck_assert_uint_eq(arrived.matches[0].digests[0].digest, 6);
}
END_TEST

START_TEST(a_claim_that_fences_and_a_promise_without_an_end_are_a_bit_each)
{
	struct heartbeat page = page_plain();
	page.roles[page.role_count++] = role_largest(1);
	struct body before = body_of(&page);
	page.roles[0].fences = page.roles[0].endless = true;
	struct body body = body_of(&page);
	size_t bits = body_section(&body, 5) + 3 + 9;
	ck_assert_uint_eq(body.length, before.length);
	ck_assert_uint_eq(body.bytes[bits], before.bytes[bits] | 0x60);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert(arrived.roles[0].fences && arrived.roles[0].endless);
}
END_TEST

START_TEST(what_may_still_run_is_a_bit)
{
	struct heartbeat page = page_plain();
	page.roles[page.role_count++] = role_largest(1);
	page.roles[0].claim = CLAIM_RELEASING;
	page.roles[0].successor = 0;
	struct body before = body_of(&page);
	page.roles[0].may_run = true;
	struct body body = body_of(&page);
	size_t bits = body_section(&body, 5) + 3 + 9;
	ck_assert_uint_eq(body.length, before.length);
	ck_assert_uint_eq(body.bytes[bits], before.bytes[bits] | 0x80);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert(arrived.roles[0].may_run);
}
END_TEST

START_TEST(a_page_that_does_not_fit_is_refused_and_its_length_untouched)
{
	struct heartbeat page = page_crowded();
	uint8_t bytes[WIRE_BODY_BYTES];
	size_t length = 77;
	struct error error;

	page.roles[page.role_count++] = role_largest(1);
	page.roles[page.role_count++] = role_largest(2);
	page.roles[page.role_count++] = role_largest(3);
	ck_assert_int_eq(wire_encode(&page, bytes, &length, &error), CODE_TOO_LARGE);
	ck_assert_uint_eq(length, 77);
	ck_assert_uint_gt(wire_bytes(&page), WIRE_BODY_BYTES);
}
END_TEST

START_TEST(a_page_may_fill_a_body_to_the_last_byte)
{
	struct heartbeat page = page_plain();
	uint8_t bytes[WIRE_BODY_BYTES];
	size_t length, letters = 0;

	/* Roles fill most of it, and the text of a reason the rest. */
	page.disarm = (struct disarm_report){.counter = 1, .by = 1, .left_ms = 1};
	for (; body_of(&page).length + DISARM_REASON_BYTES - 2 < WIRE_BODY_BYTES; page.role_count++)
		page.roles[page.role_count] =
		    (struct role_report){.role = 1u + page.role_count, .is_candidate = true};
	while (body_of(&page).length < WIRE_BODY_BYTES)
		page.disarm.reason[letters++] = 'x';
	const struct body body = body_of(&page);
	const struct heartbeat arrived = body_decoded(&body);
	ck_assert(page_equal(&page, &arrived));
	page.disarm.reason[letters] = 'x';
	ck_assert_int_eq(wire_encode(&page, bytes, &length, NULL), CODE_TOO_LARGE);
}
END_TEST

START_TEST(a_timing_finer_than_the_wire_is_rounded_up_never_down)
{
	struct heartbeat page = page_plain();
	page.timing.lease.ns += 1;
	struct body body = body_of(&page);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_int_eq(arrived.timing.lease.ns, page.timing.lease.ns + 999);
}
END_TEST

START_TEST(what_means_nothing_is_not_sent)
{
	struct heartbeat page = page_plain();
	page.roles[page.role_count++] =
	    (struct role_report){.role = 1, .failures = 3, .granted = 4};
	struct body body = body_of(&page);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_uint_eq(arrived.roles[0].failures, 0);
	ck_assert_uint_eq(arrived.roles[0].granted, 0);
}
END_TEST

/* Fault 57: members of neighbouring versions. */
START_TEST(an_unknown_section_is_skipped_wherever_it_stands)
{
	static const uint8_t unknown[] = {200, 0, 3, 1, 2, 3};
	struct heartbeat page = page_crowded();

	for (size_t i = 0; i < sizeof KINDS; i++) {
		const uint8_t kind = KINDS[i];
		struct body body = body_of(&page);
		body_insert(&body, body_section(&body, kind), unknown, sizeof unknown);
		body_insert(&body, body_section(&body, kind), unknown, sizeof unknown);
		body_insert(&body, body.length, unknown, sizeof unknown);
		struct heartbeat arrived = body_decoded(&body);
		ck_assert(page_equal(&page, &arrived));
	}
}
END_TEST

START_TEST(bytes_a_later_version_appends_to_a_section_are_skipped)
{
	static const uint8_t later[] = {1, 2, 3};
	struct heartbeat page = page_crowded();

	for (size_t i = 0; KINDS[i] != 5; i++) {
		const uint8_t kind = KINDS[i];
		struct body body = body_of(&page);
		body_grow_section(&body, body_section(&body, kind), later, sizeof later);
		struct heartbeat arrived = body_decoded(&body);
		ck_assert(page_equal(&page, &arrived));
	}
}
END_TEST

START_TEST(bytes_a_later_version_appends_to_a_role_are_skipped)
{
	static const uint8_t later[] = {1, 2, 3};
	struct heartbeat page = page_plain();
	page.roles[page.role_count++] = role_largest(1);
	struct body body = body_of(&page);
	size_t at = body_section(&body, 5);

	body_grow_section(&body, at, later, sizeof later);
	body.bytes[at + 3 + 8] = (uint8_t)(body.bytes[at + 3 + 8] + sizeof later);
	page.roles[page.role_count++] = role_largest(2);
	struct heartbeat two = page;
	struct body other = body_of(&two);
	size_t second = body_section(&other, 5) + 3 + WIRE_ROLE_BYTES;
	body_grow_section(&body, at, other.bytes + second, WIRE_ROLE_BYTES);

	struct heartbeat arrived = body_decoded(&body);
	ck_assert(page_equal(&two, &arrived));
}
END_TEST

START_TEST(a_neighbouring_minor_version_is_read)
{
	struct heartbeat page = page_plain();
	struct body body = body_of(&page);
	body.bytes[5] = 99;
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_uint_eq(arrived.minor, 99);
	ck_assert(page_equal(&page, &arrived));
}
END_TEST

START_TEST(a_request_of_a_later_version_is_skipped)
{
	struct heartbeat page = page_crowded();
	page.requests[REQUESTS_MAX - 1].kind = (enum request_kind)REQUEST_KINDS;
	struct body body = body_of(&page);
	struct heartbeat arrived = body_decoded(&body);
	page.request_count--;
	ck_assert(page_equal(&page, &arrived));
}
END_TEST

START_TEST(a_glance_needs_the_statement_and_the_first_counter)
{
	struct heartbeat page = page_plain();
	page.stamp = (struct stamp){7, 0xf10203040506};
	struct body body = body_of(&page);
	const size_t stated = body_counters(&body);
	struct stamp stamp;

	for (size_t length = 0; length <= body.length; length++) {
		ck_assert_uint_eq(wire_statement_bytes(body.bytes, length),
		                  length < stated ? 0 : stated);
		ck_assert(wire_peek(body.bytes, length, &stamp) == (length >= stated + 2));
	}
	ck_assert(stamp_equal(stamp, page.stamp));
	body.bytes[7] = WIRE_HEAD_BYTES;
	ck_assert(wire_peek(body.bytes, body.length, &stamp));
	body.bytes[7]--;
	ck_assert_uint_eq(wire_statement_bytes(body.bytes, body.length), 0);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    every_random_page_arrives_as_it_was_sent,
	    the_largest_parts_have_the_sizes_that_the_limits_are_proven_with,
	    the_most_crowded_first_page_has_room_for_a_role,
	    all_roles_of_the_largest_cluster_fit_into_the_pages_of_one_heartbeat,
	    a_role_adds_the_bytes_it_says,
	    an_idle_role_of_a_witness_is_ten_bytes,
	    everybody_who_was_switched_off_fits_beside_all_echoes,
	    the_section_of_the_fenced_is_laid_out_as_the_manual_says,
	    the_section_of_resources_is_laid_out_as_the_manual_says,
	    text_of_a_resource_is_plain_whatever_arrives,
	    what_a_later_version_says_of_resources_does_no_harm,
	    the_sections_of_host_and_matches_are_laid_out_as_the_manual_says,
	    what_a_later_version_says_of_matches_does_no_harm,
	    a_claim_that_fences_and_a_promise_without_an_end_are_a_bit_each,
	    what_may_still_run_is_a_bit,
	    a_page_that_does_not_fit_is_refused_and_its_length_untouched,
	    a_page_may_fill_a_body_to_the_last_byte,
	    a_timing_finer_than_the_wire_is_rounded_up_never_down,
	    what_means_nothing_is_not_sent,
	    an_unknown_section_is_skipped_wherever_it_stands,
	    bytes_a_later_version_appends_to_a_section_are_skipped,
	    bytes_a_later_version_appends_to_a_role_are_skipped,
	    a_neighbouring_minor_version_is_read,
	    a_request_of_a_later_version_is_skipped,
	    a_glance_needs_the_statement_and_the_first_counter,
	};
	return suite_run(&(struct suite){.name = "wire"}, tests);
}

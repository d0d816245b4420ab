/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/wire.c: what is said arrives as it was said, also by a neighbouring version.
 */
#include "proto/wire/wire.h"

#include <check.h>
#include <string.h>

#include "tests/proto/bodies.h"
#include "tests/proto/pages.h"
#include "tests/proto/random.h"
#include "tests/suite.h"

START_TEST(every_random_page_arrives_as_it_was_sent)
{
	struct random random = random_announced("round trip");

	for (int i = 0; i < 3000; i++) {
		struct heartbeat page = page_random(&random);
		struct body body = body_of(&page);
		struct heartbeat arrived = body_decoded(&body);
		ck_assert_msg(page_equal(&page, &arrived), "page %d", i);
		ck_assert_uint_eq(wire_bytes(&page), body.length);
	}
}
END_TEST

START_TEST(the_largest_parts_have_the_sizes_that_the_limits_are_proven_with)
{
	struct heartbeat page = page_crowded();
	struct role_report role = role_largest(1);

	ck_assert_uint_eq(wire_role_bytes(&role), WIRE_ROLE_BYTES);
	ck_assert_uint_eq(wire_bytes(&page),
	                  WIRE_HEAD_BYTES + 6 * WIRE_SECTION_BYTES + WIRE_TIMING_BYTES +
	                      WIRE_CLOCK_BYTES + WIRE_MEMBERSHIP_BYTES + 1 +
	                      (MEMBERS_MAX - 1) * WIRE_ECHO_BYTES + 2 +
	                      REQUESTS_MAX * WIRE_REQUEST_BYTES + ANSWERS_MAX * WIRE_ANSWER_BYTES);
}
END_TEST

/* Fault 41: small packets. */
START_TEST(the_most_crowded_first_page_has_room_for_a_role)
{
	struct heartbeat page = page_crowded();
	page.roles[page.role_count] = role_largest(1);
	/* One that an operator has moved may have to wait for the second page. */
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
		ck_assert_uint_eq(with - wire_bytes(&page), wire_role_bytes(last));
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
	    6, 0, 0, 33, 2,                                                 /* head, count */
	    0, 0, 0, 0,  0, 0, 1, 2, 0,    0, 0, 7, 0,    0,    0x13, 0x88, /* member, life, ms */
	    1, 2, 3, 4,  5, 6, 7, 8, 0xff, 0, 0, 1, 0xff, 0xff, 0xff, 0xff,
	};
	struct heartbeat page = page_plain();
	page.fenced[page.fenced_count++] = (struct fenced){0x102, 7, 5000};
	page.fenced[page.fenced_count++] =
	    (struct fenced){0x102030405060708, 0xff000001, UINT32_MAX};
	struct body body = body_of(&page);
	size_t at = body_section(&body, 6);
	ck_assert_uint_eq(body.length - at, sizeof golden);
	ck_assert_mem_eq(body.bytes + at, golden, sizeof golden);
}
END_TEST

START_TEST(the_section_of_resources_is_laid_out_as_the_manual_says)
{
	static const uint8_t golden[] = {
	    9, 0, 0, 27,                                                 /* head */
	    0, 0, 0, 0,  0, 0, 1,   2,   0,   0,   0, 0, 0, 0, 3, 4, 10, /* role, resource */
	    4, 0, 0, 0,  9, 4, 'o', 'o', 'p', 's',                       /* failed for 9 s */
	};
	struct heartbeat page = page_plain();
	page.resources[page.resource_count++] =
	    (struct resource_report){0x102, 0x304, RESOURCE_FAILED, 9, "oops", 0, ""};
	struct body body = body_of(&page);
	size_t at = body_section(&body, 9);
	ck_assert_uint_eq(body.length - at, sizeof golden);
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
	body_insert(&body, at + 4 + 17 + 10, later,
	            sizeof later); /* behind the text of the first */
	body.bytes[at + 3] += (uint8_t)sizeof later;
	body.bytes[at + 4 + 16] += (uint8_t)sizeof later;
	body.bytes[at + 4 + 17 + 10 + 2 + 17] = 200; /* state of the second */
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_uint_eq(arrived.resource_count, 1);
	ck_assert_str_eq(arrived.resources[0].detail, "here");
}
END_TEST

START_TEST(the_clock_is_eight_bytes_of_microseconds)
{
	static const uint8_t golden[] = {7, 0, 0, 8, 0, 0, 0, 0, 0, 0x0f, 0x42, 0x40};
	struct heartbeat page = page_plain();
	page.has_clock = true;
	page.clock = (struct instant){1000000999}; /* whole microseconds only */
	struct body body = body_of(&page);
	size_t at = body_section(&body, 7);
	ck_assert_uint_eq(body.length - at, sizeof golden);
	ck_assert_mem_eq(body.bytes + at, golden, sizeof golden);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert(arrived.has_clock);
	ck_assert_int_eq(arrived.clock.ns, 1000000000);
}
END_TEST

START_TEST(a_receipt_is_laid_out_as_the_manual_says)
{
	static const uint8_t golden[] = {
	    16, 0, 0, 24, 0, 0, 0, 0, 0, 0, 0, 5, /* member */
	    0,  0, 0, 6,  0, 0, 0, 0, 0, 0, 0, 7, /* stamp */
	    0,  0, 1, 2,
	};
	struct heartbeat page = page_plain();
	page.receipt = (struct receipt){5, 6, 7, 0x102};
	struct body body = body_of(&page);
	ck_assert_mem_eq(body.bytes + body_section(&body, 16), golden, sizeof golden);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert(page_equal(&page, &arrived));
}
END_TEST

START_TEST(the_sections_of_host_and_matches_are_laid_out_as_the_manual_says)
{
	static const uint8_t golden[] = {
	    11, 0, 0, 12, 0, 0, 0, 0, 0,  0, 1, 2, 3, '0', '.', '1', /* host */
	    12, 0, 0, 29,                                            /* matches */
	    0,  0, 0, 0,  0, 0, 3, 4, 20,                            /* match, length */
	    0,  0, 9, 1, /* read, for 9 days, one digest */
	    0,  0, 0, 0,  0, 0, 0, 5, 0,  0, 0, 0, 0, 0,   0,   6, /* member, digest */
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
	const size_t first = at + 4 + 9 + 20;
	body_insert(&body, first, later, sizeof later); /* behind the digest of the first */
	body.bytes[at + 3] += (uint8_t)sizeof later;
	body.bytes[at + 4 + 8] += (uint8_t)sizeof later;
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
	size_t bits = body_section(&body, 5) + 4 + 9;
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
	size_t bits = body_section(&body, 5) + 4 + 9;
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
	ck_assert_int_eq(wire_encode(&page, bytes, &length, &error), CODE_TOO_LARGE);
	ck_assert_uint_eq(length, 77);
	ck_assert_uint_gt(wire_bytes(&page), WIRE_BODY_BYTES);
}
END_TEST

START_TEST(path_details_beyond_their_width_measure_nothing)
{
	struct heartbeat page = page_crowded();
	struct path_echo *sent = page.echoes[0].paths;
	sent[0] = (struct path_echo){254, 0xfffffe, 0};
	sent[1] = (struct path_echo){255, 0xffffff, 0};
	sent[2] = (struct path_echo){UINT32_MAX, UINT32_MAX - 1, 0};
	sent[3] = (struct path_echo){256, 0x1000000, 100};
	struct body body = body_of(&page);
	struct heartbeat arrived = body_decoded(&body);
	const struct path_echo *paths = arrived.echoes[0].paths;

	ck_assert_uint_eq(paths[0].seq_behind, 254);
	ck_assert_uint_eq(paths[0].age_us, 0xfffffe);
	for (int i = 1; i < 4; i++) {
		ck_assert_uint_eq(paths[i].seq_behind, UINT32_MAX);
		ck_assert_uint_eq(paths[i].age_us, UINT32_MAX);
	}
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
	static const uint8_t unknown[] = {200, 0xff, 0, 3, 1, 2, 3};
	struct heartbeat page = page_crowded();

	for (uint8_t kind = 1; kind <= 5; kind++) {
		struct body body = body_of(&page);
		body_insert(&body, body_section(&body, kind), unknown, sizeof unknown);
		body_insert(&body, body_section(&body, kind), unknown, sizeof unknown);
		struct heartbeat arrived = body_decoded(&body);
		ck_assert(page_equal(&page, &arrived));
	}
}
END_TEST

START_TEST(bytes_a_later_version_appends_to_a_section_are_skipped)
{
	static const uint8_t later[] = {1, 2, 3};
	struct heartbeat page = page_crowded();

	for (uint8_t kind = 1; kind <= 4; kind++) {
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
	body.bytes[at + 4 + 8] = (uint8_t)(body.bytes[at + 4 + 8] + sizeof later);
	page.roles[page.role_count++] = role_largest(2);
	struct heartbeat two = page;
	struct body other = body_of(&two);
	size_t second = body_section(&other, 5) + 4 + WIRE_ROLE_BYTES;
	body_grow_section(&body, at, other.bytes + second, WIRE_ROLE_BYTES);

	struct heartbeat arrived = body_decoded(&body);
	ck_assert(page_equal(&two, &arrived));
}
END_TEST

START_TEST(a_neighbouring_minor_version_and_unknown_flags_are_read)
{
	struct heartbeat page = page_plain();
	struct body body = body_of(&page);
	body.bytes[5] = 99;
	body.bytes[6] = body.bytes[7] = 0xff;
	body.bytes[body_section(&body, 1) + 1] = 0xff;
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

START_TEST(the_latest_clock_that_a_page_may_have_arrives)
{
	struct heartbeat page = page_plain();
	page.has_clock = true;
	page.clock.ns = CLOCK_MAX_NS;
	struct body body = body_of(&page);
	ck_assert_int_eq(body_decoded(&body).clock.ns / 1000, CLOCK_MAX_NS / 1000);
}
END_TEST

START_TEST(a_glance_reads_any_body_from_a_bare_head_to_a_full_one)
{
	static const size_t lengths[] = {WIRE_HEAD_BYTES, WIRE_BODY_BYTES};
	struct heartbeat page = page_plain();
	page.minor = 99;
	struct body body = body_of(&page);

	for (size_t i = 0; i < sizeof lengths / sizeof *lengths; i++) {
		uint8_t datagram[DATAGRAM_BYTES] = {0};
		struct wire_head head = {0};
		body_set_length(&body, lengths[i]);
		memcpy(datagram, body.bytes, WIRE_HEAD_BYTES);
		ck_assert_int_eq(wire_peek(datagram, body.length + WIRE_TRAILER_BYTES, &head),
		                 CODE_OK);
		ck_assert_uint_eq(head.minor, 99);
	}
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
	    the_clock_is_eight_bytes_of_microseconds,
	    a_receipt_is_laid_out_as_the_manual_says,
	    the_sections_of_host_and_matches_are_laid_out_as_the_manual_says,
	    what_a_later_version_says_of_matches_does_no_harm,
	    what_may_still_run_is_a_bit,
	    a_claim_that_fences_and_a_promise_without_an_end_are_a_bit_each,
	    a_page_that_does_not_fit_is_refused_and_its_length_untouched,
	    path_details_beyond_their_width_measure_nothing,
	    a_timing_finer_than_the_wire_is_rounded_up_never_down,
	    what_means_nothing_is_not_sent,
	    an_unknown_section_is_skipped_wherever_it_stands,
	    bytes_a_later_version_appends_to_a_section_are_skipped,
	    bytes_a_later_version_appends_to_a_role_are_skipped,
	    a_neighbouring_minor_version_and_unknown_flags_are_read,
	    a_request_of_a_later_version_is_skipped,
	    the_latest_clock_that_a_page_may_have_arrives,
	    a_glance_reads_any_body_from_a_bare_head_to_a_full_one,
	};
	return suite_run(&(struct suite){.name = "wire"}, tests);
}

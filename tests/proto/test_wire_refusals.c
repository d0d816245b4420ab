/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/wire.c: bytes that do not say anything sensible are refused, in words, and do no harm.
 */
#include "proto/wire/wire.h"

#include <check.h>
#include <string.h>

#include "tests/proto/bodies.h"
#include "tests/proto/pages.h"
#include "tests/proto/random.h"
#include "tests/suite.h"

/* The sections of page_crowded. */
static const uint8_t KINDS[] = {1, 2, 4, 5};

/* Cut anywhere but behind a whole section, and with the length put right so that only the parser
 * can notice, a body is refused. */
START_TEST(a_body_cut_at_any_length_is_refused)
{
	struct heartbeat page = page_crowded(), arrived;
	page.roles[page.role_count++] = role_largest(1);
	const struct body whole = body_of(&page);

	for (size_t length = 0; length < whole.length; length++)
		ck_assert_int_eq(wire_decode(whole.bytes, length, &arrived, NULL), CODE_INVALID);
	for (size_t length = 8; length < body_counters(&whole); length++) {
		struct body cut = whole;
		body_remove(&cut, length, body_counters(&whole) - length);
		bool is_whole =
		    length == body_section(&whole, 4) || length == body_section(&whole, 5);
		ck_assert_int_eq(wire_decode(cut.bytes, cut.length, &arrived, NULL),
		                 is_whole ? CODE_OK : CODE_INVALID);
	}
}
END_TEST

START_TEST(each_section_cut_short_inside_itself_is_refused)
{
	struct heartbeat page = page_crowded();
	page.roles[page.role_count++] = role_largest(1);

	for (size_t i = 0; i < sizeof KINDS; i++) {
		const uint8_t kind = KINDS[i];
		struct body body = body_of(&page);
		size_t at = body_section(&body, kind);
		body_remove(&body, body_section_end(&body, at) - 1, 1);
		body.bytes[at + 2]--;
		body_refused(&body, "truncated");
	}
}
END_TEST

START_TEST(a_role_whose_own_length_is_too_short_for_its_bits_is_refused)
{
	struct heartbeat page = page_plain();
	page.roles[page.role_count] = role_largest(1);
	page.roles[page.role_count].penalty = 0;
	page.roles[page.role_count++].placed = false; /* whose byte may be absent */
	struct body body = body_of(&page);
	size_t at = body_section(&body, 5);

	body.bytes[at + 2]--;
	body.bytes[at + 3 + 8]--;
	body_remove(&body, body_counters(&body) - 1, 1);
	body_refused(&body, "section 'roles' is truncated");
}
END_TEST

/* Fault 59: mutated datagrams. */
START_TEST(junk_and_changed_bytes_never_do_harm)
{
	struct random random = random_announced("junk");

	for (int i = 0; i < 2000; i++) {
		struct heartbeat page = page_random(&random), arrived;
		struct body body = body_of(&page);
		for (uint64_t changes = random_upto(&random, 8); changes > 0; changes--)
			body.bytes[10 + random_upto(&random, body.length - 11)] =
			    (uint8_t)random_bits(&random);
		if (wire_decode(body.bytes, body.length, &arrived, NULL) == CODE_OK)
			ck_assert_int_eq(heartbeat_check(&arrived, NULL), CODE_OK);
	}
}
END_TEST

START_TEST(a_second_section_of_a_known_kind_is_refused)
{
	struct heartbeat page = page_plain();
	page.has_requests = true;

	for (size_t i = 0; i < sizeof KINDS; i++) {
		const uint8_t kind = KINDS[i];
		struct body body = body_of(&page);
		size_t at = body_section(&body, kind);
		uint8_t copy[64];
		size_t length = body_section_end(&body, at) - at;
		memcpy(copy, body.bytes + at, length);
		body_insert(&body, at, copy, length);
		body_refused(&body, "occurs twice");
	}
}
END_TEST

START_TEST(timing_and_membership_must_be_there)
{
	struct heartbeat page = page_plain();
	static const char *const missing[] = {"timing: missing", "membership: missing"};

	for (uint8_t kind = 1; kind <= 2; kind++) {
		struct body body = body_of(&page);
		body.bytes[body_section(&body, kind)] = 200;
		body_refused(&body, missing[kind - 1]);
	}
}
END_TEST

START_TEST(counts_above_their_limits_are_refused)
{
	struct heartbeat page = page_crowded();
	struct body body = body_of(&page);

	body.bytes[WIRE_HEAD_BYTES] = MEMBERS_MAX + 1;
	body_refused(&body, "it has 17 acknowledgements");
	body = body_of(&page);
	body.bytes[WIRE_HEAD_BYTES + 17] = PATHS_MAX + 1;
	body_refused(&body, "an acknowledgement lists 5 networks");
	body = body_of(&page);
	body.bytes[body_section(&body, 4) + 3] = REQUESTS_MAX + 1;
	body_refused(&body, "requests: the heartbeat has 5 requests and 4");
	body = body_of(&page);
	body.bytes[body_section(&body, 4) + 4] = ANSWERS_MAX + 1;
	body_refused(&body, "requests: the heartbeat has 4 requests and 5");
	page = page_fenced();
	body = body_of(&page);
	body.bytes[body_section(&body, 6) + 3] = MEMBERS_MAX + 1;
	body_refused(&body, "fenced: the received heartbeat lists 17 fenced nodes");
}
END_TEST

START_TEST(a_section_of_the_fenced_that_makes_no_sense_is_refused)
{
	struct heartbeat page = page_fenced();
	struct body whole = body_of(&page), body = whole;
	size_t at = body_section(&whole, 6), first = at + 4;

	body.bytes[at + 2]--;
	body_remove(&body, body_counters(&body) - 1, 1);
	body_refused(&body, "section 'fenced' is truncated");
	body = whole;
	memset(body.bytes + first, 0, 8);
	body_refused(&body, "fencing report 0 names no member");
	body = whole;
	memcpy(body.bytes + first, "\0\0\0\0\0\0\0\2", 8);
	body_refused(&body, "fencing report 0 names no member, or the sender");
	body = whole;
	memset(body.bytes + first + 8, 0, 4);
	body_refused(&body, "fencing report 0 has the impossible incarnation number 0");
	body = whole;
	memcpy(body.bytes + first + WIRE_FENCED_BYTES, body.bytes + first, 8);
	body_refused(&body, "fencing report 1 is for the same member as report 0");
}
END_TEST

START_TEST(more_roles_than_a_page_may_have_are_refused)
{
	struct heartbeat page = page_plain();
	for (; page.role_count < PAGE_ROLES_MAX; page.role_count++)
		page.roles[page.role_count].role = 1u + page.role_count;
	struct body body = body_of(&page);
	static const uint8_t one_more[] = {9, 9, 9, 9, 9, 9, 9, 9, 1, 0};

	body_decoded(&body);
	body_grow_section(&body, body_section(&body, 5), one_more, sizeof one_more);
	body_refused(&body, "roles: the received heartbeat has more than the allowed 64");
}
END_TEST

START_TEST(what_heartbeat_check_refuses_is_refused_with_its_words)
{
	struct heartbeat page = page_plain();
	struct body body = body_of(&page);
	memset(body.bytes + body_section(&body, 1) + 3, 0, 4);
	body_refused(&body, "its interval of 0 ns");
}
END_TEST

START_TEST(another_magic_or_major_version_is_refused)
{
	struct heartbeat page = page_plain();
	struct body body = body_of(&page);

	body.bytes[0] ^= 1;
	body_refused(&body, "its header is not that of the failoverd protocol");
	body = body_of(&page);
	body.bytes[4] = WIRE_MAJOR + 1;
	body_refused(&body, "heartbeat has major protocol version 3");
}
END_TEST

START_TEST(a_good_report_does_not_excuse_a_faulty_statement)
{
	struct heartbeat page = page_matches();
	page.has_requests = true;
	struct body body = body_of(&page);
	body.bytes[body_section(&body, 4) + 3] = REQUESTS_MAX + 1;
	body_refused(&body, "requests: the heartbeat has 5 requests and 0");
}
END_TEST

START_TEST(a_head_that_is_cut_short_is_named_as_such)
{
	struct heartbeat page = page_plain();
	struct body body = body_of(&page);
	body_remove(&body, WIRE_HEAD_BYTES, body_counters(&body) - WIRE_HEAD_BYTES);
	body_refused(&body, "its header is truncated");
}
END_TEST

START_TEST(a_faulty_last_section_is_refused_with_its_reason)
{
	enum { VOTERS_AT = WIRE_SECTION_BYTES + 13 };
	static const struct {
		size_t length; /* behind the head of the section */
		uint8_t bytes[24];
		const char *because;
	} rows[] = {
	    {2, {200, 0, 3}, "section of kind 200 is truncated"},
	    {9, {8, 0, 9, [11] = IDENTITIES_MAX + 1}, "for one role, at most"},
	    {7, {13, 0, 7}, "section 'brief' is truncated"},
	    {17, {14, 0, 17}, "a member dropped out, but names no member"},
	    {14, {15, 0, 14, [VOTERS_AT] = 0}, "generation: the heartbeat lists 0 voters"},
	    {14,
	     {15, 0, 14, [VOTERS_AT] = MEMBERS_MAX + 1},
	     "generation: the heartbeat lists 17 voters"},
	    {14, {15, 0, 14, [VOTERS_AT] = MEMBERS_MAX}, "section 'generation' is truncated"},
	};
	const struct heartbeat page = page_plain();

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct body body = body_of(&page);
		const size_t end = rows[i].bytes[0] == 14 ? body.length : body_counters(&body);
		body_insert(&body, end, rows[i].bytes, WIRE_SECTION_BYTES + rows[i].length);
		body_refused(&body, rows[i].because);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_body_cut_at_any_length_is_refused,
	    each_section_cut_short_inside_itself_is_refused,
	    a_role_whose_own_length_is_too_short_for_its_bits_is_refused,
	    junk_and_changed_bytes_never_do_harm,
	    a_second_section_of_a_known_kind_is_refused,
	    timing_and_membership_must_be_there,
	    counts_above_their_limits_are_refused,
	    a_section_of_the_fenced_that_makes_no_sense_is_refused,
	    more_roles_than_a_page_may_have_are_refused,
	    what_heartbeat_check_refuses_is_refused_with_its_words,
	    another_magic_or_major_version_is_refused,
	    a_good_report_does_not_excuse_a_faulty_statement,
	    a_head_that_is_cut_short_is_named_as_such,
	    a_faulty_last_section_is_refused_with_its_reason,
	};
	return suite_run(&(struct suite){.name = "wire_refusals", .seconds = 60}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/statement.c: what changes a statement, and that a renewal gives the very same pages.
 */
#include "proto/wire/statement.h"

#include <check.h>
#include <string.h>

#include "tests/proto/bodies.h"
#include "tests/proto/pages.h"
#include "tests/proto/sealed.h"
#include "tests/suite.h"

enum { COUNT_AT = 17, INDEX_AT = 18 };

static const struct instant NOW = {1000};

static struct statement statement;
static struct keys keys;
static uint8_t message[MESSAGE_BYTES];

static void setup(void)
{
	memset(&statement, 0, sizeof statement);
	keys = sealed_keys(1);
}

static void add(const struct heartbeat *page)
{
	ck_assert_int_eq(statement_add(&statement, page, &keys.secret, NULL), CODE_OK);
}

/* The digest of a heartbeat of these pages. */
static uint64_t say(const struct heartbeat *pages, size_t count)
{
	for (size_t i = 0; i < count; i++)
		add(&pages[i]);
	ck_assert(statement_finish(&statement));
	return statement.digest;
}

static size_t write_for(struct confirmation peer, uint8_t index)
{
	return statement_message(&statement, &peer, index, NOW, message);
}

static struct confirmation confirmed(void)
{
	return (struct confirmation){.ours = statement.digest, .ours_until = {NOW.ns + 1}};
}

static struct statement_reader opened(size_t length)
{
	struct statement_reader reader;
	ck_assert(statement_open(&reader, message, length));
	ck_assert_uint_eq(reader.digest, statement.digest);
	ck_assert_uint_eq(reader.page_count, statement.page_count);
	return reader;
}

static struct page_body held_of(const struct heartbeat *page)
{
	const struct body body = body_of(page);
	struct page_body held = {.length = body_counters(&body)};
	memcpy(held.bytes, body.bytes, held.length);
	return held;
}

static void expect_page(struct statement_reader *reader, const struct heartbeat *page)
{
	const struct body sent = body_of(page);
	const struct page_body held = held_of(page);
	struct page_body read;

	ck_assert(statement_read(reader, &held, &read));
	ck_assert_uint_eq(read.length, sent.length);
	ck_assert(memcmp(read.bytes, sent.bytes, sent.length) == 0);
	if (reader->signature != NULL)
		ck_assert(auth_verify(held.bytes, held.length, &keys.public, reader->signature));
}

/* With a vote for member 7 in a full report, and one in a brief report. */
static struct heartbeat page_of_voter(void)
{
	struct heartbeat page = page_plain();
	page.has_clock = true;
	page.roles_id = 99;
	page.disarm = (struct disarm_report){.counter = 1, .by = 2, .left_ms = 5000};
	page.echoes[page.echo_count++] = (struct echo){7, {5, 50}, 3, 1, {{0, 3, 0}}};
	for (uint8_t i = 0; i < 2; i++)
		page.roles[page.role_count++] = (struct role_report){
		    .role = 1u + i, .number = i, .holder = 7, .granted = 1, .by = {5, 49}};
	return page;
}

START_TEST(counters_reports_and_renewed_votes_are_not_signed_again)
{
	struct heartbeat page = page_of_voter();
	const uint64_t digest = say(&page, 1);

	page.stamp.seq = 0xffff;
	page.clock.ns = 123456000;
	page.disarm.left_ms = 1;
	page.echoes[0] = (struct echo){7, {5, 950}, 90000, 1, {{1, 2, 3}}};
	page.roles[0].by.seq = page.roles[1].by.seq = 949;
	page.host.wall_ms = page.dropouts.member = 1;
	page.resource_count = page.match_count = 1;
	keys.secret = sealed_keys(2).secret; /* which would spoil the signature */
	ck_assert_uint_eq(say(&page, 1), digest);
	struct statement_reader reader = opened(write_for((struct confirmation){0}, 0));
	expect_page(&reader, &page);
}
END_TEST

START_TEST(any_other_change_on_any_page_is_signed_and_gives_a_new_digest)
{
	enum { CHANGES = 8 };
	static struct heartbeat changed[CHANGES];

	for (size_t i = 0; i < CHANGES; i++)
		changed[i] = page_of_voter();
	changed[0].stamp.incarnation++;
	changed[1].stamp.seq = 0x10000;
	changed[2].echoes[0].stamp.seq++; /* and the votes were not renewed */
	changed[3].roles[0].holder = 0;
	changed[4].roles[0].is_candidate = true;
	changed[5].roles[1].record.wanted = WANTED_STOPPED; /* the last byte */
	changed[6].timing.lease = span_ms(2001);
	changed[7].has_requests = true;
	for (size_t i = 0; i < 2 * CHANGES; i++) {
		struct heartbeat pages[] = {page_of_voter(), page_of_voter()};
		const uint8_t index = (uint8_t)(i % 2);
		const uint64_t digest = say(pages, 2);
		pages[index] = changed[i / 2];
		ck_assert_uint_ne(say(pages, 2), digest);
		ck_assert_uint_eq(statement.digest & 1, 1);
		struct statement_reader reader = opened(write_for((struct confirmation){0}, index));
		expect_page(&reader, &pages[index]);
	}
}
END_TEST

START_TEST(a_page_more_or_less_is_a_change_and_no_digest_returns)
{
	const struct heartbeat pages[] = {page_plain(), page_of_voter()};
	const uint64_t both = say(pages, 2), one = say(pages, 1), again = say(pages, 2);

	ck_assert(one != both && again != one && again != both);
}
END_TEST

START_TEST(clones_that_differ_on_any_page_have_different_digests)
{
	uint64_t digests[3];

	for (size_t i = 0; i < 3; i++) {
		struct heartbeat pages[] = {page_plain(), page_plain(), page_plain()};
		setup();
		pages[i].paused = true;
		digests[i] = say(pages, 2);
	}
	ck_assert(digests[0] != digests[2] && digests[1] != digests[2]);
}
END_TEST

START_TEST(only_a_current_confirmation_of_this_digest_earns_a_renewal)
{
	const struct heartbeat pages[] = {page_plain(), page_of_voter()};
	say(pages, 2);
	struct confirmation others[] = {confirmed(), confirmed()};

	ck_assert_ptr_null(opened(write_for(confirmed(), 0)).signature);
	ck_assert_uint_eq(write_for(confirmed(), 1), 0);
	others[0].ours += 2;
	others[1].ours_until = NOW;
	for (size_t i = 0; i < 2; i++) {
		for (uint8_t index = 0; index < 2; index++) {
			const struct statement_reader reader = opened(write_for(others[i], index));
			ck_assert_ptr_nonnull(reader.signature);
			ck_assert(reader.next == index && reader.end == index + 1);
		}
		ck_assert_uint_eq(write_for(others[i], 2), 0);
	}
}
END_TEST

START_TEST(only_a_whole_statement_is_confirmed)
{
	const struct heartbeat page = page_plain();
	struct confirmation peer = {.theirs = 77};

	say(&page, 1);
	ck_assert_uint_eq(opened(write_for(peer, 0)).confirmed, 77);
	peer.missing = 1;
	ck_assert_uint_eq(opened(write_for(peer, 0)).confirmed, 0);
}
END_TEST

START_TEST(random_pages_arrive_byte_for_byte_also_if_no_renewal_holds_them)
{
	struct random random = random_announced("renewals");
	unsigned renewals = 0;

	for (unsigned round = 0; round < 80; round++) {
		static struct heartbeat pages[8];
		const uint8_t count = (uint8_t)(1 + round % 8);
		uint8_t read = 0;
		size_t length;
		for (uint8_t i = 0; i < count; i++)
			pages[i] = page_random(&random);
		say(pages, count);
		for (uint8_t i = 0; (length = write_for(confirmed(), i)) > 0; i++)
			for (struct statement_reader r = opened(length); r.next < r.end;)
				expect_page(&r, &pages[read++]);
		ck_assert_uint_eq(read, count);
		renewals += message[0] == MESSAGE_RENEWAL;
	}
	ck_assert(renewals >= 10 && renewals < 80);
}
END_TEST

START_TEST(each_further_page_adds_a_few_bytes_to_a_renewal_up_to_the_limit)
{
	struct heartbeat page = page_of_voter();
	say(&page, 1);
	const size_t one = write_for(confirmed(), 0);

	for (unsigned i = 0; i < STATEMENT_PAGES_MAX; i++, page.stamp.seq++)
		add(&page);
	ck_assert_int_eq(statement_add(&statement, &page, &keys.secret, NULL), CODE_TOO_LARGE);
	ck_assert(statement_finish(&statement));
	const size_t all = write_for(confirmed(), 0);
	ck_assert_uint_eq(all, one + 5 * (STATEMENT_PAGES_MAX - 1));
	ck_assert_uint_eq(opened(all).end, STATEMENT_PAGES_MAX);
}
END_TEST

START_TEST(a_page_that_does_not_fit_is_left_out)
{
	struct heartbeat page = page_crowded();

	for (; page.role_count < 4; page.role_count++)
		page.roles[page.role_count] = role_largest(1u + page.role_count);
	ck_assert_int_eq(statement_add(&statement, &page, &keys.secret, NULL), CODE_TOO_LARGE);
	ck_assert(!statement_finish(&statement));
	ck_assert_uint_eq(write_for(confirmed(), 0), 0);
}
END_TEST

START_TEST(a_head_that_is_cut_or_names_an_impossible_page_is_refused)
{
	enum { HEAD = INDEX_AT + 1 + AUTH_SIGNATURE_BYTES };
	uint8_t bytes[HEAD] = {MESSAGE_PAGE, [COUNT_AT] = 2, [INDEX_AT] = 1};
	struct statement_reader reader;

	for (size_t length = 0; length <= HEAD; length++)
		ck_assert(statement_open(&reader, bytes, length) == (length == HEAD));
	for (unsigned count = 0; count <= UINT8_MAX; count++) {
		const bool fits = count <= STATEMENT_PAGES_MAX;
		bytes[COUNT_AT] = (uint8_t)count;
		bytes[0] = MESSAGE_PAGE;
		ck_assert(statement_open(&reader, bytes, HEAD) == (fits && count > 1));
		bytes[0] = MESSAGE_RENEWAL;
		ck_assert(statement_open(&reader, bytes, HEAD) == (fits && count > 0));
	}
}
END_TEST

START_TEST(a_renewal_that_is_cut_or_overfills_a_body_is_refused)
{
	/* Of three bytes, one is as before and two follow. */
	static const uint8_t bytes[] = {MESSAGE_RENEWAL, [COUNT_AT] = 1, 3, 1, 2, 8, 9};
	struct page_body held = {.length = WIRE_BODY_BYTES - 3}, body;
	struct statement_reader reader;

	for (size_t length = INDEX_AT; length <= sizeof bytes; length++) {
		ck_assert(statement_open(&reader, bytes, length));
		ck_assert(statement_read(&reader, &held, &body) == (length == sizeof bytes));
	}
	ck_assert_mem_eq(body.bytes + held.length, "\0\x08\x09", 3);
	held.length++;
	ck_assert(statement_open(&reader, bytes, sizeof bytes));
	ck_assert(!statement_read(&reader, &held, &body));
}
END_TEST

START_TEST(what_is_no_whole_statement_equals_nothing)
{
	const struct heartbeat page = page_plain();
	const struct page_body whole = held_of(&page);
	struct page_body cut = whole;

	ck_assert(statement_equal(&whole, &cut));
	cut.length--;
	ck_assert(!statement_equal(&whole, &cut));
	ck_assert(!statement_equal(&cut, &whole));
}
END_TEST

/* Otherwise a renewal could bring claims and votes that nobody has signed. */
START_TEST(a_section_in_the_wrong_part_is_refused)
{
	const struct heartbeat page = page_plain();

	for (uint8_t kind = 1; kind <= 15; kind++) {
		const bool is_report = kind == 9 || kind == 11 || kind == 12 || kind == 14;
		const uint8_t section[WIRE_SECTION_BYTES] = {kind};
		struct body body = body_of(&page);
		body_insert(&body, is_report ? body_counters(&body) : body.length, section,
		            sizeof section);
		if (kind != 3 && kind != 7)
			body_refused(&body, "in the wrong place");
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    counters_reports_and_renewed_votes_are_not_signed_again,
	    any_other_change_on_any_page_is_signed_and_gives_a_new_digest,
	    a_page_more_or_less_is_a_change_and_no_digest_returns,
	    clones_that_differ_on_any_page_have_different_digests,
	    only_a_current_confirmation_of_this_digest_earns_a_renewal,
	    only_a_whole_statement_is_confirmed,
	    random_pages_arrive_byte_for_byte_also_if_no_renewal_holds_them,
	    each_further_page_adds_a_few_bytes_to_a_renewal_up_to_the_limit,
	    a_page_that_does_not_fit_is_left_out,
	    a_head_that_is_cut_or_names_an_impossible_page_is_refused,
	    a_renewal_that_is_cut_or_overfills_a_body_is_refused,
	    what_is_no_whole_statement_equals_nothing,
	    a_section_in_the_wrong_part_is_refused,
	};
	return suite_run(&(struct suite){.name = "statement", .setup = setup}, tests);
}

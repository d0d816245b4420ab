/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What one member posts, and what another knows of it after pages that are full, late or lost.
 */
#include "daemon/peers/bulletin.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "proto/wire/wire.h"
#include "tests/proto/pages.h"
#include "tests/suite.h"

constexpr uint64_t ROLE = 7;
constexpr uint8_t SENDER = 1;

struct pair {
	struct bulletin sender, receiver;
	struct stamp stamp;
};

static void pair_close(struct pair *pair)
{
	bulletin_close(&pair->sender);
	bulletin_close(&pair->receiver);
}

static struct instant at_ms(int64_t ms)
{
	return (struct instant){1'000'000'000'000 + ms * 1'000'000};
}

static void post(struct pair *pair, uint64_t role, enum condition_code code, const char *text,
                 int64_t ms)
{
	const struct condition condition = condition_make(code, text);

	bulletin_post_condition(&pair->sender, role, &condition, at_ms(ms));
}

/* Returns a page that has less than `room` plus one role report left. */
static struct heartbeat page_with_room(size_t room)
{
	struct heartbeat page = page_plain();

	for (uint64_t role = 1; wire_bytes(&page) + WIRE_ROLE_BYTES + room <= WIRE_BODY_BYTES;
	     role++)
		page.roles[page.role_count++] = role_largest(role);
	return page;
}

/* Fills the page, and returns it as it comes off the wire. */
static struct heartbeat fill(struct pair *pair, struct heartbeat page, int64_t ms)
{
	uint8_t body[WIRE_BODY_BYTES];
	size_t length;

	pair->stamp.seq++;
	page.stamp = (struct stamp){pair->stamp.incarnation + 1, pair->stamp.seq};
	bulletin_fill_page(&pair->sender, &page, at_ms(ms));
	ck_assert_int_eq(wire_encode(&page, body, &length, nullptr), CODE_OK);
	ck_assert_int_eq(wire_decode(body, length, &page, nullptr), CODE_OK);
	return page;
}

static unsigned deliver(struct pair *pair, struct heartbeat page, int64_t ms)
{
	page = fill(pair, page, ms);
	return bulletin_hear(&pair->receiver, &page, SENDER, at_ms(ms));
}

static const char *bar_at(const struct pair *pair, int64_t ms)
{
	return bulletin_bar(&pair->receiver, SENDER, ROLE, at_ms(ms));
}

START_TEST(a_posting_is_sent_when_it_changes_and_then_once_a_second)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};

	for (int64_t ms = 0; ms < 3400; ms += 100) {
		post(&pair, ROLE, CONDITION_GATE, ms < 1500 ? "first" : "second", ms);
		ck_assert_uint_eq(fill(&pair, page_plain(), ms).condition_count,
		                  ms == 0 || ms == 1000 || ms == 1500 || ms == 2500);
	}
}
END_TEST

START_TEST(a_problem_of_the_member_is_in_every_heartbeat_once)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};

	for (int64_t ms = 0; ms < 500; ms += 100)
		for (unsigned page = 0; page < 2; page++) {
			post(&pair, 0, CONDITION_PROBLEM, "a clone", ms);
			ck_assert_uint_eq(fill(&pair, page_plain(), ms).condition_count, page == 0);
		}
}
END_TEST

START_TEST(an_end_is_repeated_for_a_while_and_a_healthy_member_sends_nothing)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};

	post(&pair, ROLE, CONDITION_GATE, "", 0);
	ck_assert_uint_eq(fill(&pair, page_plain(), 0).condition_count, 0);
	post(&pair, ROLE, CONDITION_GATE, "no gate", 0);
	(void)deliver(&pair, page_plain(), 0);
	post(&pair, ROLE, CONDITION_GATE, "", 100);
	(void)fill(&pair, page_plain(), 100); /* This page is lost. */
	ck_assert_str_eq(bar_at(&pair, 100), "no gate");
	post(&pair, ROLE, CONDITION_GATE, "", 1100);
	(void)deliver(&pair, page_plain(), 1100);
	ck_assert_str_eq(bar_at(&pair, 1100), "");
	post(&pair, ROLE, CONDITION_GATE, "", 10100);
	ck_assert_uint_eq(pair.sender.own.count, 0);
}
END_TEST

START_TEST(a_posting_expires_after_ten_seconds_and_a_lease)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};
	const int64_t end = 10'000 + page_plain().timing.lease.ns / 1'000'000;

	post(&pair, ROLE, CONDITION_GATE, "no gate", 0);
	(void)deliver(&pair, page_plain(), 0);
	ck_assert_str_eq(bar_at(&pair, end - 1), "no gate");
	ck_assert_str_eq(bulletin_bar(&pair.receiver, SENDER + 1, ROLE, at_ms(0)), "");
	ck_assert_str_eq(bulletin_bar(&pair.receiver, SENDER, ROLE + 1, at_ms(0)), "");
	ck_assert_str_eq(bar_at(&pair, end), "");
}
END_TEST

START_TEST(a_late_page_does_not_undo_a_newer_one)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};

	post(&pair, ROLE, CONDITION_GATE, "no gate", 0);
	const struct heartbeat late = fill(&pair, page_plain(), 0);

	post(&pair, ROLE, CONDITION_GATE, "", 1);
	(void)deliver(&pair, page_plain(), 1);
	ck_assert_uint_eq(bulletin_hear(&pair.receiver, &late, SENDER, at_ms(2)), 0);
	ck_assert_str_eq(bar_at(&pair, 2), "");
}
END_TEST

START_TEST(a_new_worker_ends_the_conditions_and_keeps_the_matches)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};
	const struct posting match = {POSTING_MATCH, .as.match = {.match = 5, .days = 3}};

	post(&pair, ROLE, CONDITION_GATE, "no gate", 0);
	bulletin_post(&pair.sender, &match, at_ms(0));
	ck_assert_uint_eq(deliver(&pair, page_plain(), 0),
	                  1U << POSTING_MATCH | 1U << POSTING_CONDITION);
	bulletin_post(&pair.sender, &match, at_ms(1000));
	ck_assert_uint_eq(deliver(&pair, page_plain(), 1000), 0);
	bulletin_close(&pair.sender);
	pair.stamp.incarnation++;
	(void)deliver(&pair, page_plain(), 1001);
	ck_assert_str_eq(bar_at(&pair, 1001), "");
	ck_assert_ptr_nonnull(bulletin_find(&pair.receiver, SENDER,
	                                    (struct topic){POSTING_MATCH, 0, 5}, at_ms(1001)));
}
END_TEST

START_TEST(a_bar_of_a_later_release_is_shown_and_a_warning_is_not)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};
	const struct condition later = {(enum condition_code)UINT8_MAX, BARS, "something new"};

	post(&pair, ROLE, CONDITION_PENALTY, "slow", 0);
	(void)deliver(&pair, page_plain(), 0);
	ck_assert_str_eq(bar_at(&pair, 0), "");
	ck_assert_str_eq(
	    bulletin_condition(&pair.receiver, SENDER, ROLE, CONDITION_PENALTY, at_ms(0)), "slow");
	bulletin_post_condition(&pair.sender, ROLE, &later, at_ms(1));
	post(&pair, ROLE, CONDITION_CHECKING, "no answer yet", 1);
	(void)deliver(&pair, page_plain(), 1);
	ck_assert_str_eq(bar_at(&pair, 1), "something new");
}
END_TEST

START_TEST(a_text_that_fits_no_page_is_cut)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};
	const struct heartbeat narrow = page_with_room(90);
	char text[CONDITION_TEXT_BYTES] = {};

	memset(text, 'x', sizeof text - 1);
	post(&pair, ROLE, CONDITION_GATE, text, 0);
	ck_assert_uint_eq(deliver(&pair, narrow, 0), 0);
	(void)deliver(&pair, narrow, 1000);
	ck_assert_uint_ge(strlen(bar_at(&pair, 1000)), 64);
	post(&pair, 0, CONDITION_PROBLEM, text, 1001);
	(void)deliver(&pair, narrow, 1001);
	ck_assert_int_eq(
	    bulletin_condition(&pair.receiver, SENDER, 0, CONDITION_PROBLEM, at_ms(1001))[0], 'x');
}
END_TEST

/* Half of the conditions change with every page, and still take no turn from the others. */
START_TEST(every_posting_gets_its_turn_and_the_host_every_page)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};

	for (int64_t ms = 0; ms < 30'000; ms += 100) {
		const struct posting host = {POSTING_HOST, .as.host = {(uint64_t)ms + 1, "1"}};
		char text[32];

		bulletin_post(&pair.sender, &host, at_ms(ms));
		for (uint64_t role = 1; role <= ROLES_MAX; role++) {
			(void)snprintf(text, sizeof text, "%d", role % 2 == 0 ? (int)ms : 0);
			post(&pair, role, CONDITION_GATE, text, ms);
		}
		(void)deliver(&pair, page_with_room(128), ms);
		ck_assert_int_eq(bulletin_find(&pair.receiver, SENDER,
		                               (struct topic){.kind = POSTING_HOST}, at_ms(ms))
		                     ->at.ns,
		                 at_ms(ms).ns);
		for (uint64_t role = 1; ms >= 2000 && role <= ROLES_MAX; role++)
			ck_assert_str_ne(bulletin_bar(&pair.receiver, SENDER, role, at_ms(ms)), "");
	}
}
END_TEST

START_TEST(a_member_cannot_fill_the_memory_of_another)
{
	[[gnu::cleanup(pair_close)]] struct pair pair = {};
	struct heartbeat page = page_plain();

	page.condition_count = 1;
	page.conditions[0].condition = condition_make(CONDITION_GATE, "no gate");
	for (page.conditions[0].role = 100; page.conditions[0].role < 5000;
	     page.conditions[0].role++)
		(void)bulletin_hear(&pair.receiver, &page, SENDER, at_ms(0));
	ck_assert_uint_eq(pair.receiver.heard[SENDER].capacity, BULLETIN_POSTINGS_MAX);
	page.conditions[0].role = ROLE;
	(void)bulletin_hear(&pair.receiver, &page, SENDER, at_ms(60'000));
	ck_assert_str_eq(bar_at(&pair, 60'000), "no gate");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_posting_is_sent_when_it_changes_and_then_once_a_second,
	    a_problem_of_the_member_is_in_every_heartbeat_once,
	    an_end_is_repeated_for_a_while_and_a_healthy_member_sends_nothing,
	    a_posting_expires_after_ten_seconds_and_a_lease,
	    a_late_page_does_not_undo_a_newer_one,
	    a_new_worker_ends_the_conditions_and_keeps_the_matches,
	    a_bar_of_a_later_release_is_shown_and_a_warning_is_not,
	    a_text_that_fits_no_page_is_cut,
	    every_posting_gets_its_turn_and_the_host_every_page,
	    a_member_cannot_fill_the_memory_of_another,
	};
	return suite_run(&(struct suite){.name = "bulletin"}, tests);
}

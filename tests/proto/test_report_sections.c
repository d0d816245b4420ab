/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/report_sections.c: text for people is cut or skipped, and refused only if it overruns.
 */
#include "proto/wire/sections.h"

#include <check.h>
#include <string.h>

#include "tests/proto/bodies.h"
#include "tests/proto/pages.h"
#include "tests/suite.h"

enum { RESOURCES = 9, HOST = 11, MATCHES = 12 }; /* kinds of sections */

static struct heartbeat sent(const struct heartbeat *page)
{
	const struct body body = body_of(page);
	return body_decoded(&body);
}

START_TEST(a_text_is_cut_to_its_room_and_what_follows_is_still_read)
{
	static const uint8_t bytes[] = {5, 'a', 'b', 'c', 'd', 'e', 1, 'f'};
	struct reader reader = {bytes, sizeof bytes, false};
	char text[] = "........";

	wire_get_text(&reader, text, 4);
	ck_assert_mem_eq(text, "abc\0....", sizeof text);
	wire_get_text(&reader, text, 4);
	ck_assert_str_eq(text, "f");
}
END_TEST

START_TEST(the_maintenance_of_a_resource_arrives_with_its_time_or_its_reason_or_both)
{
	static const struct resource_report rows[] = {
	    {.maintenance_s = 60},
	    {.reason = "backup"},
	    {.detail = "oops", .maintenance_s = 60, .reason = "backup"},
	};
	struct heartbeat page = page_plain();

	memcpy(page.resources, rows, sizeof rows);
	page.resource_count = sizeof rows / sizeof *rows;
	const struct heartbeat arrived = sent(&page);
	ck_assert(page_equal(&page, &arrived));
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		ck_assert_uint_eq(arrived.resources[i].maintenance_s, rows[i].maintenance_s);
		ck_assert_str_eq(arrived.resources[i].reason, rows[i].reason);
	}
}
END_TEST

START_TEST(an_ended_condition_differs_from_no_report)
{
	struct heartbeat page = page_plain();

	ck_assert_uint_eq(sent(&page).condition_count, 0);
	page.conditions[page.condition_count++] =
	    (struct condition_report){3, condition_make(CONDITION_GATE, "")};
	page.conditions[page.condition_count++].condition = condition_make(CONDITION_RISK, "a\nb");
	page = sent(&page);
	ck_assert_uint_eq(page.condition_count, 2);
	ck_assert(page.conditions[0].role == 3 &&
	          page.conditions[0].condition.code == CONDITION_GATE &&
	          page.conditions[0].condition.effect == BARS);
	ck_assert_str_eq(page.conditions[1].condition.text, "a?b");
}
END_TEST

START_TEST(a_host_without_a_possible_clock_is_ignored)
{
	struct heartbeat page = page_plain();

	page.host = (struct host_report){WALL_MAX_MS, "0.1"};
	ck_assert_uint_eq(sent(&page).host.wall_ms, WALL_MAX_MS);
	page.host.wall_ms++;
	ck_assert_uint_eq(sent(&page).host.wall_ms, 0);
	struct body body = body_of(&page);
	memset(body.bytes + body_section(&body, HOST) + WIRE_SECTION_BYTES, 0, 8);
	page = body_decoded(&body);
	ck_assert_str_eq(page.host.version, "");
}
END_TEST

START_TEST(an_entry_in_the_next_state_of_a_later_version_is_skipped)
{
	struct heartbeat page = page_resources();

	page.resources[0].state = (enum resource_state)RESOURCE_STATES;
	ck_assert_uint_eq(sent(&page).resource_count, RESOURCES_PER_PAGE - 1);
	page = page_matches();
	page.matches[0].state = (enum match_state)MATCH_STATES;
	ck_assert_uint_eq(sent(&page).match_count, MATCHES_PER_PAGE - 1);
}
END_TEST

static struct body with_entry(struct heartbeat page, uint8_t kind, const uint8_t *entry,
                              size_t size)
{
	struct body body = body_of(&page);
	body_grow_section(&body, body_section(&body, kind), entry, size);
	return body;
}

START_TEST(more_entries_than_a_page_holds_are_skipped)
{
	/* Ids, a length, and as many zeros. */
	static const uint8_t resource[17 + 6] = {[16] = 6}, match[9 + 4] = {[8] = 4};

	struct body body = with_entry(page_resources(), RESOURCES, resource, sizeof resource);
	ck_assert_uint_eq(body_decoded(&body).resource_count, RESOURCES_PER_PAGE);
	body = with_entry(page_matches(), MATCHES, match, sizeof match);
	ck_assert_uint_eq(body_decoded(&body).match_count, MATCHES_PER_PAGE);
}
END_TEST

START_TEST(an_entry_too_short_for_its_fields_is_refused)
{
	static const uint8_t resource[17 + 5] = {[16] = 5};
	/* As long as an entry can be, which is too short for that count of digests. */
	static const uint8_t match[9 + 255] = {[8] = 255, [12] = MATCH_DIGESTS_MAX + 1};

	struct body body = with_entry(page_resources(), RESOURCES, resource, sizeof resource);
	body_refused(&body, "resource report 6 in the received heartbeat is truncated");
	body = with_entry(page_matches(), MATCHES, match, sizeof match);
	body_refused(&body, "[match] report 4 in the received heartbeat is truncated");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_text_is_cut_to_its_room_and_what_follows_is_still_read,
	    the_maintenance_of_a_resource_arrives_with_its_time_or_its_reason_or_both,
	    an_ended_condition_differs_from_no_report,
	    a_host_without_a_possible_clock_is_ignored,
	    an_entry_in_the_next_state_of_a_later_version_is_skipped,
	    more_entries_than_a_page_holds_are_skipped,
	    an_entry_too_short_for_its_fields_is_refused,
	};
	return suite_run(&(struct suite){.name = "report_sections"}, tests);
}

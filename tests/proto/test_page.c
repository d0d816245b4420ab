/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a prepared member puts on its pages, and how full it makes them.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/lease/record.h"
#include "proto/wire/wire.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

/* What a page with the list of roles leaves for resources, matches and the host. */
enum { NEWS_BYTES = 128 };
enum { SET_VERSION = 3, SIZES = 4 * IDENTITIES_MAX };

static struct heartbeat first_page(struct solo *s)
{
	struct heartbeat page;
	s->m.pages_due = s->m.first_page = true;
	s->m.next_page_role = 0;
	ck_assert(member_next_page(&s->m, s->now, &page));
	return page;
}

/* Every member is heard and has all paths; every role has been used and lists `node`. */
static struct solo *large(uint8_t members, uint8_t roles, uint8_t node)
{
	struct solo *s = solo_new();
	s->setup.member_count = members;
	s->setup.role_count = roles;
	for (unsigned p = 0; p < members; p++)
		s->setup.members[p] = (struct setup_member){
		    .id = MEMBER_ID + p, .is_node = true, .votes = true, .path_count = PATHS_MAX};
	for (unsigned r = 0; r < roles; r++)
		s->setup.roles[r] =
		    (struct setup_role){.id = ROLE_ID + r, .node_count = 1, .nodes = {node}};
	solo_boot(s, &s->disk, NULL);
	record_persisted(solo_step(s), s->m.write_seq);
	for (unsigned p = B; p < members; p++)
		solo_hear(s, (const char[]){(char)('A' + p), '\0'});
	for (unsigned r = 0; r < roles; r++)
		voter_raise_top(&s->m.roles[r].voter, 500);
	return s;
}

/* The longest first page that names the list of roles, while a text on it grows byte by byte. */
static size_t fullest(struct solo *s)
{
	size_t most = 0;
	for (size_t length = 0; length < DISARM_REASON_BYTES; length++) {
		s->m.disarm.said = (struct disarm_report){.counter = 1, .by = MEMBER_ID};
		memset(s->m.disarm.said.reason, 'x', length);
		const struct heartbeat page = first_page(s);
		if (page.roles_id != 0 && wire_bytes(&page) > most)
			most = wire_bytes(&page);
	}
	return most;
}

START_TEST(a_page_says_who_sends_it)
{
	struct solo *s = solo_new();
	s->m.stray = true;
	const struct heartbeat page = first_page(s);
	ck_assert_uint_eq(page.minor, WIRE_MINOR);
	ck_assert_uint_eq(page.cluster, s->setup.name_hash);
	ck_assert_uint_eq(page.roles_id, roles_digest(&s->setup));
	ck_assert(page.stray);
	free(s);
}
END_TEST

START_TEST(the_age_of_an_echo_does_not_wrap)
{
	static const struct row {
		int64_t ago_us;
		uint32_t age_us;
	} rows[] = {
	    {-1, 0},
	    {7, 7},
	    {UINT32_MAX, UINT32_MAX - 1},
	    {INT64_C(1) << 33, UINT32_MAX - 1},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		solo_hear(s, "B");
		s->now = instant_plus(s->now, span_us(row->ago_us));
		const struct heartbeat page = first_page(s);
		ck_assert_msg(page.echoes[0].age_us == row->age_us, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(an_echo_has_the_common_paths_except_beside_a_generation)
{
	static const struct row {
		uint8_t ours, theirs;
		bool has_generation;
		uint8_t paths;
	} rows[] = {
	    {2, 3, false, 2},
	    {3, 2, false, 2},
	    {2, 2, true, 0},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->setup.members[A].path_count = row->ours;
		s->setup.members[B].path_count = row->theirs;
		s->m.membership.page_due = row->has_generation;
		solo_hear(s, "B");
		const struct heartbeat page = first_page(s);
		ck_assert_msg(page.echoes[0].path_count == row->paths, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_path_is_echoed_with_what_it_brought_of_the_present_incarnation)
{
	static const struct row {
		struct stamp arrived;
		struct path_echo echo;
	} rows[] = {
	    {{2, 10}, {0, 5000, 0}},
	    {{2, 7}, {3, 5000, 75}},
	    {{1, 7}, {0, UINT32_MAX, 100}},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		path_arrival(&s->m.peers[B].paths[0], row->arrived, solo_after(s, -5));
		solo_hear(s, "B");
		s->m.peers[B].heard = (struct stamp){2, 10};
		const struct heartbeat page = first_page(s);
		const struct path_echo *echo = &page.echoes[0].paths[0];
		ck_assert_msg(echo->seq_behind == row->echo.seq_behind, "row %u", i);
		ck_assert_msg(echo->age_us == row->echo.age_us, "row %u", i);
		ck_assert_msg(echo->loss_percent == row->echo.loss_percent, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(every_request_is_sent_unless_it_is_held_back)
{
	struct solo *s = solo_new();
	s->m.request_count = REQUESTS_MAX;
	s->m.requests[0].is_held_back = true;
	ck_assert_uint_eq(first_page(s).request_count, REQUESTS_MAX - 1);
	free(s);
}
END_TEST

START_TEST(a_successor_is_named_for_a_promise_and_until_a_later_owner_is_known)
{
	static const struct row {
		uint64_t owner_epoch;
		int after_ms;
		bool is_named;
	} rows[] = {
	    {5, 60000, true},
	    {6, 2550, true},
	    {6, 2551, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->m.roles[0].claim =
		    (struct claim){.since = s->now, .epoch = 5, .successor = MEMBER_ID + B};
		s->m.roles[0].noted_owner_epoch = row->owner_epoch;
		solo_wait(s, row->after_ms);
		const struct heartbeat page = first_page(s);
		ck_assert_msg((page.roles[0].successor != 0) == row->is_named, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_mere_voter_reports_the_roles_of_which_it_knows_an_epoch_or_a_record)
{
	struct solo *s = large(2, 3, B);
	s->m.roles[0].voter = s->m.roles[1].voter = (struct voter){0};
	s->m.roles[1].stored.epoch = 5;
	const struct heartbeat page = first_page(s);
	ck_assert_uint_eq(page.role_count, 2);
	ck_assert_uint_eq(page.roles[0].role, ROLE_ID + 1);
	free(s);
}
END_TEST

START_TEST(the_reports_end_with_the_table_of_roles_whatever_lies_behind_it)
{
	struct solo *s = large(2, 3, B);
	s->m.roles[3] = s->m.roles[2];
	ck_assert_uint_eq(first_page(s).role_count, 3);
	free(s);
}
END_TEST

START_TEST(later_pages_name_the_list_only_for_brief_reports)
{
	struct solo *s = large(MEMBERS_MAX, ROLES_MAX, A);
	struct heartbeat page = first_page(s);
	ck_assert(member_next_page(&s->m, s->now, &page));
	ck_assert_uint_eq(page.roles_id, s->m.roles_id);
	s->m.peers[B].roles_id = 0;
	page = first_page(s);
	ck_assert(member_next_page(&s->m, s->now, &page));
	ck_assert_uint_eq(page.roles_id, 0);
	free(s);
}
END_TEST

START_TEST(the_list_is_not_named_where_no_room_for_news_would_remain)
{
	struct solo *s = large(MEMBERS_MAX, 0, A);
	s->m.request_count = REQUESTS_MAX;
	ck_assert_uint_eq(fullest(s), WIRE_BODY_BYTES - NEWS_BYTES);
	free(s);
}
END_TEST

/* Here and below, room is kept for the head of a section of identities. */
START_TEST(brief_reports_fill_a_page_but_for_the_news)
{
	struct solo *s = large(MEMBERS_MAX, ROLES_MAX, A);
	ck_assert_uint_eq(fullest(s) + WIRE_SECTION_BYTES, WIRE_BODY_BYTES - NEWS_BYTES);
	free(s);
}
END_TEST

START_TEST(long_reports_fill_a_page_to_its_end)
{
	struct solo *s = large(MEMBERS_MAX, ROLES_MAX, B);
	s->m.peers[B].roles_id = 0;
	ck_assert_uint_eq(fullest(s) + WIRE_SECTION_BYTES, WIRE_BODY_BYTES);
	free(s);
}
END_TEST

START_TEST(only_long_reports_are_limited_in_number)
{
	struct solo *s = large(2, ROLES_MAX, B);
	ck_assert_uint_eq(first_page(s).role_count, ROLES_MAX);
	s->m.peers[B].roles_id = 0;
	ck_assert_uint_le(first_page(s).role_count, PAGE_LONG_ROLES_MAX);
	free(s);
}
END_TEST

/* The pages of a heartbeat of the largest cluster, if it owns all roles; every `step`th of them has
 * `many` identities, as far as a file allows. */
static unsigned count_pages(uint8_t many, unsigned step)
{
	struct solo *s = large(MEMBERS_MAX, ROLES_MAX, A);
	unsigned left = IDENTITIES_TOTAL_MAX, pages = 0, roles = 0;
	for (unsigned r = 0; r < ROLES_MAX; r++) {
		struct claim *claim = &s->m.roles[r].claim;
		claim->state = CLAIM_HOLDING;
		claim->epoch = 500;
		claim->covers.count = r % step == 0 && left >= many ? many : 0;
		left -= claim->covers.count;
	}
	struct heartbeat page = first_page(s);
	ck_assert_uint_eq(page.echoes[0].path_count, PATHS_MAX);
	do {
		ck_assert_uint_le(wire_bytes(&page), WIRE_BODY_BYTES);
		roles += page.role_count;
		pages++;
	} while (member_next_page(&s->m, s->now, &page));
	ck_assert_uint_eq(roles, ROLES_MAX);
	free(s);
	return pages;
}

START_TEST(roles_of_every_size_fit_the_pages_of_the_largest_cluster)
{
	for (uint8_t many = 1; many <= IDENTITIES_MAX; many++)
		for (unsigned step = 1; step <= 3; step++)
			ck_assert_uint_le(count_pages(many, step), PAGES_MAX);
}
END_TEST

/* The largest cluster, without brief reports. A owns the roles, each with `many` identities. */
static struct solo *owning(uint8_t roles, uint8_t many)
{
	struct solo *s = large(MEMBERS_MAX, roles, A);
	s->m.peers[B].roles_id = 0;
	for (unsigned r = 0; r < roles; r++)
		s->m.roles[r].claim =
		    (struct claim){.state = CLAIM_HOLDING, .epoch = 500, .covers.count = many};
	return s;
}

static void replicate(struct solo *s, uint8_t r)
{
	struct role *role = &s->m.roles[r];
	s->setup.roles[r].copies = IN_SYNC_MAX;
	role->stored.in_sync = (struct in_sync_set){.version = SET_VERSION, .data = 9};
	for (unsigned i = 0; i < IN_SYNC_MAX; i++)
		role->stored.in_sync.members[i] = MEMBER_ID + i;
	role->replication.status = (struct copy_status){.state = COPY_PRIMARY, .data = 9};
}

/* A page after the first, which begins with role 0. As `size` goes up to SIZES, that report takes
 * every length: an identity has four bytes, and a penalty and a record make up the rest. */
static struct heartbeat later_page(struct solo *s, unsigned size)
{
	struct heartbeat page;
	struct role *role = &s->m.roles[0];
	role->claim.covers.count = (uint8_t)(size / 4 + 1);
	role->penalty = size & 1;
	role->stored.epoch = size & 2;
	s->m.pages_due = true;
	s->m.first_page = false;
	s->m.next_page_role = 0;
	ck_assert(member_next_page(&s->m, s->now, &page));
	ck_assert_uint_gt(page.role_count, 0);
	ck_assert_uint_le(wire_bytes(&page), WIRE_BODY_BYTES);
	return page;
}

/* Of all echoes, or of none. */
static bool has_paths(const struct heartbeat *page)
{
	for (unsigned i = 1; i < page->echo_count; i++)
		ck_assert_uint_eq(page->echoes[i].path_count, page->echoes[0].path_count);
	return page->echoes[0].path_count > 0;
}

/* Both the set and the copy, or only the version of the set. */
static bool has_copies(const struct role_report *report)
{
	const bool has_set = in_sync_count(&report->record.in_sync) > 0;
	ck_assert_uint_eq(report->record.in_sync.version, SET_VERSION);
	ck_assert_int_eq(report->copy.state, has_set ? COPY_PRIMARY : COPY_UNKNOWN);
	return has_set;
}

START_TEST(a_later_page_drops_its_paths_only_for_a_role_that_does_not_fit_beside_them)
{
	struct solo *s = owning(1, 0);
	size_t most = 0;
	replicate(s, 0);
	for (unsigned size = 0; size < SIZES; size++) {
		const struct heartbeat page = later_page(s, size);
		if (has_paths(&page) && wire_bytes(&page) > most)
			most = wire_bytes(&page);
	}
	ck_assert_uint_eq(most, WIRE_BODY_BYTES);
	free(s);
}
END_TEST

/* PAGES_MAX counts on two roles for each page, and on no more. */
START_TEST(the_paths_make_room_for_a_second_role_but_not_for_a_third)
{
	static const struct row {
		uint8_t many;
		bool has_paths;
	} rows[] = {
	    {20, true},
	    {50, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = owning(3, row->many);
		const struct heartbeat page = later_page(s, 4u * (row->many - 1u));
		ck_assert_msg(page.role_count == 2, "row %u", i);
		ck_assert_msg(has_paths(&page) == row->has_paths, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_role_loses_its_copies_only_if_no_page_has_room_for_them)
{
	struct solo *s = owning(1, 0);
	size_t most = 0;
	replicate(s, 0);
	for (unsigned size = 0; size < SIZES; size++) {
		const struct heartbeat page = later_page(s, size);
		if (has_copies(&page.roles[0]) && !has_paths(&page) && wire_bytes(&page) > most)
			most = wire_bytes(&page);
	}
	ck_assert_uint_eq(most, WIRE_BODY_BYTES);
	free(s);
}
END_TEST

START_TEST(the_next_role_gets_all_the_room_that_the_copies_have_left)
{
	struct solo *s = owning(2, 6);
	size_t most = 0;
	replicate(s, 0);
	for (unsigned size = 0; size < 16 * SIZES; size++) {
		s->m.roles[1].penalty = size & 1;
		s->m.roles[1].stored.epoch = size & 2;
		s->m.roles[1].claim.covers.count = (uint8_t)(6 - size / 4 % 4);
		const struct heartbeat page = later_page(s, size / 16);
		if (!has_copies(&page.roles[0]) && wire_bytes(&page) > most)
			most = wire_bytes(&page);
	}
	ck_assert_uint_eq(most, WIRE_BODY_BYTES);
	free(s);
}
END_TEST

/* While a file changes, a role has the identities of both. */
START_TEST(a_role_that_a_file_allows_waits_for_the_next_page_rather_than_lose_its_copies)
{
	for (uint8_t many = 1; many <= 2 * REPLICATED_RESOURCES_MAX; many++) {
		struct solo *s = owning(2, many);
		unsigned whole = 0;
		replicate(s, 0);
		replicate(s, 1);
		struct heartbeat page = first_page(s);
		do {
			for (unsigned i = 0; i < page.role_count; i++)
				whole += has_copies(&page.roles[i]);
		} while (member_next_page(&s->m, s->now, &page));
		ck_assert_msg(whole == 2, "%u identities", many);
		free(s);
	}
}
END_TEST

START_TEST(a_node_of_two_is_mute_while_it_stores_that_it_goes_on_alone)
{
	struct solo *s = large(2, 1, A);
	struct heartbeat page;
	s->setup.is_pair = s->m.pages_due = true;
	s->m.membership.next.id.force = 1;
	ck_assert(!member_next_page(&s->m, s->now, &page));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_page_says_who_sends_it,
	    the_age_of_an_echo_does_not_wrap,
	    an_echo_has_the_common_paths_except_beside_a_generation,
	    a_path_is_echoed_with_what_it_brought_of_the_present_incarnation,
	    every_request_is_sent_unless_it_is_held_back,
	    a_successor_is_named_for_a_promise_and_until_a_later_owner_is_known,
	    a_mere_voter_reports_the_roles_of_which_it_knows_an_epoch_or_a_record,
	    the_reports_end_with_the_table_of_roles_whatever_lies_behind_it,
	    later_pages_name_the_list_only_for_brief_reports,
	    the_list_is_not_named_where_no_room_for_news_would_remain,
	    brief_reports_fill_a_page_but_for_the_news,
	    long_reports_fill_a_page_to_its_end,
	    only_long_reports_are_limited_in_number,
	    roles_of_every_size_fit_the_pages_of_the_largest_cluster,
	    a_later_page_drops_its_paths_only_for_a_role_that_does_not_fit_beside_them,
	    the_paths_make_room_for_a_second_role_but_not_for_a_third,
	    a_role_loses_its_copies_only_if_no_page_has_room_for_them,
	    the_next_role_gets_all_the_room_that_the_copies_have_left,
	    a_role_that_a_file_allows_waits_for_the_next_page_rather_than_lose_its_copies,
	    a_node_of_two_is_mute_while_it_stores_that_it_goes_on_alone,
	};
	return suite_run(&(struct suite){.name = "page"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/role_sections.c: full reports of roles and their identities. See also test_brief.c.
 */
#include "proto/wire/wire.h"

#include <check.h>
#include <string.h>

#include "tests/proto/bodies.h"
#include "tests/proto/pages.h"
#include "tests/suite.h"

enum { REPORTS = 5, IDENTITIES = 8 }; /* the kinds of the sections */
enum { ROLES = 4 };

static struct heartbeat sent(const struct heartbeat *page)
{
	const struct body body = body_of(page);
	return body_decoded(&body);
}

/* The sender is a candidate for the roles 1 to ROLES. */
static struct heartbeat page_of_candidate(void)
{
	struct heartbeat page = page_plain();
	for (; page.role_count < ROLES; page.role_count++)
		page.roles[page.role_count] =
		    (struct role_report){.role = 1u + page.role_count, .is_candidate = true};
	return page;
}

static struct identities some_identities(uint8_t count)
{
	struct identities set = {0};
	for (; set.count < count; set.count++)
		set.ids[set.count] = 1000u + set.count;
	return set;
}

START_TEST(identities_arrive_at_their_role_and_at_no_other)
{
	const struct identities set = some_identities(IDENTITIES_MAX);

	for (size_t role = 0; role < ROLES; role++) {
		struct heartbeat page = page_of_candidate();
		page.roles[role].identities = set;
		page = sent(&page);
		ck_assert_mem_eq(page.roles[role].identities.ids, set.ids, sizeof set.ids);
		for (size_t i = 0; i < ROLES; i++)
			ck_assert_uint_eq(page.roles[i].identities.count,
			                  i == role ? set.count : 0);
	}
}
END_TEST

START_TEST(identities_are_laid_out_as_role_count_and_ids)
{
	static const uint8_t golden[] = {
	    IDENTITIES, 0, 17,                         /* head */
	    0,          0, 0,  0,    0, 0, 0, 2,    2, /* role, count */
	    0,          0, 3,  0xe8, 0, 0, 3, 0xe9,    /* 1000, 1001 */
	};
	struct heartbeat page = page_of_candidate();
	page.roles[1].identities = some_identities(2);
	const struct body body = body_of(&page);

	ck_assert_mem_eq(body.bytes + body_section(&body, IDENTITIES), golden, sizeof golden);
}
END_TEST

START_TEST(identities_are_sent_only_with_the_full_report_of_a_candidate)
{
	for (uint8_t others = 0; others <= 1; others++) {
		struct heartbeat page = page_of_candidate();
		page.roles_id = 99;
		page.roles[0].number = 1;
		page.roles[1].is_candidate = false;
		page.roles[2].identities = some_identities(others);
		const size_t without = wire_bytes(&page);
		page.roles[0].identities = page.roles[1].identities = some_identities(2);
		ck_assert_uint_eq(wire_bytes(&page), without);
	}
}
END_TEST

START_TEST(identities_of_a_role_without_a_candidate_are_skipped)
{
	static const uint8_t section[] = {IDENTITIES, 0, 13, 0, 0, 0, 0, 0, 0, 0, 1, 1, 0, 0, 0, 7};

	for (unsigned is_candidate = 0; is_candidate <= 1; is_candidate++) {
		struct heartbeat page = page_of_candidate();
		page.roles[0].is_candidate = is_candidate == 1;
		struct body body = body_of(&page);
		body_insert(&body, body_counters(&body), section, sizeof section);
		page = body_decoded(&body);
		ck_assert_uint_eq(page.roles[0].identities.count, is_candidate);
	}
}
END_TEST

START_TEST(what_belongs_to_a_claim_or_a_grant_is_not_sent_without_it)
{
	struct heartbeat page = page_plain();
	struct role_report *report = &page.roles[page.role_count++];

	report->role = 1;
	const struct body idle = body_of(&page);
	report->successor = 3;
	report->fences = report->may_run = report->placed = report->in_maintenance = true;
	report->endless = true;
	report->penalty = 4;
	const struct body body = body_of(&page);
	ck_assert_uint_eq(body.length, idle.length);
	ck_assert_mem_eq(body.bytes, idle.bytes, idle.length);
}
END_TEST

START_TEST(a_gated_claim_arrives_as_such)
{
	struct heartbeat page = page_of_candidate();

	page.roles[0].claim = CLAIM_HOLDING;
	page.roles[0].claim_epoch = 1;
	page.roles[0].release = span_ms(GATED_RELEASE_MS);
	page = sent(&page);
	ck_assert(release_is_gated(page.roles[0].release));
}
END_TEST

static struct heartbeat page_with_releases(void)
{
	struct heartbeat page = page_of_candidate();

	for (uint8_t i = 1; i < ROLES; i++) {
		page.roles[i].claim = CLAIM_HOLDING;
		page.roles[i].claim_epoch = 1;
	}
	page.roles[0].abstains = true;
	page.roles[1].release = span_ms(23000);
	page.roles[3].release = span_ms(93000);
	return page;
}

START_TEST(each_claim_arrives_with_its_own_release)
{
	const struct heartbeat page = page_with_releases(), received = sent(&page);

	ck_assert(page_equal(&page, &received));
}
END_TEST

/* A member of version 0.10 skips the section, as it does any that it does not know. */
START_TEST(a_receiver_that_skips_the_releases_promises_the_longest_for_all)
{
	enum { RELEASES = 16, UNKNOWN = 100, BYTES = 4 + 3 * 5 };
	const struct heartbeat page = page_with_releases();
	struct body body = body_of(&page);
	const uint8_t head[] = {RELEASES, 0, BYTES};
	uint8_t *section = memmem(body.bytes, body.length, head, sizeof head);

	ck_assert_ptr_nonnull(section);
	*section = UNKNOWN;
	ck_assert_int_eq(body_decoded(&body).timing.release.ns, span_ms(93000).ns);
}
END_TEST

START_TEST(a_grant_counts_back_from_the_newest_page_of_the_same_process)
{
	static const struct {
		uint64_t holder;
		struct stamp by;
		uint8_t written;
	} rows[] = {
	    {2, {1, 98}, 2}, /* the sender */
	    {7, {5, 47}, 3}, {7, {5, 51}, 0xff}, {7, {4, 47}, 47}, {8, {5, 47}, 47},
	};
	struct heartbeat page = page_plain();

	page.stamp.seq = 100;
	page.echoes[page.echo_count++] = (struct echo){.member = 7, .stamp = {5, 50}};
	page.role_count = 1;
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		page.roles[0] = (struct role_report){
		    .role = 1, .holder = rows[i].holder, .granted = 1, .by = rows[i].by};
		const struct body body = body_of(&page);
		ck_assert_uint_eq(body.bytes[body_counters(&body) - 1], rows[i].written);
		ck_assert(stamp_equal(sent(&page).roles[0].by, rows[i].by));
	}
}
END_TEST

/* --- replicated data */

static const struct in_sync_set some_set = {1, 2, 3, 4, 5, {6, 7}};
static const struct copy_report some_copy = {
    .state = COPY_PRIMARY, .data = 2, .position = 9, .durable = 8, .replicas = {{7, 1, 2, 3}}};
enum { SET_BYTES = 41, COPY_BYTES = 50 };

/* The report is the last thing in the statement. */
static struct heartbeat page_of_data(bool has_set, bool has_copy)
{
	struct heartbeat page = page_of_candidate();

	page.role_count = 1;
	if (has_set)
		page.roles[0].record.in_sync = some_set;
	if (has_copy)
		page.roles[0].copy = some_copy;
	return page;
}

START_TEST(an_in_sync_set_and_a_copy_arrive_together_and_alone)
{
	for (unsigned parts = 0; parts < 4; parts++) {
		const struct heartbeat page = page_of_data((parts & 1) != 0, (parts & 2) != 0);
		const struct role_report said = page.roles[0], got = sent(&page).roles[0];

		ck_assert_mem_eq(&got.record.in_sync, &said.record.in_sync, sizeof some_set);
		ck_assert(got.copy.state == said.copy.state && got.copy.data == said.copy.data);
		ck_assert_uint_eq(got.copy.position, said.copy.position);
		ck_assert_mem_eq(got.copy.replicas, said.copy.replicas, sizeof some_copy.replicas);
	}
}
END_TEST

START_TEST(a_member_that_is_no_candidate_sends_the_set_but_no_copy)
{
	struct heartbeat page = page_of_data(true, true);

	page.roles[0].is_candidate = false;
	page = sent(&page);
	ck_assert_mem_eq(&page.roles[0].record.in_sync, &some_set, sizeof some_set);
	ck_assert_int_eq(page.roles[0].copy.state, COPY_UNKNOWN);
}
END_TEST

START_TEST(an_impossible_set_or_copy_spoils_the_page)
{
	const struct heartbeat page = page_of_data(true, true);
	struct body no_version = body_of(&page), no_state = no_version;
	const size_t copy_at = body_counters(&no_state) - COPY_BYTES;

	memset(no_version.bytes + copy_at - SET_BYTES, 0, 4);
	body_refused(&no_version, "an invalid report on replicated data");
	no_state.bytes[copy_at] = COPY_UNKNOWN;
	body_refused(&no_state, "an invalid report on replicated data");
}
END_TEST

/* What is missing reads as zeros, which are not what the sender got wrong. */
START_TEST(a_report_that_ends_within_its_set_or_copy_is_cut_short_and_not_impossible)
{
	const struct heartbeat page = page_of_data(true, true);
	const struct body whole = body_of(&page);
	const size_t length_at = body_section(&whole, REPORTS) + WIRE_SECTION_BYTES + 8;

	for (unsigned missing = 1; missing <= SET_BYTES + COPY_BYTES; missing++) {
		struct body body = whole;
		/* That leaves a report with a set alone. */
		if (missing == COPY_BYTES)
			continue;
		body_remove(&body, body_counters(&body) - missing, missing);
		body.bytes[length_at] = (uint8_t)(whole.bytes[length_at] - missing);
		/* The length of the section, which is below 256. */
		body.bytes[length_at - 9] = (uint8_t)(whole.bytes[length_at - 9] - missing);
		body_refused(&body, "section 'roles' is truncated");
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    identities_arrive_at_their_role_and_at_no_other,
	    identities_are_laid_out_as_role_count_and_ids,
	    identities_are_sent_only_with_the_full_report_of_a_candidate,
	    identities_of_a_role_without_a_candidate_are_skipped,
	    what_belongs_to_a_claim_or_a_grant_is_not_sent_without_it,
	    a_gated_claim_arrives_as_such,
	    each_claim_arrives_with_its_own_release,
	    a_receiver_that_skips_the_releases_promises_the_longest_for_all,
	    a_grant_counts_back_from_the_newest_page_of_the_same_process,
	    an_in_sync_set_and_a_copy_arrive_together_and_alone,
	    a_member_that_is_no_candidate_sends_the_set_but_no_copy,
	    an_impossible_set_or_copy_spoils_the_page,
	    a_report_that_ends_within_its_set_or_copy_is_cut_short_and_not_impossible,
	};
	return suite_run(&(struct suite){.name = "role_sections"}, tests);
}

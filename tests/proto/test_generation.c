/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Generations as values and on the wire, and what they cost a cluster that has none.
 */
#include <check.h>
#include <string.h>

#include "proto/wire/wire.h"
#include "tests/proto/cluster.h"
#include "tests/proto/pages.h"
#include "tests/suite.h"

static struct heartbeat largest(void)
{
	struct heartbeat page = page_fenced();
	struct generation_report *report = &page.generation;
	page.fenced_count = 0;
	page.has_generation = true;
	for (uint8_t i = 0; i < page.echo_count; i++)
		page.echoes[i].path_count = 0;
	report->voters.state_ids[3] = 77;
	for (; report->voters.count < MEMBERS_MAX; report->voters.count++)
		report->voters.ids[report->voters.count] = 10u + report->voters.count;
	report->succession = (struct succession){
	    {1, 2, 3}, {10, true, {4, 5, 6}, ""}, true, true, true, 8, 7, {CHANGE_REMOVE, 11, 0}};
	memset(report->succession.forcing.reason, 'x', FORCE_REASON_BYTES - 1);
	report->stance = (struct stance){9, {CHANGE_REMOVE, 12, 0}, 13, {CHANGE_REMOVE, 13, 0}};
	page.voters = generation_digest(&report->succession, &report->voters);
	return page;
}

static enum code transmit(const struct heartbeat *page, struct heartbeat *heard)
{
	uint8_t body[WIRE_BODY_BYTES];
	size_t length = 0;
	struct error error;
	ck_assert_int_eq(wire_encode(page, body, &length, &error), CODE_OK);
	return wire_decode(body, length, heard, &error);
}

START_TEST(the_largest_section_fits_beside_all_echoes_and_arrives)
{
	struct heartbeat page = largest(), heard;
	const size_t bytes = wire_bytes(&page);
	ck_assert_int_eq(transmit(&page, &heard), CODE_OK);
	ck_assert(page_equal(&page, &heard));
	page.generation.voters.count = 0;
	ck_assert_uint_eq(bytes - wire_bytes(&page), WIRE_SECTION_BYTES + WIRE_GENERATION_BYTES);
}
END_TEST

START_TEST(a_section_that_no_member_can_say_is_refused)
{
	enum { FLAWS = 8 };
	for (int flaw = 0; flaw < FLAWS; flaw++) {
		struct heartbeat page = largest(), heard;
		struct generation_report *report = &page.generation;
		report->voters.ids[0] = flaw == 0 ? 11 : flaw == 1 ? 0 : 10;
		report->succession.accepted += flaw == 2 ? 2 : 0;
		report->succession.change.member += flaw == 3 ? 100 : 0;
		report->succession.forcing.maker *= flaw != 4;
		report->stance.desired.kind = flaw == 5 ? CHANGE_ADD : CHANGE_REMOVE;
		report->stance.proposal.kind =
		    flaw == 6 ? (enum change_kind)CHANGE_KINDS : CHANGE_REMOVE;
		page.voters = generation_digest(&report->succession, &report->voters) + (flaw == 7);
		ck_assert_msg(transmit(&page, &heard) == CODE_INVALID, "flaw %d", flaw);
	}
}
END_TEST

START_TEST(a_change_adds_or_removes_one_voter_and_leaves_one)
{
	const struct voters two = {2, {3, 7}, {0}};
	struct voters voters = two;
	ck_assert(!change_apply((struct change){CHANGE_ADD, 3, 0}, &voters));
	ck_assert(!change_apply((struct change){CHANGE_REMOVE, 5, 0}, &voters));
	ck_assert(change_apply((struct change){CHANGE_ADD, 5, 0}, &voters) && voters.ids[1] == 5);
	ck_assert(change_equal(change_between(&two, &voters), (struct change){CHANGE_ADD, 5, 0}));
	ck_assert(change_apply((struct change){CHANGE_REMOVE, 3, 0}, &voters));
	ck_assert_uint_eq(change_between(&two, &voters).kind, CHANGE_NONE);
	ck_assert(change_apply((struct change){CHANGE_REMOVE, 7, 0}, &voters));
	ck_assert(!change_apply((struct change){CHANGE_REMOVE, 5, 0}, &voters));
}
END_TEST

static void expect_no_section(struct cluster *c, struct heartbeat *page)
{
	c->lied++;
	ck_assert(!page->has_generation && page->generation.voters.count == 0);
}

/* In a first start, a takeover, and a return. */
START_TEST(a_cluster_whose_voters_never_change_sends_not_a_byte_more)
{
	struct cluster *c = cluster_new(false);
	struct durable disk;
	c->lie = expect_no_section;
	c->liar = 1;
	cluster_run(c, span_ms(10000));
	(void)member_durable(&c->members[0], &disk);
	cluster_kill(c, 0);
	cluster_run(c, span_ms(10000));
	cluster_boot(c, 0, &disk, NULL);
	cluster_run(c, span_ms(10000));
	ck_assert(cluster_owner(c) == 1 && !c->members[0].relearning);
	(void)member_durable(&c->members[1], &disk);
	ck_assert(succession_is_blank(&disk.succession));
	ck_assert_uint_gt(c->lied, 0);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_largest_section_fits_beside_all_echoes_and_arrives,
	    a_section_that_no_member_can_say_is_refused,
	    a_change_adds_or_removes_one_voter_and_leaves_one,
	    a_cluster_whose_voters_never_change_sends_not_a_byte_more,
	};
	return suite_run(&(struct suite){.name = "generation"}, tests);
}

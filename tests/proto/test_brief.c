/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Brief reports of roles: what they take, that they arrive as they were made, and that they are
 * only sent to those who have the same list of roles.
 */
#include "proto/member.h"

#include <check.h>
#include <string.h>

#include "tests/proto/bodies.h"
#include "tests/proto/cluster.h"
#include "tests/proto/pages.h"
#include "tests/proto/random.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };
enum { LIST = 99, PEERS = 4 };

/* A page that names its sender, number 2, and four others. */
static struct heartbeat page_of_five(void)
{
	struct heartbeat page = page_plain();
	page.stamp = (struct stamp){3, 100000};
	page.roles_id = LIST;
	page.has_requests = page.has_clock = true;
	for (; page.echo_count < PEERS; page.echo_count++)
		page.echoes[page.echo_count] = (struct echo){
		    10u + page.echo_count, {5, 70000u + page.echo_count}, 3, 1, {{0}}};
	return page;
}

/* The report on role `number` by a member that voted for another of five members. */
static struct role_report report_of(uint8_t number, const struct echo *holder)
{
	return (struct role_report){
	    .number = number,
	    .is_candidate = true,
	    .holder = holder->member,
	    .granted = 1200u + number,
	    .by = {holder->stamp.incarnation, holder->stamp.seq - 2},
	    .top = 1200u + number,
	    .record = {1200u + number, 1, WANTED_STARTED, {0}},
	};
}

START_TEST(all_roles_of_five_members_fit_into_one_page)
{
	struct heartbeat page = page_of_five();
	for (; page.role_count < ROLES_MAX; page.role_count++)
		page.roles[page.role_count] = report_of((uint8_t)(page.role_count + 1),
		                                        &page.echoes[page.role_count % PEERS]);
	struct body body = body_of(&page);
	struct heartbeat arrived = body_decoded(&body);
	ck_assert_uint_eq(arrived.role_count, ROLES_MAX);
	ck_assert(page_equal(&page, &arrived));
}
END_TEST

static struct role_report some_brief(struct random *random, const struct heartbeat *page)
{
	struct role_report report = {.number = (uint8_t)(page->role_count + 1)};
	const uint64_t echo = random_upto(random, PEERS);
	report.top = random_upto(random, 1) == 0 ? random_upto(random, 3) : EPOCH_MAX;
	report.is_candidate = random_upto(random, 1) == 0;
	if (report.is_candidate) {
		report.claim = (enum claim_state)random_upto(random, CLAIM_STATES - 1);
		report.claim_epoch = 1 + random_upto(random, EPOCH_MAX - 1);
		report.effect = (enum condition_effect)random_upto(random, CONDITION_EFFECTS - 1);
		report.phase = (enum role_phase)random_upto(random, ROLE_PHASES - 1);
		report.failures = (uint8_t)random_bits(random);
		report.fences = random_upto(random, 1) == 0;
		report.may_run = report.claim == CLAIM_RELEASING;
		report.placed = random_upto(random, 1) == 0;
		report.failures = report.placed ? 0 : report.failures;
		report.penalty = report.fences ? (uint16_t)random_bits(random) : 0;
	}
	if (random_upto(random, 3) != 0) {
		const struct stamp newest = echo == PEERS ? page->stamp : page->echoes[echo].stamp;
		report.holder = echo == PEERS ? page->sender : page->echoes[echo].member;
		report.by = newest;
		report.by.seq -= random_upto(random, newest.seq);
		report.granted = 1 + random_upto(random, EPOCH_MAX - 1);
		report.endless = random_upto(random, 1) == 0;
	}
	if (random_upto(random, 1) == 0)
		report.record = (struct record){
		    random_upto(random, EPOCH_MAX), UINT32_MAX, WANTED_STOPPED, {0}};
	return report;
}

START_TEST(every_brief_report_arrives_as_it_was_made)
{
	struct random random = random_announced("brief reports");
	for (unsigned i = 0; i < 3000; i++) {
		struct heartbeat page = page_of_five();
		for (uint64_t left = random_upto(&random, 12); left > 0; left--) {
			struct role_report report = some_brief(&random, &page);
			size_t before = wire_bytes(&page);
			page.roles[page.role_count++] = report;
			ck_assert_uint_gt(wire_brief_bytes(&page, &report), 0);
			ck_assert_uint_eq(wire_bytes(&page) - before,
			                  wire_brief_bytes(&page, &report));
		}
		struct body body = body_of(&page);
		struct heartbeat arrived = body_decoded(&body);
		ck_assert_msg(page_equal(&page, &arrived), "page %u", i);
	}
}
END_TEST

START_TEST(what_a_brief_report_cannot_say_is_said_in_full)
{
	struct heartbeat page = page_of_five();
	struct role_report report = report_of(1, &page.echoes[0]);
	report.role = 7;
	ck_assert_uint_gt(wire_brief_bytes(&page, &report), 0);
	struct role_report later = report, foreign = report, handed = report, life = report;
	later.by.seq = page.echoes[0].stamp.seq + 1;
	foreign.holder = 12345;
	handed.successor = 11;
	life.by.incarnation--;
	const struct role_report *const cases[] = {&later, &foreign, &handed, &life};
	for (unsigned i = 0; i < sizeof cases / sizeof *cases; i++) {
		ck_assert_uint_eq(wire_brief_bytes(&page, cases[i]), 0);
		page.roles[0] = *cases[i];
		page.role_count = 1;
		struct body body = body_of(&page);
		struct heartbeat arrived = body_decoded(&body);
		ck_assert_uint_eq(arrived.roles[0].role, 7);
		ck_assert_uint_eq(arrived.roles[0].by.seq, cases[i]->by.seq);
	}
}
END_TEST

/* The layout of failoverd-protocol(7), byte by byte. */
START_TEST(the_section_is_laid_out_as_the_manual_says)
{
	static const uint8_t golden[] = {
	    13, 0,    29,   0,    0,    0, 0, 0, 0, 0, LIST, /* head, list */
	    1,  0x21, 0xb1, 0x09, 0x0a, 0, 0, 2, 2,          /* 1: holds it, epoch 1201, own vote */
	    2,  0xa0, 5,    3,    1,    1, 1, 1,             /* 2: a vote for another; stopped */
	    3,  0,    0,    0,                               /* 3: nothing is known */
	};
	struct heartbeat page = page_of_five();
	page.roles[0] = (struct role_report){.number = 1,
	                                     .is_candidate = true,
	                                     .claim = CLAIM_HOLDING,
	                                     .phase = PHASE_UP,
	                                     .claim_epoch = 1201,
	                                     .holder = page.sender,
	                                     .granted = 1201,
	                                     .by = {3, 99998},
	                                     .top = 1201,
	                                     .record = {1201, 1, WANTED_STARTED, {0}}};
	page.roles[1] = (struct role_report){.number = 2,
	                                     .holder = 12,
	                                     .granted = 4,
	                                     .by = {5, 70001},
	                                     .top = 5,
	                                     .record = {4, 0, WANTED_STOPPED, {0}}};
	page.roles[2] = (struct role_report){.number = 3};
	page.role_count = 3;
	struct body body = body_of(&page);
	size_t at = body_section(&body, 13);
	ck_assert_uint_eq(body_section_end(&body, at) - at, sizeof golden);
	ck_assert_mem_eq(body.bytes + at, golden, sizeof golden);
}
END_TEST

START_TEST(impossible_brief_reports_are_refused)
{
	struct heartbeat page = page_of_five();
	page.roles[page.role_count++] = report_of(1, &page.echoes[0]);
	struct body body = body_of(&page);
	const size_t at = body_section(&body, 13) + 3;
	struct body none = body, nobody = body, before = body, cut = body;
	memset(none.bytes + at, 0, 8);
	body_refused(&none, "no list");
	/* Behind the place, the bits, the epoch, the claim and its epoch. */
	nobody.bytes[at + 8 + 7] = PEERS + 1;
	body_refused(&nobody, "impossible");
	before.bytes[at + 8] = 0;
	body_refused(&before, "impossible");
	cut.bytes[body_counters(&cut) - 1] = 0x80;
	body_refused(&cut, "truncated");
}
END_TEST

START_TEST(a_report_is_brief_only_with_a_list_and_from_a_node_that_is_ready)
{
	struct heartbeat page = page_of_five();
	struct role_report report = report_of(1, &page.echoes[0]);
	report.by = page.echoes[0].stamp;
	ck_assert_uint_gt(wire_brief_bytes(&page, &report), 0);
	report.no_takeover = CONDITION_DISK;
	ck_assert_uint_eq(wire_brief_bytes(&page, &report), 0);
	report.no_takeover = CONDITION_NONE;
	page.roles_id = 0;
	ck_assert_uint_eq(wire_brief_bytes(&page, &report), 0);
}
END_TEST

START_TEST(a_report_with_an_in_sync_set_or_a_copy_is_never_brief)
{
	const struct heartbeat page = page_of_five();
	struct role_report with_set = report_of(1, &page.echoes[0]), with_copy = with_set;
	with_set.record.in_sync.version = 1;
	with_copy.copy.state = COPY_EMPTY;
	ck_assert_uint_eq(wire_brief_bytes(&page, &with_set), 0);
	ck_assert_uint_eq(wire_brief_bytes(&page, &with_copy), 0);
}
END_TEST

START_TEST(a_free_vote_with_a_record_of_the_highest_epoch_is_four_bytes)
{
	const struct heartbeat page = page_of_five();
	const struct role_report report = {.number = 1, .top = 5, .record = {.epoch = 5}};
	ck_assert_uint_eq(wire_brief_bytes(&page, &report), 4);
}
END_TEST

START_TEST(a_brief_report_names_only_pages_and_counters_that_can_exist)
{
	/* Place, bits, epoch; with a grant its holder and how many pages ago; the record.
	 * With bit 4, failures and penalty come before the record. */
	static const struct {
		size_t length;
		uint8_t bytes[8];
		bool is_possible;
	} rows[] = {
	    {6, {1, 0x20, 5, PEERS, 0, 0}, true},
	    {6, {1, 0x20, 5, PEERS + 1, 0, 0}, false},
	    {6, {1, 0x20, 5, 127, 0, 0}, false},
	    {6, {1, 0x20, 5, 0, 9, 0}, true},
	    {6, {1, 0x20, 5, 0, 11, 0}, false},
	    {8, {1, 0, 5, 0xff, 0xff, 0xff, 0xff, 0x1f}, true},
	    {8, {1, 0, 5, 0x80, 0x80, 0x80, 0x80, 0x20}, false},
	    {8, {1, 0x10, 5, 0x80, 0x80, 0x80, 0x08, 0}, false},
	};
	struct heartbeat page = page_of_five();
	page.stamp.seq = 10;
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct body body = body_of(&page);
		body_grow_section(&body, body_section(&body, 13), rows[i].bytes, rows[i].length);
		if (rows[i].is_possible)
			body_decoded(&body);
		else
			body_refused(&body, "impossible");
	}
}
END_TEST

START_TEST(more_brief_reports_than_a_page_holds_are_refused)
{
	static const uint8_t one_more[] = {PAGE_ROLES_MAX + 1, 0, 0, 0};
	struct heartbeat page = page_of_five();
	for (; page.role_count < PAGE_ROLES_MAX; page.role_count++)
		page.roles[page.role_count].number = (uint8_t)(page.role_count + 1);
	struct body body = body_of(&page);
	body_grow_section(&body, body_section(&body, 13), one_more, sizeof one_more);
	body_refused(&body, "more than the allowed 64 roles");
}
END_TEST

/* --- members */

static struct heartbeat newest_page(struct cluster *c, uint8_t member)
{
	/* What is left in the queue of the last page that the member sent. */
	const struct heartbeat *page = NULL;
	for (unsigned i = 1; i <= CLUSTER_QUEUE && page == NULL; i++) {
		const struct cluster_message *message = &c->queue[(c->last - i) % CLUSTER_QUEUE];
		if (message->event.kind == EVENT_HEARTBEAT &&
		    message->event.as.heartbeat.sender == member)
			page = &message->page;
	}
	ck_assert_ptr_nonnull(page);
	return *page;
}

START_TEST(members_with_the_same_list_are_brief_and_understand_each_other)
{
	struct cluster *c = cluster_new(true);
	cluster_run(c, span_ms(6000));
	struct heartbeat page = newest_page(c, ALPHA);
	ck_assert_uint_eq(page.role_count, 1);
	ck_assert_uint_eq(page.roles[0].number, 1);
	const struct role_report *heard = &c->members[BETA].peers[ALPHA].roles[0].report;
	ck_assert_uint_eq(heard->role, c->setups[BETA].roles[0].id);
	ck_assert_uint_eq(heard->definition, c->setups[BETA].roles[0].definition);
	ck_assert_uint_eq(heard->claim, CLAIM_HOLDING);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

static void speak_without_a_list(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	page->roles_id = 0;
	for (uint8_t i = 0; i < page->role_count; i++)
		page->roles[i].number = 0;
}

START_TEST(a_member_without_a_list_gets_reports_in_full)
{
	struct cluster *c = cluster_new(true);
	c->lie = speak_without_a_list;
	c->liar = THIRD;
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(newest_page(c, ALPHA).roles[0].number, 0);
	/* Also for some time after it was heard last: it may hear this member still. */
	c->mute[THIRD] = true;
	cluster_run(c, span_ms(599 * 1000));
	ck_assert_uint_eq(newest_page(c, ALPHA).roles[0].number, 0);
	cluster_run(c, span_ms(2000));
	ck_assert_uint_eq(newest_page(c, ALPHA).roles[0].number, 1);
	cluster_free(c);
}
END_TEST

START_TEST(a_member_with_another_list_skips_brief_reports_and_gets_full_ones)
{
	struct cluster *c = cluster_new(true);
	cluster_run(c, span_ms(6000));
	struct durable disk;
	member_durable(&c->members[THIRD], &disk);
	c->setups[THIRD].roles[0].definition++;
	cluster_boot(c, THIRD, &disk, NULL);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(newest_page(c, ALPHA).roles[0].number, 0);
	const struct peer_role_report *heard = &c->members[THIRD].peers[ALPHA].roles[0];
	ck_assert_uint_eq(heard->report.definition, c->setups[ALPHA].roles[0].definition);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    all_roles_of_five_members_fit_into_one_page,
	    every_brief_report_arrives_as_it_was_made,
	    what_a_brief_report_cannot_say_is_said_in_full,
	    the_section_is_laid_out_as_the_manual_says,
	    impossible_brief_reports_are_refused,
	    a_report_is_brief_only_with_a_list_and_from_a_node_that_is_ready,
	    a_report_with_an_in_sync_set_or_a_copy_is_never_brief,
	    a_free_vote_with_a_record_of_the_highest_epoch_is_four_bytes,
	    a_brief_report_names_only_pages_and_counters_that_can_exist,
	    more_brief_reports_than_a_page_holds_are_refused,
	    members_with_the_same_list_are_brief_and_understand_each_other,
	    a_member_without_a_list_gets_reports_in_full,
	    a_member_with_another_list_skips_brief_reports_and_gets_full_ones,
	};
	return suite_run(&(struct suite){.name = "brief"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/heartbeat.c: which pages are believed, and what is newer than what.
 */
#include "proto/wire/heartbeat.h"

#include <check.h>
#include <string.h>

#include "tests/proto/pages.h"
#include "tests/suite.h"

static void refused(const struct heartbeat *page, const char *because)
{
	struct error error = {CODE_OK, ""};

	ck_assert_int_eq(heartbeat_check(page, &error), CODE_INVALID);
	ck_assert_int_eq(error.code, CODE_INVALID);
	ck_assert_msg(strstr(error.text, because) != NULL, "\"%s\" does not say \"%s\"", error.text,
	              because);
}

static void believed(const struct heartbeat *page)
{
	struct error error = {CODE_OK, ""};
	ck_assert_msg(heartbeat_check(page, &error) == CODE_OK, "%s", error.text);
}

static struct heartbeat page_with_role(void)
{
	struct heartbeat page = page_plain();
	page.roles[page.role_count++] = role_largest(20);
	return page;
}

START_TEST(a_stamp_is_newer_by_incarnation_first_and_then_by_seq)
{
	ck_assert(stamp_newer((struct stamp){2, 1}, (struct stamp){1, 900}));
	ck_assert(!stamp_newer((struct stamp){1, 900}, (struct stamp){2, 1}));
	ck_assert(stamp_newer((struct stamp){1, 3}, (struct stamp){1, 2}));
	ck_assert(!stamp_newer((struct stamp){1, 2}, (struct stamp){1, 2}));
	ck_assert(stamp_newer((struct stamp){1, 0}, (struct stamp){0, 0}));
	ck_assert(stamp_equal((struct stamp){1, 2}, (struct stamp){1, 2}));
	ck_assert(!stamp_equal((struct stamp){1, 2}, (struct stamp){2, 2}));
	ck_assert(!stamp_equal((struct stamp){1, 2}, (struct stamp){1, 3}));
}
END_TEST

START_TEST(a_record_is_newer_by_epoch_first_and_then_by_counter)
{
	struct record old = {1, 9, WANTED_STOPPED, {0}}, new = {2, 1, WANTED_STARTED, {0}};
	struct record same = {2, 1, WANTED_STOPPED, {0}}, next = {2, 2, WANTED_STARTED, {0}};

	ck_assert(record_newer(&new, &old) && !record_newer(&old, &new));
	ck_assert(record_newer(&next, &new) && !record_newer(&new, &next));
	ck_assert(!record_newer(&new, &same) && !record_newer(&same, &new));
}
END_TEST

START_TEST(a_plain_page_and_a_crowded_one_are_believed)
{
	struct heartbeat page = page_plain();
	believed(&page);
	page = page_crowded();
	believed(&page);
	page = page_with_role();
	believed(&page);
}
END_TEST

START_TEST(a_page_of_no_cluster_or_sender_or_incarnation_is_refused)
{
	struct heartbeat page = page_plain();

	page.cluster = 0;
	refused(&page, "cluster id or sender id");
	page = page_plain();
	page.sender = 0;
	refused(&page, "cluster id or sender id");
	page = page_plain();
	page.stamp.incarnation = 0;
	refused(&page, "incarnation 0");
}
END_TEST

START_TEST(a_timing_that_cannot_be_meant_is_refused)
{
	static const struct {
		int64_t heartbeat_ms, lease_ms, release_ms;
		const char *because;
	} rows[] = {
	    {0, 2000, 500, "its interval"},     {-1, 2000, 500, "its interval"},
	    {2001, 2000, 500, "its interval"},  {200, 600001, 500, "its lease"},
	    {200, 2000, 0, "its release"},      {200, 2000, -500, "its release"},
	    {200, 2000, 600001, "its release"},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct heartbeat page = page_plain();
		page.timing.heartbeat = span_ms(rows[i].heartbeat_ms);
		page.timing.lease = span_ms(rows[i].lease_ms);
		page.timing.release = span_ms(rows[i].release_ms);
		refused(&page, rows[i].because);
	}
	struct heartbeat page = page_plain();
	page.timing = (struct timing){span_ms(600000), span_ms(600000), span_ms(600000)};
	believed(&page);
}
END_TEST

START_TEST(a_number_that_no_cluster_reaches_is_refused)
{
	struct heartbeat page = page_with_role();

	page.roles[0].top = EPOCH_MAX;
	believed(&page);
	page.roles[0].top = EPOCH_MAX + 1;
	refused(&page, "role entry 0 has an impossibly large epoch number");
	page = page_with_role();
	page.roles[0].record.epoch = UINT64_MAX;
	refused(&page, "role entry 0 has an impossibly large epoch number");
	page = page_crowded();
	page.echoes[2].stamp.incarnation = UINT32_MAX - 1;
	refused(&page, "acknowledgement 2 has the impossible incarnation number 4294967294");
	page = page_plain();
	page.has_clock = true;
	page.clock.ns = CLOCK_MAX_NS;
	believed(&page);
	page.clock.ns++;
	refused(&page, "the sender's clock value is out of range");
	page.clock.ns = -1;
	refused(&page, "the sender's clock value is out of range");
	page = page_plain();
	page.disarm = (struct disarm_report){.counter = 1, .by = 1, .left_ms = DISARM_MAX_MS};
	believed(&page);
	page.disarm.left_ms++;
	refused(&page, "cluster maintenance for 86400001 ms");
	/* Whoever heard these would repeat them, on pages that nobody takes. */
	page = page_plain();
	page.stamp.incarnation = INCARNATION_MAX;
	believed(&page);
	page.stamp.incarnation = INCARNATION_MAX + 1;
	refused(&page, "incarnation 2147483649");
	page = page_with_role();
	page.roles[0].holder = 1;
	page.roles[0].granted = 1;
	page.roles[0].by = (struct stamp){UINT32_MAX, 1};
	refused(&page, "role entry 0 has a vote without a valid epoch or incarnation");
	page = page_fenced();
	page.fenced[1].incarnation = UINT32_MAX;
	refused(&page, "fencing report 1 has the impossible incarnation number 4294967295");
}
END_TEST

START_TEST(an_echo_names_another_member_once_with_something_heard)
{
	struct heartbeat page = page_crowded();

	page.echoes[3].member = page.echoes[1].member;
	refused(&page, "acknowledgement 3 is for the same member as acknowledgement 1");
	page = page_crowded();
	page.echoes[3].member = page.sender;
	refused(&page, "acknowledgement 3");
	page.echoes[3].member = 0;
	refused(&page, "acknowledgement 3");
	page = page_crowded();
	page.echoes[0].stamp.incarnation = 0;
	refused(&page, "acknowledgement 0 has the impossible incarnation number 0");
	page = page_crowded();
	page.echoes[0].paths[2].loss_percent = 101;
	refused(&page, "acknowledgement 0 reports for network 2 an impossible packet loss");
	page = page_crowded();
	page.echoes[0].path_count = PATHS_MAX + 1;
	refused(&page, "acknowledgement 0 lists 5 networks");
}
END_TEST

START_TEST(a_request_names_what_its_kind_needs)
{
	struct heartbeat page = page_crowded();

	page.requests[1].id = 0;
	refused(&page, "request 1 has id 0");
	page.requests[1].id = page.requests[0].id;
	refused(&page, "request 1 has the same id as request 0");
	page = page_crowded();
	page.requests[1].kind = (enum request_kind)REQUEST_KINDS;
	refused(&page, "request 1 is of unknown kind");
	page.requests[1].kind = REQUEST_STOP;
	page.requests[1].role = 0;
	refused(&page, "request 1 is a stop command without a role");
	page.requests[1].kind = REQUEST_PAUSE;
	believed(&page);
	page.requests[1].target = 0;
	refused(&page, "request 1 is a pause command without a target member");
	page.requests[1].role = 1;
	refused(&page, "request 1 is a pause command with a role");
}
END_TEST

START_TEST(an_answer_is_to_one_request_of_somebody)
{
	struct heartbeat page = page_crowded();

	page.answers[1].requester = 0;
	refused(&page, "answer 1");
	page = page_crowded();
	page.answers[1].request = 0;
	refused(&page, "answer 1");
	page = page_crowded();
	page.answers[1].requester = page.answers[0].requester;
	refused(&page, "answer 1 is for the same request as answer 0");
	page = page_crowded();
	page.answers[1].verdict = (enum verdict)VERDICTS;
	refused(&page, "answer 1 has the unknown result code");
	page = page_crowded();
	page.answers[1].detail = CONDITION_EFFECTS;
	refused(&page, "answer 1 has the unknown reason");
}
END_TEST

START_TEST(requests_stand_only_on_a_page_that_says_so)
{
	struct heartbeat page = page_crowded();
	page.has_requests = false;
	refused(&page, "requests");
}
END_TEST

START_TEST(a_role_report_contradicting_itself_is_refused)
{
	struct heartbeat page = page_with_role();

	page.roles[0].role = 0;
	refused(&page, "role entry 0 has role id 0");
	page = page_with_role();
	page.roles[page.role_count++] = role_largest(20);
	refused(&page, "role entry 1 is for the same role as entry 0");
	page = page_with_role();
	page.roles[0].claim = CLAIM_HOLDING;
	refused(&page, "role entry 0 is in state holding, but already names a next owner");
	page.roles[0].successor = 0;
	believed(&page);
	page.roles[0].claim_epoch = 0;
	refused(&page, "role entry 0 is in state holding, but has no epoch");
	page.roles[0].is_candidate = false;
	refused(&page, "role entry 0 is in state holding, but the sender is not one of");
	page = page_with_role();
	page.roles[0].granted = 0;
	refused(&page, "role entry 0 has a vote");
	page = page_with_role();
	page.roles[0].by.incarnation = 0;
	refused(&page, "role entry 0 has a vote");
	page = page_with_role();
	page.roles[0].is_candidate = false;
	refused(&page, "role entry 0 names a next owner, but the sender is not one of");
	page.roles[0].successor = 0;
	refused(&page, "role entry 0 says that an operator moved the role to the sender");
	page.roles[0].placed = false;
	refused(&page, "role entry 0 has a probe penalty, but the sender is not one of");
	page.roles[0].penalty = 0;
	page.roles[0].no_takeover = CONDITION_DISK;
	refused(&page, "role entry 0 says that the sender is not ready, but it is not one of");
	page.roles[0].no_takeover = CONDITION_NONE;
	believed(&page);
	page.roles[0].holder = 0;
	refused(&page, "role entry 0 has a vote that is granted to no member");
	page.roles[0].granted = 0;
	refused(&page, "role entry 0 has a vote that is granted to no member");
	page.roles[0].by = (struct stamp){0, 0};
	believed(&page);
}
END_TEST

START_TEST(a_role_report_with_a_value_nobody_knows_is_refused)
{
	struct heartbeat page = page_with_role();

	page.roles[0].claim = (enum claim_state)CLAIM_STATES;
	refused(&page, "role entry 0 has the unknown claim");
	page = page_with_role();
	page.roles[0].effect = (enum condition_effect)CONDITION_EFFECTS;
	refused(&page, "role entry 0 has the unknown reason");
	page = page_with_role();
	page.roles[0].phase = (enum role_phase)ROLE_PHASES;
	refused(&page, "role entry 0 has the unknown phase");
	page = page_with_role();
	page.roles[0].record.wanted = (enum wanted)2;
	refused(&page, "role entry 0 has the unknown target state");
}
END_TEST

START_TEST(a_list_longer_than_its_limit_is_refused_before_it_is_read)
{
	struct heartbeat page = page_plain();

	page.echo_count = MEMBERS_MAX + 1;
	refused(&page, "17 echoes, at most 16");
	page = page_plain();
	page.has_requests = true;
	page.request_count = REQUESTS_MAX + 1;
	refused(&page, "requests, at most");
	page.request_count = 0;
	page.answer_count = ANSWERS_MAX + 1;
	refused(&page, "answers, at most");
	page = page_plain();
	page.role_count = PAGE_ROLES_MAX + 1;
	refused(&page, "65 roles, at most 64");
}
END_TEST

/* One row for each family of words. */
static const char *claim_of(int value)
{
	return claim_word((enum claim_state)value);
}
static const char *unfit_of(int value)
{
	return condition_word((enum condition_code)value);
}
static const char *phase_of(int value)
{
	return phase_word((enum role_phase)value);
}
static const char *wanted_of(int value)
{
	return wanted_word((enum wanted)value);
}
static const char *request_of(int value)
{
	return request_word((enum request_kind)value);
}
static const char *verdict_of(int value)
{
	return verdict_word((enum verdict)value);
}

START_TEST(every_value_has_a_word_of_its_own)
{
	static const struct {
		int count;
		const char *(*word)(int value);
	} rows[] = {
	    {CLAIM_STATES, claim_of}, {CONDITION_EFFECTS, unfit_of}, {ROLE_PHASES, phase_of},
	    {2, wanted_of},           {REQUEST_KINDS, request_of},   {VERDICTS, verdict_of},
	};
	for (size_t row = 0; row < sizeof rows / sizeof rows[0]; row++) {
		for (int a = 0; a < rows[row].count; a++) {
			ck_assert_ptr_nonnull(rows[row].word(a));
			for (int b = 0; b < a; b++)
				ck_assert_str_ne(rows[row].word(a), rows[row].word(b));
		}
	}
}
END_TEST

START_TEST(every_epoch_of_a_page_has_the_same_limit)
{
	struct heartbeat page = page_with_role();
	struct role_report *report = &page.roles[0];
	uint64_t *const epochs[] = {&page.unsure_epoch, &report->top, &report->granted,
	                            &report->claim_epoch, &report->record.epoch};

	for (size_t i = 0; i < sizeof epochs / sizeof *epochs; i++) {
		*epochs[i] = EPOCH_MAX + 1;
		refused(&page, "epoch");
		*epochs[i] = EPOCH_MAX;
		believed(&page);
	}
}
END_TEST

START_TEST(no_path_loses_more_than_everything)
{
	struct heartbeat page = page_crowded();

	for (size_t i = 0; i < PATHS_MAX; i++) {
		page.echoes[0].paths[i].loss_percent = 101;
		refused(&page, "loss of 101");
		page.echoes[0].paths[i].loss_percent = 100;
		believed(&page);
	}
}
END_TEST

START_TEST(a_repeated_entry_is_found_in_the_middle_of_any_list)
{
	struct heartbeat page = page_crowded();

	page.echoes[2] = page.echoes[1];
	refused(&page, "acknowledgement 2 is for the same member as acknowledgement 1");
	page = page_crowded();
	page.requests[2] = page.requests[1];
	refused(&page, "request 2 has the same id as request 1");
	page = page_crowded();
	page.answers[2] = page.answers[1];
	refused(&page, "answer 2 is for the same request as answer 1");
	page = page_fenced();
	page.fenced[2] = page.fenced[1];
	refused(&page, "fencing report 2 is for the same member as report 1");
	page = page_with_role();
	page.roles[page.role_count++] = role_largest(21);
	page.roles[page.role_count++] = role_largest(21);
	refused(&page, "role entry 2 is for the same role as entry 1");
}
END_TEST

START_TEST(brief_reports_may_come_in_any_order_but_each_only_once)
{
	static const uint8_t numbers[] = {2, 1, UINT8_MAX, 3};
	struct heartbeat page = page_plain();

	for (; page.role_count < sizeof numbers; page.role_count++)
		page.roles[page.role_count].number = numbers[page.role_count];
	believed(&page);
	page.role_count++;
	for (size_t i = 0; i < sizeof numbers; i++) {
		page.roles[sizeof numbers].number = numbers[i];
		refused(&page, "role entry 4 is for the same role");
	}
}
END_TEST

START_TEST(one_member_may_get_answers_to_several_requests)
{
	struct heartbeat page = page_crowded();

	page.answers[1] = page.answers[0];
	page.answers[1].request++;
	believed(&page);
}
END_TEST

START_TEST(a_field_that_does_not_apply_is_not_checked)
{
	struct heartbeat page = page_crowded();

	page.answers[0].verdict = VERDICT_BUSY;
	page.answers[0].detail = CONDITION_EFFECTS;
	page.has_clock = false;
	page.clock = INSTANT_PAST;
	believed(&page);
}
END_TEST

START_TEST(only_a_claim_can_be_gated)
{
	struct heartbeat page = page_with_role();

	page.roles[0].successor = 0;
	page.roles[0].release = span_ms(GATED_RELEASE_MS);
	refused(&page, "role entry 0 has a release of its own, but the sender does not claim");
	page.roles[0].claim = CLAIM_SEEKING;
	believed(&page);
}
END_TEST

START_TEST(only_a_candidate_has_a_copy)
{
	struct heartbeat page = page_with_role();

	page.roles[0] = (struct role_report){.role = 1, .copy = {.state = COPY_EMPTY}};
	refused(&page, "role entry 0 reports replicated data, but the sender is not one of");
	page.roles[0].is_candidate = true;
	believed(&page);
}
END_TEST

START_TEST(a_free_vote_has_no_part_of_a_grant)
{
	static const struct role_report rows[] = {
	    {.role = 1, .granted = 1},
	    {.role = 1, .by = {1, 0}},
	    {.role = 1, .by = {0, 1}},
	    {.role = 1, .endless = true},
	};
	struct heartbeat page = page_with_role();

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		page.roles[0] = rows[i];
		refused(&page, "role entry 0 has a vote that is granted to no member");
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_stamp_is_newer_by_incarnation_first_and_then_by_seq,
	    a_record_is_newer_by_epoch_first_and_then_by_counter,
	    a_plain_page_and_a_crowded_one_are_believed,
	    a_page_of_no_cluster_or_sender_or_incarnation_is_refused,
	    a_timing_that_cannot_be_meant_is_refused,
	    a_number_that_no_cluster_reaches_is_refused,
	    an_echo_names_another_member_once_with_something_heard,
	    a_request_names_what_its_kind_needs,
	    an_answer_is_to_one_request_of_somebody,
	    requests_stand_only_on_a_page_that_says_so,
	    a_role_report_contradicting_itself_is_refused,
	    a_role_report_with_a_value_nobody_knows_is_refused,
	    a_list_longer_than_its_limit_is_refused_before_it_is_read,
	    every_value_has_a_word_of_its_own,
	    every_epoch_of_a_page_has_the_same_limit,
	    no_path_loses_more_than_everything,
	    a_repeated_entry_is_found_in_the_middle_of_any_list,
	    brief_reports_may_come_in_any_order_but_each_only_once,
	    one_member_may_get_answers_to_several_requests,
	    a_field_that_does_not_apply_is_not_checked,
	    only_a_claim_can_be_gated,
	    only_a_candidate_has_a_copy,
	    a_free_vote_has_no_part_of_a_grant,
	};
	return suite_run(&(struct suite){.name = "heartbeat"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/cause/: what the simulated histories (tests/simulated/sim/causes) do not contain. These are
 * interruptions, full pages and tables, and records that a member must not believe.
 */
#include "proto/cause/causes.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/wire/wire.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

static struct solo *s;
static struct causes *causes;
static struct heartbeat page;

static const char *find_detail(const void *, uint8_t, enum cause_code)
{
	return "the detail";
}

static void begin(void)
{
	s = solo_new();
	causes = calloc(1, sizeof *causes);
	for (unsigned i = 0; i < SOLO_MEMBERS; i++)
		s->setup.members[i].name[0] = (char)('A' + i);
	for (unsigned r = 0; r < SOLO_ROLES; r++) {
		s->setup.roles[r].name[0] = (char)('x' + r);
		s->m.roles[r].voter.seen = 1000;
	}
	solo_claim(s, CLAIM_HOLDING, LEASE_MS);
	s->role->phase = PHASE_UP;
	causes_init(causes, &s->m, (struct cause_host){.detail = find_detail});
	heartbeat_clear(&page);
}

static void end(void)
{
	free(causes);
	free(s);
}

static struct cause record(uint64_t epoch, enum cause_code code, const char *text)
{
	struct cause cause = {
	    .epoch = epoch, .at = s->m.now, .code = code, .owner = B, .asked_on = NO_MEMBER};

	cause_append(&cause, "%s", text);
	return cause;
}

static void hear(struct cause cause)
{
	struct writer writer = {page.causes, sizeof page.causes, 0};

	ck_assert(cause_put(&writer, &s->setup, &cause, s->m.now));
	page.causes_length = (uint16_t)writer.used;
	page.cluster_id = member_cluster_id(&s->m);
	causes_hear(causes, C, &page);
}

static void decide(struct decision decision)
{
	decision.role = s->role->id;
	decision.epoch = CLAIM_EPOCH;
	step_log(solo_step(s), decision);
	causes_step(causes, &(struct event){.kind = EVENT_DEADLINE}, &s->out);
}

static const char *last_text(uint8_t role)
{
	ck_assert_ptr_nonnull(causes_last(causes, role));
	return causes_last(causes, role)->text;
}

START_TEST(the_better_record_wins_in_either_order)
{
	const struct cause both[] = {record(3, CAUSE_SILENT, "silent"),
	                             record(3, CAUSE_NO_QUORUM, "no quorum")};

	hear(both[_i]);
	hear(both[1 - _i]);
	hear(record(3, CAUSE_POWER_LOST, "a later power cut"));
	ck_assert_str_eq(last_text(0), "B was cut off from the other members");
	ck_assert_ptr_nonnull(causes_take_new(causes));
	hear(both[_i]);
	ck_assert_ptr_null(causes_take_new(causes));
}
END_TEST

START_TEST(a_record_beyond_the_known_epochs_is_ignored)
{
	hear(record(1001, CAUSE_MOVED, "moved"));
	ck_assert_ptr_null(causes_last(causes, 0));
}
END_TEST

START_TEST(only_the_newest_records_are_kept)
{
	for (uint64_t epoch = 2; epoch <= CAUSES_KEPT + 2; epoch++)
		hear(record(epoch, CAUSE_MOVED, "moved"));
	while (causes_take_new(causes) != nullptr)
		;
	hear(record(2, CAUSE_MOVED, "moved"));
	ck_assert_ptr_null(causes_take_new(causes));
	ck_assert_ptr_null(causes_ending(causes, 0, 2));
	ck_assert_ptr_nonnull(causes_ending(causes, 0, 3));
	ck_assert_uint_eq(causes_last(causes, 0)->epoch, CAUSES_KEPT + 2);
}
END_TEST

START_TEST(a_member_cannot_fill_the_journal_with_records)
{
	unsigned stored = 0;

	for (uint64_t epoch = 1; epoch <= 1000; epoch++) {
		hear(record(epoch, CAUSE_MOVED, "moved"));
		stored += causes_take_new(causes) != nullptr ? 1 : 0;
	}
	ck_assert_uint_eq(stored, (uintmax_t)ROLES_MAX * CAUSES_KEPT);
}
END_TEST

START_TEST(a_text_is_cut_to_fit_and_completed_later)
{
	struct cause whole = record(3, CAUSE_FAILED, ""), cut;
	uint8_t bytes[CAUSE_HEAD_BYTES + CAUSE_TEXT_LEAST];
	struct writer writer = {bytes, sizeof bytes - 1, 0};

	memset(whole.text, 'x', sizeof whole.text - 1);
	ck_assert(!cause_put(&writer, &s->setup, &whole, s->m.now));
	writer.capacity++;
	ck_assert(cause_put(&writer, &s->setup, &whole, s->m.now));
	ck_assert(
	    cause_get(&(struct reader){bytes, writer.used, false}, &s->setup, s->m.now, &cut));
	hear(cut);
	ck_assert_uint_eq(strlen(last_text(0)), CAUSE_TEXT_LEAST);
	hear(whole);
	ck_assert_str_eq(last_text(0), whole.text);
}
END_TEST

START_TEST(a_record_is_repeated_less_and_less)
{
	enum { HOUR_MS = 3600 * 1000 };
	unsigned early = 0, all = 0;

	hear(record(3, CAUSE_MOVED, "moved"));
	for (int64_t ms = 0; ms < HOUR_MS; ms += HEARTBEAT_MS) {
		page.causes_length = 0;
		causes_fill_page(causes, &page, instant_plus(s->m.now, span_ms(ms)));
		all += page.causes_length > 0 ? 1 : 0;
		early = ms < LEASE_MS ? all : early;
	}
	ck_assert_uint_eq(early, LEASE_MS / HEARTBEAT_MS);
	ck_assert_uint_lt(all, 30);
}
END_TEST

START_TEST(a_member_that_returns_is_told_at_once)
{
	const struct cause moved = record(3, CAUSE_MOVED, "moved");

	hear(moved);
	s->m.now = instant_plus(s->m.now, span_ms(INT64_C(100) * LEASE_MS));
	page.causes_length = 0;
	causes_fill_page(causes, &page, s->m.now);
	s->m.now = instant_plus(s->m.now, span_ms(HEARTBEAT_MS));
	s->m.peers[C].fresh_until = INSTANT_NEVER;
	hear(moved);
	page.causes_length = 0;
	causes_fill_page(causes, &page, s->m.now);
	ck_assert_uint_gt(page.causes_length, 0);
}
END_TEST

START_TEST(a_release_names_the_interruption_that_has_not_ended)
{
	const struct interruption crash = {.code = CAUSE_RESOURCE_FAILED, .text = "app exited"};

	causes_interrupt(causes, CLAIM_ROLE, &crash, s->m.now);
	const uint64_t number = causes_last(causes, CLAIM_ROLE)->interruption;

	ck_assert_str_eq(last_text(CLAIM_ROLE), "app exited");
	if (_i == 1)
		causes_restore(causes, CLAIM_ROLE);
	decide((struct decision){.kind = DECISION_RELEASING, .detail = RELEASE_LEAVE});
	ck_assert_str_eq(last_text(CLAIM_ROLE), "the daemon on A was shut down");
	ck_assert_uint_eq(causes_last(causes, CLAIM_ROLE)->interruption, _i == 1 ? 0 : number);
}
END_TEST

START_TEST(restarts_are_used_up_only_by_the_same_resource)
{
	causes_note_failure(causes, CLAIM_ROLE, 1);
	causes_note_failure(causes, CLAIM_ROLE, 1 + (uint64_t)_i);
	decide((struct decision){.kind = DECISION_RELEASING, .detail = RELEASE_FAILED});
	ck_assert_str_eq(last_text(CLAIM_ROLE),
	                 _i == 0 ? "it failed on A, and its restarts were used up: the detail"
	                         : "it failed on A: the detail");
}
END_TEST

START_TEST(a_follower_is_interrupted_by_the_restart_of_its_leader)
{
	const struct interruption stop = {
	    .code = CAUSE_RESOURCE_FAILED, .is_for_other = true, .text = "stopped for x"};

	s->setup.roles[CLAIM_ROLE].with = 1;
	s->m.roles[0].restart = (struct operation){.active = true, .requester = MEMBER_ID + C};
	causes_interrupt(causes, CLAIM_ROLE, &stop, s->m.now);
	ck_assert_str_eq(
	    last_text(CLAIM_ROLE),
	    "it had to stop together with role x: it was restarted by an operator, on C");
	ck_assert(causes_last(causes, CLAIM_ROLE)->is_planned);
}
END_TEST

START_TEST(a_move_whose_stop_fails_is_no_longer_planned)
{
	decide((struct decision){.kind = DECISION_RELEASING, .detail = RELEASE_MOVE, .other = D});
	ck_assert(causes_last(causes, CLAIM_ROLE)->is_planned);
	decide((struct decision){.kind = DECISION_MAY_RUN, .peer = NO_MEMBER});
	ck_assert(!causes_last(causes, CLAIM_ROLE)->is_planned);
	ck_assert_str_eq(last_text(CLAIM_ROLE), "it was moved by an operator, on D");
}
END_TEST

START_TEST(a_clock_that_stood_is_the_cause_even_if_it_is_noticed_later)
{
	/* A daemon that has just started would blame the end of the one before it. */
	s->m.started_at = instant_minus(s->m.now, span_ms(60000));
	decide((struct decision){.kind = DECISION_LEASE_OVER, .span = span_ms(1)});
	ck_assert_int_eq(causes_last(causes, CLAIM_ROLE)->code, CAUSE_SUPERSEDED);
	decide((struct decision){
	    .kind = DECISION_CLOCK_STOOD, .peer = NO_MEMBER, .span = span_ms(5000)});
	ck_assert_int_eq(causes_last(causes, CLAIM_ROLE)->code, CAUSE_FROZEN);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_record_beyond_the_known_epochs_is_ignored,
	    only_the_newest_records_are_kept,
	    a_member_cannot_fill_the_journal_with_records,
	    a_text_is_cut_to_fit_and_completed_later,
	    a_record_is_repeated_less_and_less,
	    a_member_that_returns_is_told_at_once,
	    a_follower_is_interrupted_by_the_restart_of_its_leader,
	    a_move_whose_stop_fails_is_no_longer_planned,
	    a_clock_that_stood_is_the_cause_even_if_it_is_noticed_later,
	};
	const struct suite suite = {
	    .name = "causes",
	    .setup = begin,
	    .teardown = end,
	    .loops = {{the_better_record_wins_in_either_order, 2},
	              {a_release_names_the_interruption_that_has_not_ended, 2},
	              {restarts_are_used_up_only_by_the_same_resource, 2}},
	};

	return suite_run(&suite, tests);
}

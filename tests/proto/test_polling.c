/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The polling schedule in simulated time, against checks that answer, hang or cannot be killed.
 */
#include "proto/base/polling.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "proto/base/count.h"
#include "tests/proto/random.h"
#include "tests/suite.h"

static const struct row {
	uint8_t rise, fall;
	bool is_up;
	const char *results; /* '+' or '-' */
	const char *changes; /* 'R' rose, 'F' fell, '.' neither */
} rows[] = {
    {1, 1, false, "-+-+", ".RFR"},
    {1, 3, false, "---+--+---", "...R.....F"},
    {1, 3, true, "--+--+---+", "........FR"},
    {3, 1, false, "++-+++-", ".....RF"},
    {2, 2, true, "-+-+-+--++", ".......F.R"},
    {1, 2, true, "----+", ".F..R"},
};

START_TEST(results_in_a_row_change_it_as_its_row_says)
{
	static const char letters[] = {[COUNT_SAME] = '.', [COUNT_ROSE] = 'R', [COUNT_FELL] = 'F'};
	const struct row *row = &rows[_i];
	struct polling_count count = {.rise = row->rise, .fall = row->fall, .is_up = row->is_up};
	for (unsigned i = 0; row->results[i] != '\0'; i++) {
		const char change = letters[polling_count_add(&count, row->results[i] == '+')];
		ck_assert_msg(change == row->changes[i], "row %d, result %u: %c, not %c", _i, i + 1,
		              change, row->changes[i]);
	}
}
END_TEST

enum { FOREVER_MS = 1000000, ORIGIN_MS = 5000, STORY_BYTES = 512 };

/* What one run of a check does. Times are in milliseconds. */
struct conduct {
	int takes;
	enum polling_result result;
	int dies_in; /* from the answer or the kill until its processes are gone */
};

struct world {
	struct polling polling;
	struct polling_rules rules;
	struct instant now, answer_at, gone_at;
	struct conduct conduct; /* of the next run */
	struct conduct running;
	unsigned wake_ups;
	char story[STORY_BYTES];
};

static struct instant at_ms(int ms)
{
	return (struct instant){span_ms(ORIGIN_MS + ms).ns};
}

static void tell(struct world *world, const char *what)
{
	const size_t length = strlen(world->story);
	(void)snprintf(world->story + length, STORY_BYTES - length, "%s%s@%d",
	               length > 0 ? " " : "", what,
	               (int)(instant_since(world->now, at_ms(0)).ns / span_ms(1).ns));
}

static void end_run(struct world *world)
{
	world->answer_at = INSTANT_NEVER;
	world->gone_at = instant_earlier(world->gone_at,
	                                 instant_plus(world->now, span_ms(world->running.dies_in)));
}

static bool has_processes(const struct world *world)
{
	return instant_before(instant_earlier(world->answer_at, world->gone_at), INSTANT_NEVER);
}

static enum polling_action give(struct world *world, struct polling_input input)
{
	static const char *const words[] = {[POLLING_START] = "start",
	                                    [POLLING_KILL] = "kill",
	                                    [POLLING_TIME_OUT] = "late",
	                                    [POLLING_STUCK] = "stuck",
	                                    [POLLING_ACCEPT] = "counts"};
	const enum polling_action action =
	    polling_step(&world->polling, &world->rules, input, world->now);
	if (action != POLLING_WAIT)
		tell(world, words[action]);
	if (action == POLLING_START) {
		ck_assert_msg(!has_processes(world), "two runs at once: %s", world->story);
		world->running = world->conduct;
		world->answer_at = instant_plus(world->now, span_ms(world->running.takes));
	}
	if (action == POLLING_KILL || action == POLLING_TIME_OUT)
		end_run(world);
	return action;
}

/* Lets time pass as an event loop does: it sleeps until a deadline or an event of the process. */
static void run_until(struct world *world, struct instant end)
{
	for (;;) {
		const struct instant deadline = polling_deadline(&world->polling, &world->rules);
		const struct instant next =
		    instant_earlier(deadline, instant_earlier(world->answer_at, world->gone_at));
		world->now = instant_later(world->now, instant_earlier(next, end));
		if (instant_before(end, next))
			return;
		if (instant_reached(world->now, world->answer_at)) {
			end_run(world);
			(void)give(world, (struct polling_input){.event = POLL_ANSWER,
			                                         .result = world->running.result});
		} else if (instant_reached(world->now, world->gone_at)) {
			world->gone_at = INSTANT_NEVER;
			(void)give(world, (struct polling_input){.event = POLL_GONE});
		} else {
			const enum polling_action action =
			    give(world, (struct polling_input){.event = POLL_TIME});
			ck_assert_msg(action != POLLING_WAIT, "a needless wake-up: %s",
			              world->story);
			world->wake_ups++;
		}
	}
}

/* Begins to poll at time 0, every second, with a timeout of 300 ms. */
static struct world begin(enum polling_pace pace, struct conduct conduct, int first_pause)
{
	struct world world = {
	    .polling = polling_stopped(),
	    .rules = {.pace = pace, .interval = span_ms(1000), .timeout = span_ms(300)},
	    .now = at_ms(0),
	    .answer_at = INSTANT_NEVER,
	    .gone_at = INSTANT_NEVER,
	    .conduct = conduct};
	(void)give(&world, (struct polling_input){.event = POLL_BEGIN,
	                                          .at = world.now,
	                                          .first_pause = span_ms(first_pause)});
	return world;
}

static const struct story {
	enum polling_pace pace;
	struct conduct conduct;
	int first_pause, until;
	const char *expected;
} stories[] = {
    {PACE_FIXED_DELAY,
     {100, RUN_SUCCEEDED, 5},
     0,
     1500,
     "start@0 counts@100 start@1100 counts@1200"},
    {PACE_FIXED_RATE, {100, RUN_FAILED, 5}, 0, 1500, "start@0 counts@100 start@1000 counts@1100"},
    {PACE_BOUNDED, {100, RUN_SUCCEEDED, 5}, 100, 1500, "start@0 counts@100 start@1000 counts@1100"},
    /* a check that hangs */
    {PACE_FIXED_DELAY,
     {FOREVER_MS, RUN_FAILED, 5},
     0,
     1700,
     "start@0 late@300 start@1300 late@1600"},
    {PACE_FIXED_RATE,
     {FOREVER_MS, RUN_FAILED, 5},
     0,
     1700,
     "start@0 late@300 start@1000 late@1300"},
    {PACE_BOUNDED,
     {FOREVER_MS, RUN_FAILED, 5},
     0,
     700,
     "start@0 late@300 start@305 late@605 start@610"},
    /* and cannot be killed for a while */
    {PACE_FIXED_DELAY,
     {FOREVER_MS, RUN_FAILED, 700},
     0,
     2000,
     "start@0 late@300 stuck@600 stuck@900 start@1900"},
    {PACE_BOUNDED,
     {FOREVER_MS, RUN_FAILED, 700},
     0,
     1100,
     "start@0 late@300 stuck@600 stuck@900 start@1000"},
    /* a check that answers, and leaves a process that cannot be killed for a while */
    {PACE_FIXED_DELAY, {10, RUN_SUCCEEDED, 1700}, 0, 1715, "start@0 counts@10 start@1710"},
    {PACE_BOUNDED,
     {10, RUN_SUCCEEDED, 1700},
     0,
     1715,
     "start@0 counts@10 stuck@1300 stuck@1600 start@1710"},
    /* the first pause doubles up to the interval */
    {PACE_BOUNDED,
     {10, RUN_FAILED, 0},
     200,
     2405,
     "start@0 counts@10 start@200 counts@210 start@600 counts@610 start@1400 counts@1410 "
     "start@2400"},
};

START_TEST(a_check_runs_as_its_story_says)
{
	const struct story *story = &stories[_i];
	struct world world = begin(story->pace, story->conduct, story->first_pause);
	run_until(&world, at_ms(story->until));
	ck_assert_str_eq(world.story, story->expected);
}
END_TEST

static const struct interruption {
	enum polling_event event;
	int when, at;
	const char *expected;
} interruptions[] = {
    {POLL_DISCARD, 50, 400, "start@0 kill@50 start@400 counts@500"},
    {POLL_DISCARD, 50, 0, "start@0 kill@50 start@55 counts@155"},
    {POLL_DISCARD, 200, FOREVER_MS, "start@0 counts@100"},
    {POLL_REQUEST, 50, 0, "start@0 counts@100 start@105 counts@205"},
    {POLL_REQUEST, 200, 500, "start@0 counts@100 start@500 counts@600"},
    {POLL_REQUEST, 200, 5000, "start@0 counts@100 start@1100"},
    {POLL_HASTEN, 50, 0, "start@0 counts@100 start@1100"},
    {POLL_HASTEN, 200, 0, "start@0 counts@100 start@200 counts@300"},
};

START_TEST(an_owner_changes_the_schedule)
{
	const struct interruption *row = &interruptions[_i];
	struct world world = begin(PACE_FIXED_DELAY, (struct conduct){100, RUN_SUCCEEDED, 5}, 0);
	run_until(&world, at_ms(row->when));
	(void)give(&world, (struct polling_input){.event = row->event, .at = at_ms(row->at)});
	run_until(&world, at_ms(1150));
	ck_assert_str_eq(world.story, row->expected);
}
END_TEST

START_TEST(a_check_that_was_ended_stays_ended)
{
	struct world world = begin(PACE_BOUNDED, (struct conduct){FOREVER_MS, RUN_FAILED, 2000}, 0);
	run_until(&world, at_ms(400));
	(void)give(&world, (struct polling_input){.event = POLL_DISCARD, .at = INSTANT_NEVER});
	(void)give(&world, (struct polling_input){.event = POLL_ANSWER});
	(void)give(&world, (struct polling_input){.event = POLL_HASTEN});
	run_until(&world, at_ms(FOREVER_MS));
	ck_assert_str_eq(world.story, "start@0 late@300");
}
END_TEST

START_TEST(a_sign_of_life_begins_the_timeout_again)
{
	struct world world =
	    begin(PACE_FIXED_DELAY, (struct conduct){FOREVER_MS, RUN_FAILED, 5}, 0);
	run_until(&world, at_ms(1500));
	ck_assert_uint_eq(world.polling.timeouts, 1);
	(void)give(&world, (struct polling_input){.event = POLL_HEARD});
	ck_assert_uint_eq(world.polling.timeouts, 0);
	run_until(&world, at_ms(1802));
	(void)give(&world, (struct polling_input){.event = POLL_HEARD});
	ck_assert_str_eq(world.story, "start@0 late@300 start@1300 counts@1500 late@1800");
}
END_TEST

START_TEST(only_an_answer_ends_a_row_of_timeouts)
{
	struct world world = begin(PACE_FIXED_RATE, (struct conduct){FOREVER_MS, RUN_FAILED, 5}, 0);
	run_until(&world, at_ms(1500));
	world.conduct = (struct conduct){0, RUN_MISSED, 0};
	run_until(&world, at_ms(2500));
	ck_assert_uint_eq(world.polling.timeouts, 2);
	world.conduct = (struct conduct){0, RUN_FAILED, 0};
	run_until(&world, at_ms(3500));
	ck_assert_uint_eq(world.polling.timeouts, 0);
}
END_TEST

START_TEST(new_rules_apply_to_the_current_wait)
{
	struct world world = begin(PACE_FIXED_DELAY, (struct conduct){400, RUN_FAILED, 0}, 0);
	world.rules.timeout = (struct span){0};
	run_until(&world, at_ms(450));
	world.rules.interval = span_ms(100);
	run_until(&world, at_ms(950));
	world.rules.not_before = at_ms(3000);
	run_until(&world, at_ms(3000));
	ck_assert_str_eq(world.story, "start@0 counts@400 start@500 counts@900 start@3000");
}
END_TEST

START_TEST(a_run_waits_for_its_turn_but_not_for_the_rest_of_an_early_timer)
{
	struct world world = begin(PACE_FIXED_RATE, (struct conduct){10, RUN_SUCCEEDED, 0}, 0);
	ck_assert_int_eq(give(&world, (struct polling_input){.event = POLL_TIME_HELD}),
	                 POLLING_WAIT);
	run_until(&world, at_ms(999));
	ck_assert_int_eq(give(&world, (struct polling_input){.event = POLL_TIME}), POLLING_WAIT);
	ck_assert_int_eq(
	    give(&world, (struct polling_input){.event = POLL_TIME, .at = at_ms(1000)}),
	    POLLING_START);
}
END_TEST

START_TEST(a_healthy_check_costs_one_wake_up_for_each_run)
{
	struct world world = begin((enum polling_pace)_i, (struct conduct){0, RUN_SUCCEEDED, 1}, 0);
	run_until(&world, at_ms(99500));
	ck_assert_uint_eq(world.wake_ups, 100);
}
END_TEST

static int draw(struct random *random, int least, int most)
{
	return least + (int)random_upto(random, (uint64_t)(most - least));
}

/* Plays a random history. `give` and `run_until` check that runs never overlap, and that no wake-up
 * is in vain. */
static void live_through(struct world *world, struct random *random)
{
	static const enum polling_event events[] = {POLL_BEGIN,  POLL_DISCARD, POLL_REQUEST,
	                                            POLL_HASTEN, POLL_HEARD,   POLL_TIME_HELD};
	for (int i = 0; i < 10; i++) {
		struct polling_input input = {
		    .event = events[random_upto(random, COUNT_OF(events) - 1)]};
		if (input.event != POLL_TIME_HELD)
			input.at = instant_plus(world->now, span_ms(draw(random, 0, 2000)));
		input.first_pause = span_ms(draw(random, 0, 100));
		world->conduct.takes = draw(random, 1, 600);
		world->conduct.result = (enum polling_result)draw(random, 0, RUN_MISSED);
		world->conduct.dies_in = draw(random, 0, 1500);
		(void)give(world, input);
		run_until(world, instant_plus(world->now, span_ms(draw(random, 0, 1500))));
	}
}

START_TEST(a_hang_is_counted_within_the_bound_after_any_history)
{
	struct random random = random_announced("polling");
	for (int round = 0; round < 2000; round++) {
		struct world world = begin(PACE_BOUNDED, (struct conduct){1, RUN_SUCCEEDED, 0}, 0);
		const int fall = draw(&random, 1, 5);
		live_through(&world, &random);
		world.conduct = (struct conduct){1, RUN_SUCCEEDED, 0};
		run_until(&world, instant_plus(world.now, span_ms(draw(&random, 5000, 6000))));
		ck_assert_uint_eq(world.polling.timeouts, 0);
		world.conduct =
		    (struct conduct){FOREVER_MS, RUN_FAILED, draw(&random, 0, 1) * FOREVER_MS};
		run_until(&world, instant_plus(world.now, span_ms(1000 + 300 * fall)));
		ck_assert_uint_ge(world.polling.timeouts, (unsigned)fall);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_check_that_was_ended_stays_ended,
	    a_sign_of_life_begins_the_timeout_again,
	    only_an_answer_ends_a_row_of_timeouts,
	    new_rules_apply_to_the_current_wait,
	    a_run_waits_for_its_turn_but_not_for_the_rest_of_an_early_timer,
	    a_hang_is_counted_within_the_bound_after_any_history,
	};
	const struct suite suite = {
	    .name = "polling",
	    .loops = {{results_in_a_row_change_it_as_its_row_says, COUNT_OF(rows)},
	              {a_check_runs_as_its_story_says, COUNT_OF(stories)},
	              {an_owner_changes_the_schedule, COUNT_OF(interruptions)},
	              {a_healthy_check_costs_one_wake_up_for_each_run, PACE_BOUNDED + 1}},
	};
	return suite_run(&suite, tests);
}

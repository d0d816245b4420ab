/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources that need some of the others: what starts and stops beside each other, and the
 * invariant of that with random needs, failures and releases.
 */
#include <check.h>

#include "tests/daemon/fixtures/play.h"
#include "tests/proto/random.h"
#include "tests/suite.h"

static struct group_slot_options needing(slot_set needs)
{
	struct group_slot_options options = play_critical();
	options.needs = needs;
	return options;
}

/* 3 needs 1 and 2, which need 0. */
static void begin_diamond(struct play *play)
{
	play_begin_with(
	    play, (struct group_slot_options[]){needing(0), needing(1), needing(1), needing(7)}, 4);
	play_start(play);
}

START_TEST(what_does_not_need_each_other_starts_and_stops_at_once)
{
	struct play play;
	begin_diamond(&play);
	play_expect(&play, "start 0");
	play_report(&play, 0, REPORT_UP);
	play_expect(&play, "start 1, start 2");
	play_report(&play, 2, REPORT_UP);
	play_expect(&play, "");
	play_report(&play, 1, REPORT_UP);
	play_expect(&play, "start 3");
	play_report(&play, 3, REPORT_UP);
	play_expect(&play, "up");
	play_release(&play, false);
	play_expect(&play, "stop 3");
	play_report(&play, 3, REPORT_DOWN);
	play_expect(&play, "stop 2, stop 1");
	play_report(&play, 1, REPORT_DOWN);
	play_expect(&play, "");
	play_report(&play, 2, REPORT_DOWN);
	play_expect(&play, "stop 0");
	play_report(&play, 0, REPORT_DOWN);
	play_expect(&play, "released");
}
END_TEST

START_TEST(what_is_needed_may_stand_behind_what_needs_it)
{
	struct play play;
	play_begin_with(&play, (struct group_slot_options[]){needing(2), needing(0)}, 2);
	play_start(&play);
	play_expect(&play, "start 1");
	play_report(&play, 1, REPORT_UP);
	play_expect(&play, "start 0");
	play_report(&play, 0, REPORT_REFUSED); /* it waits */
	play_release(&play, false);
	play_expect(&play, "stop 0");
	play_report(&play, 0, REPORT_DOWN);
	play_expect(&play, "stop 1");
	play_report(&play, 1, REPORT_DOWN);
	play_expect(&play, "released");
}
END_TEST

/* --- the invariant */

struct world {
	struct group group;
	struct instant now;
	bool starting[GROUP_SLOTS_MAX], up[GROUP_SLOTS_MAX], stopping[GROUP_SLOTS_MAX];
	bool came_up[GROUP_SLOTS_MAX]; /* since its last start */
	struct random random;
	int number; /* of the seed */
};

static unsigned any(struct world *world, unsigned below)
{
	return (unsigned)random_upto(&world->random, below - 1);
}

/* Each may need those before it in an order that is not that of the slots. */
static void fill_needs(struct world *world, struct group_slot_options *options, uint8_t count)
{
	uint8_t order[GROUP_SLOTS_MAX];
	for (uint8_t i = 0; i < count; i++) {
		const uint8_t at = (uint8_t)any(world, i + 1U);
		order[i] = order[at];
		order[at] = i;
	}
	for (uint8_t i = 0; i < count; i++) {
		options[order[i]] = any(world, 3) == 0 ? play_optional() : play_critical();
		options[order[i]].is_in_background = any(world, 10) == 0;
		for (uint8_t j = 0; j < i; j++)
			if (any(world, 3) == 0)
				options[order[i]].needs |=
				    slot_bit(order[j]) | options[order[j]].needs;
	}
	for (uint8_t i = 0; i < count; i++) {
		const bool restarts_dependents = any(world, 4) != 0;
		for (uint8_t j = 0; j < count && restarts_dependents; j++)
			options[i].dependents |= (options[j].needs >> i & 1) << j;
	}
}

/* Nobody waits for it: it failed, and the role does without, or it is in the background. */
static bool is_excused(const struct group_slot *slot)
{
	return slot->options.is_in_background || (!slot->options.critical && slot->has_failed);
}

static void check_start(const struct world *world, uint8_t slot)
{
	const slot_set needs = world->group.slots[slot].options.needs;
	for (uint8_t i = 0; i < world->group.count; i++)
		ck_assert_msg(
		    (needs >> i & 1) == 0 || world->up[i] || is_excused(&world->group.slots[i]),
		    "seed %d: %u starts and needs %u, which is not up", world->number, slot, i);
}

/* A restart in place concerns only the dependents of what had come up. */
static bool has_to_stop_first(const struct world *world, uint8_t other, uint8_t slot)
{
	const struct group_slot *slots = world->group.slots;
	if (world->group.phase == GROUP_STOPPING)
		return (slots[other].options.needs >> slot & 1) != 0;
	return world->came_up[slot] && (slots[slot].options.dependents >> other & 1) != 0;
}

static void check_stop(const struct world *world, uint8_t slot)
{
	for (uint8_t i = 0; i < world->group.count && !world->stopping[slot]; i++)
		ck_assert_msg(!has_to_stop_first(world, i, slot) ||
		                  (!world->up[i] && !world->starting[i] && !world->stopping[i]),
		              "seed %d: %u stops, and %u needs it and is not down", world->number,
		              slot, i);
}

static void carry_out(struct world *world)
{
	struct group_action act;
	while (group_next(&world->group, &act)) {
		if (act.kind == ACTION_START) {
			check_start(world, act.slot);
			world->starting[act.slot] = true;
			world->came_up[act.slot] = false;
		} else if (act.kind == ACTION_STOP || act.kind == ACTION_KILL) {
			if (world->group.phase != GROUP_FORCING)
				check_stop(world, act.slot);
			world->starting[act.slot] = world->up[act.slot] = false;
			world->stopping[act.slot] = true;
		}
	}
}

static void report(struct world *world, uint8_t slot, enum group_report what)
{
	world->up[slot] = what == REPORT_UP;
	world->came_up[slot] |=
	    what == REPORT_UP && world->group.slots[slot].state == SLOT_STARTING;
	world->starting[slot] = false;
	if (what == REPORT_DOWN)
		world->stopping[slot] = false;
	group_report(&world->group, slot, what, world->now);
	carry_out(world);
}

static void answer(struct world *world, uint8_t slot, bool is_well)
{
	if (world->stopping[slot])
		report(world, slot, REPORT_DOWN);
	else if (world->starting[slot])
		report(world, slot,
		       is_well              ? REPORT_UP
		       : any(world, 3) == 0 ? REPORT_REFUSED
		                            : REPORT_FAILED);
	else if (world->up[slot] && !is_well)
		report(world, slot, REPORT_FAILED);
}

static void pass(struct world *world, unsigned ms)
{
	world->now = instant_plus(world->now, span_ms(ms));
	group_tick(&world->group, world->now);
	carry_out(world);
}

static void release(struct world *world, bool forced)
{
	group_release(&world->group, 1, forced, span_ms(500), world->now);
	carry_out(world);
}

START_TEST(nothing_is_up_without_what_it_needs)
{
	struct world world = {.now = {1000000000}, .number = _i};
	struct group_slot_options options[GROUP_SLOTS_MAX];
	world.random.state = (uint64_t)_i;
	const uint8_t count = (uint8_t)(1 + any(&world, GROUP_SLOTS_MAX));
	fill_needs(&world, options, count);
	group_init(&world.group, options, count);
	for (unsigned round = 0; round < 20; round++) {
		group_start(&world.group, round, world.now);
		carry_out(&world);
		for (unsigned i = 0; i < 100; i++) {
			answer(&world, (uint8_t)any(&world, count), any(&world, 8) != 0);
			pass(&world, any(&world, 300));
		}
		release(&world, any(&world, 4) == 0);
		/* And it ends: each answer leads to the next act. */
		for (unsigned i = 0; i < count; i++)
			for (uint8_t slot = 0; slot < count; slot++)
				answer(&world, slot, true);
		ck_assert_msg(world.group.phase == GROUP_DOWN, "seed %d: not released", _i);
	}
}
END_TEST

START_TEST(all_come_up_when_nothing_fails)
{
	struct world world = {.now = {1000000000}, .number = _i};
	struct group_slot_options options[GROUP_SLOTS_MAX];
	world.random.state = (uint64_t)_i;
	fill_needs(&world, options, GROUP_SLOTS_MAX);
	group_init(&world.group, options, GROUP_SLOTS_MAX);
	group_start(&world.group, 1, world.now);
	carry_out(&world);
	for (unsigned i = 0; i < GROUP_SLOTS_MAX; i++)
		for (uint8_t slot = 0; slot < GROUP_SLOTS_MAX; slot++)
			answer(&world, slot, true);
	for (uint8_t slot = 0; slot < GROUP_SLOTS_MAX; slot++)
		ck_assert_msg(world.up[slot], "seed %d: %u is not up", _i, slot);
	ck_assert_int_eq(world.group.phase, GROUP_UP);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_does_not_need_each_other_starts_and_stops_at_once,
	    what_is_needed_may_stand_behind_what_needs_it,
	};
	const struct suite suite = {
	    .name = "group needs",
	    .loops = {{nothing_is_up_without_what_it_needs, 300},
	              {all_come_up_when_nothing_fails, 100}},
	};
	return suite_run(&suite, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/witness/agenda.c, with a real loop.
 */
#include "daemon/witness/agenda.h"

#include <check.h>

#include "daemon/platform/platform.h"
#include "tests/suite.h"

enum { ITEMS = 25 * AGENDA_RINGS_A_TURN };

struct entry {
	struct agenda *agenda;
	struct agenda_item item;
	bool stays_due;
	unsigned rings;
	struct instant rang_at;
};

struct scene {
	uv_loop_t loop;
	struct agenda agenda;
	struct entry entries[ITEMS];
};

static void ring(void *context)
{
	struct entry *entry = context;
	entry->rings++;
	entry->rang_at = platform_now();
	if (entry->stays_due)
		agenda_set(entry->agenda, &entry->item, entry->rang_at);
}

static void open_scene(struct scene *s)
{
	ck_assert_int_eq(uv_loop_init(&s->loop), 0);
	agenda_open(&s->agenda, &s->loop, ring);
	for (struct entry *entry = s->entries; entry < s->entries + ITEMS; entry++) {
		*entry = (struct entry){.agenda = &s->agenda, .item.context = entry};
		ck_assert_int_eq(agenda_add(&s->agenda, &entry->item, NULL), CODE_OK);
	}
}

static void close_scene(struct scene *s)
{
	agenda_close(&s->agenda);
	(void)uv_run(&s->loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(uv_loop_close(&s->loop), 0);
}

static unsigned rings(const struct scene *s)
{
	unsigned sum = 0;
	for (size_t i = 0; i < ITEMS; i++)
		sum += s->entries[i].rings;
	return sum;
}

START_TEST(the_last_deadline_that_was_set_rings_once_and_not_early)
{
	struct scene s;
	open_scene(&s);
	const struct instant now = platform_now(), later = instant_plus(now, span_ms(20));
	agenda_set(&s.agenda, &s.entries[0].item, instant_plus(now, span_ms(3600000)));
	agenda_set(&s.agenda, &s.entries[0].item, now);
	agenda_set(&s.agenda, &s.entries[1].item, now);
	agenda_set(&s.agenda, &s.entries[1].item, later);
	agenda_set(&s.agenda, &s.entries[2].item, now);
	agenda_set(&s.agenda, &s.entries[2].item, INSTANT_NEVER);
	(void)uv_run(&s.loop, UV_RUN_DEFAULT);
	ck_assert_uint_eq(rings(&s), 2);
	ck_assert_uint_eq(s.entries[0].rings, 1);
	ck_assert_int_ge(s.entries[1].rang_at.ns, later.ns);
	close_scene(&s);
}
END_TEST

START_TEST(what_is_removed_does_not_ring_and_the_others_keep_their_deadlines)
{
	struct scene s;
	open_scene(&s);
	struct entry *last = &s.entries[ITEMS - 1];
	agenda_set(&s.agenda, &s.entries[0].item, platform_now());
	agenda_remove(&s.agenda, &s.entries[0].item);
	agenda_set(&s.agenda, &last->item, platform_now());
	(void)uv_run(&s.loop, UV_RUN_DEFAULT);
	ck_assert_uint_eq(rings(&s), 1);
	ck_assert_uint_eq(last->rings, 1);
	close_scene(&s);
}
END_TEST

START_TEST(of_more_than_can_be_done_a_few_ring_in_each_turn_and_none_is_left_out)
{
	struct scene s;
	open_scene(&s);
	for (size_t i = 0; i < ITEMS; i++) {
		s.entries[i].stays_due = true;
		agenda_set(&s.agenda, &s.entries[i].item, platform_now());
	}
	for (unsigned before = 0; before < ITEMS; before = rings(&s)) {
		(void)uv_run(&s.loop, UV_RUN_ONCE);
		ck_assert_uint_le(rings(&s) - before, AGENDA_RINGS_A_TURN);
	}
	for (size_t i = 0; i < ITEMS; i++)
		ck_assert_uint_eq(s.entries[i].rings, 1);
	close_scene(&s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_last_deadline_that_was_set_rings_once_and_not_early,
	    what_is_removed_does_not_ring_and_the_others_keep_their_deadlines,
	    of_more_than_can_be_done_a_few_ring_in_each_turn_and_none_is_left_out,
	};
	return suite_run(&(struct suite){.name = "agenda"}, tests);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/journal/dates: when entries were written, although the clock of their host was set, or the
 * host booted.
 */
#include "daemon/journal/dates.h"

#include <check.h>
#include <stdlib.h>

#include "tests/suite.h"

enum { ENTRIES_MAX = 4, HOUR_MS = 3600 * 1000 };

/* The time that stands in an entry, its lease clock, its boot; and when it was. */
struct dated {
	int64_t time_ms, clock_ms, boot, incarnation, was_ms;
};

static const struct {
	const char *name;
	struct dated entries[ENTRIES_MAX];
} journals[] = {
    {"nobody set the clock", {{5000, 0, 1, 1, 5000}, {6001, 1000, 1, 1, 6001}}},
    {"the clock was an hour ahead",
     {{HOUR_MS + 5000, 0, 1, 1, 5000},
      {HOUR_MS + 6000, 1000, 1, 1, 6000},
      {7000, 2000, 1, 2, 7000}}},
    {"and was set before the host booted",
     {{HOUR_MS + 5000, 10, 1, 1, 5000}, {6000, 1010, 1, 1, 6000}, {99000, 2000, 2, 2, 99000}}},
    {"the boot was not known, and the host may have booted",
     {{5000, 10, 0, 1, 5000}, {99000, 2000, 0, 2, 99000}, {100000, 3000, 1, 3, 100000}}},
};

static struct journal_entry entry_of(const struct dated *dated, int64_t sequence)
{
	return (struct journal_entry){.sequence = sequence,
	                              .time_ms = dated->time_ms,
	                              .clock_ms = dated->clock_ms,
	                              .boot = dated->boot,
	                              .incarnation = dated->incarnation};
}

START_TEST(an_entry_has_the_time_at_which_it_was_written)
{
	const struct dated *dated = journals[_i].entries;
	struct dates dates = {0};
	int count = 0;

	for (; count < ENTRIES_MAX && dated[count].time_ms != 0; count++) {
		const struct journal_entry entry = entry_of(&dated[count], count + 1);

		dates_add(&dates, &entry);
	}
	for (int i = 0; i < count; i++) {
		const struct journal_entry entry = entry_of(&dated[i], i + 1);

		ck_assert_msg(dates_find(&dates, &entry) == dated[i].was_ms, "%s: entry %d",
		              journals[_i].name, i);
	}
}
END_TEST

START_TEST(of_too_many_boots_the_first_keep_their_own_times)
{
	struct dates dates = {0};
	struct journal_entry entry = {.sequence = 1, .time_ms = HOUR_MS, .clock_ms = 5, .boot = 1};

	for (; entry.boot <= 2 * DATES_BOOTS_MAX; entry.boot++, entry.sequence++)
		dates_add(&dates, &entry);
	entry = (struct journal_entry){.sequence = 1, .time_ms = HOUR_MS, .clock_ms = 1, .boot = 1};
	ck_assert_int_eq(dates_find(&dates, &entry), HOUR_MS);
}
END_TEST

START_TEST(now_is_on_the_present_boot)
{
	struct journal_entry entry = {.sequence = 1};
	struct dates dates = {0};

	dates_stamp(&entry, dates_boot());
	ck_assert_int_ne(entry.boot, 0);
	ck_assert_int_eq(entry.boot, dates_boot());
	const int64_t was_ms = entry.time_ms;
	entry.time_ms += HOUR_MS; /* as the clock was then */
	dates_add(&dates, &entry);
	dates_add_now(&dates);
	ck_assert_int_le(llabs(dates_find(&dates, &entry) - was_ms), 1000);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    of_too_many_boots_the_first_keep_their_own_times,
	    now_is_on_the_present_boot,
	};
	const struct suite suite = {
	    .name = "dates",
	    .loops = {{an_entry_has_the_time_at_which_it_was_written,
	               sizeof journals / sizeof *journals}},
	};
	return suite_run(&suite, tests);
}

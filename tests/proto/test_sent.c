/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/sent.c: which of its own pages a member can still date.
 */
#include "proto/wire/sent.h"

#include <check.h>

#include "tests/suite.h"

/* Page n is sent at n ns. */
static void send_pages(struct sent_log *log, unsigned count)
{
	for (unsigned seq = 1; seq <= count; seq++)
		sent_add(log, (struct sent){.seq = seq, .at = {seq}});
}

START_TEST(a_full_log_forgets_its_oldest_page)
{
	for (int i = 0; i < 2; i++) {
		struct sent_log log = {.is_short = i == 1};
		const unsigned room = log.is_short ? SENT_SHORT : SENT_MAX;
		send_pages(&log, room + 1);
		ck_assert_ptr_null(sent_find(&log, 1));
		ck_assert_ptr_nonnull(sent_find(&log, 2));
		ck_assert_ptr_nonnull(sent_find(&log, room + 1));
		ck_assert_ptr_null(sent_find(&log, room + 2));
	}
}
END_TEST

START_TEST(after_a_stopped_clock_every_page_counts_as_earlier)
{
	struct sent_log log = {0};
	send_pages(&log, SENT_MAX);
	sent_count_as_earlier(&log, (struct span){70});
	for (int64_t seq = 1; seq <= SENT_MAX; seq++)
		ck_assert_int_eq(sent_find(&log, (uint64_t)seq)->at.ns, seq - 70);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_full_log_forgets_its_oldest_page,
	    after_a_stopped_clock_every_page_counts_as_earlier,
	};
	return suite_run(&(struct suite){.name = "sent"}, tests);
}

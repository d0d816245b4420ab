/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/journal/why.c: causes that the recorded stories (test_history.py) do not have, each from a
 * few entries; and the text form of entries and times. The role is web, this member alpha.
 */
#include "daemon/journal/why.h"

#include <check.h>
#include <string.h>

#include "daemon/journal/utc.h"
#include "tests/suite.h"

enum { ROWS_MAX = 8 };

struct row {
	int64_t ms;
	const char *event, *peer, *reason, *asked_on, *text;
	int64_t number; /* silent_ms, or the incarnation of `peer` */
	const char *resource;
};

static const struct story {
	struct row rows[ROWS_MAX];
	const char *cause, *outage, *more;
} stories[] = {
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {5000, "wanted", .asked_on = "w1"},
                 {5001, "releasing", .reason = "stop"},
                 {.ms = 5004, .event = "released"}},
	.cause = "web is down: it was stopped by an operator, on w1",
	.more = "w1 knows more: `failoverd why web` there.",
    },
    {
	/* That it had acquired the role never reached the disk. */
	.rows = {{.ms = 0, .event = "owner-seen", .peer = "beta"},
                 {5000, "daemon-started", .reason = "crash-loop"},
                 {5400, "releasing", .reason = "shutdown"},
                 {.ms = 5410, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: the daemon on alpha kept crashing",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {5000, "process-paused", .text = "this process was not scheduled for 3000 ms"},
                 {5000, "lease-over", .number = 3000},
                 {.ms = 5100, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: alpha stood still: this process was not scheduled "
		 "for 3000 ms",
	.outage = "",
	.more = "beta knows more: `failoverd why web` there.",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {.ms = 5000, .event = "stalled"},
                 {.ms = 5100, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: its resources on alpha did not answer any more",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {50, "unable", .text = "web: not possible here: resource ip: eth0 has no carrier"},
                 {51, "releasing", .reason = "unfit", .peer = "beta"},
                 {.ms = 60, .event = "owner-seen", .peer = "beta"}},
	.cause =
	    "web went from alpha to beta: alpha cannot run it: resource ip: eth0 has no carrier",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {50, "releasing", "beta", "failback",
                  .text = "web: releasing at epoch 1: failback to a preferred node; next is beta"},
                 {.ms = 60, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: failback to a preferred node; next is beta",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {99999, "daemon-started", .reason = "power-lost"},
                 {.ms = 99999, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: alpha lost its power, crashed or was reset",
    },
    {
	.rows = {{.ms = 0, .event = "owner-seen", .peer = "beta"},
                 {5000, "member-lost", "beta", .number = 200},
                 {.ms = 5001, .event = "fencing", .peer = "beta"},
                 {.ms = 6000, .event = "fenced", .peer = "beta"},
                 {.ms = 6010, .event = "acquired"},
                 {.ms = 6020, .event = "up"}},
	.cause =
	    "web went from beta to alpha: beta fell silent, and was not heard since: it has no "
	    "power, hangs, or is cut off; it was fenced",
	.outage = "web was down for 1220 ms, as seen from alpha: from the last heartbeat until it "
		  "was up.",
    },
    {
	/* It is reported as lost only when its lease would have ended. */
	.rows = {{.ms = 0, .event = "owner-seen", .peer = "beta"},
                 {5000, "found-off", "beta", .number = 700},
                 {.ms = 5010, .event = "acquired"},
                 {.ms = 5020, .event = "up"},
                 {6300, "member-lost", "beta", .number = 2000}},
	.cause = "web went from beta to alpha: beta fell silent, and its fence agent found it "
		 "powered off",
	.outage = "web was down for 720 ms, as seen from alpha: from the last heartbeat until it "
		  "was up.",
    },
    {
	.rows = {{.ms = 0, .event = "owner-seen", .peer = "beta"},
                 {5000, "member-lost", "beta", .number = 200},
                 {.ms = 5001, .event = "quorum-lost"},
                 {.ms = 90000, .event = "quorum-back"},
                 {.ms = 90001, .event = "owner-seen", .peer = "w2"}},
	.cause = "web went from beta to w2: beta fell silent, and was not heard since: it has no "
		 "power, hangs, or is cut off",
	.outage = "",
    },
    {
	.rows = {{.ms = 0, .event = "owner-seen", .peer = "beta"},
                 {5000, "member-lost", "beta", .number = 200},
                 {.ms = 5001, .event = "quorum-lost"},
                 {9000, "unowned", .reason = "no-quorum", .text = "web: no owner: no quorum"}},
	.cause = "web has no owner that alpha knows of: beta fell silent, and was not heard since: "
		 "it has no power, hangs, or is cut off; alpha cannot acquire it: no quorum",
    },
    {
	.rows = {{.ms = 0, .event = "owner-seen", .peer = "beta"},
                 {.ms = 5001, .event = "quorum-lost"},
                 {9000, "unowned", .reason = "no-quorum", .text = "web: no owner: no quorum"},
                 {.ms = 9900, .event = "quorum-back"}},
	.cause = "web started on beta: nobody owned it before, as far as this journal reaches",
    },
    {
	.rows = {{.ms = 0, .event = "owner-seen", .peer = "beta"},
                 {.ms = 5000, .event = "quorum-lost"},
                 {9000, "unowned", .reason = "no-quorum", .text = "web: no owner: no quorum"},
                 {.ms = 9900, .event = "quorum-back"},
                 {20000, "member-lost", "beta", .number = 200},
                 {.ms = 20500, .event = "acquired"},
                 {.ms = 20510, .event = "up"}},
	.cause = "web went from beta to alpha: beta fell silent, and was not heard since: it has "
		 "no power, hangs, or is cut off",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {5000, "releasing", .reason = "shutdown", .peer = "beta"},
                 {.ms = 5004, .event = "released"},
                 {95000, "daemon-started", .reason = "start"},
                 {.ms = 95010, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: the daemon on alpha was shut down",
	.outage = "",
    },
    {
	.rows = {{.ms = 0, .event = "owner-seen", .peer = "beta"},
                 {.ms = 5000, .event = "member-one-way", .peer = "beta"},
                 {.ms = 5300, .event = "acquired"},
                 {.ms = 5310, .event = "up"}},
	.cause = "web went from beta to alpha: beta was heard, but did not hear the others",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {70, "resource-failed", .text = "resource app: exited with status 1; restart 1"},
                 {.ms = 90, .event = "resource-up"}},
	.cause = "web stayed on alpha, and was interrupted: resource app: exited with status 1; "
		 "restart 1",
	.outage = "web was down for 20 ms, as seen from alpha: from the failure until it was up.",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {700, "resource-failed", .text = "resource app: probe failed", .number = 300},
                 {.ms = 720, .event = "resource-up"}},
	.cause = "web stayed on alpha, and was interrupted: resource app: probe failed",
	.outage =
	    "Clients waited up to 320 ms from the last successful probe until the role was up.",
    },
    {
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {1000, "process-paused", .text = "this process was not scheduled for 110 ms"},
                 {5000, "member-lost", "beta", .number = 200},
                 {5000, "lease-over", .number = 200},
                 {.ms = 5100, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: alpha was cut off from the other members",
    },
    {
	/* The new daemon had renewed the lease. */
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {1000, "daemon-started", .reason = "killed"},
                 {5000, "member-lost", "beta", .number = 200},
                 {5000, "lease-over", .number = 200},
                 {.ms = 5100, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: alpha was cut off from the other members",
    },
    {
	/* What was restarted is another resource. */
	.rows = {{.ms = 0, .event = "acquired"},
                 {.ms = 9, .event = "up"},
                 {70, "resource-failed", .text = "resource app: exited", .resource = "app"},
                 {90, "resource-up", .resource = "app"},
                 {5000, "resource-failed", .text = "resource db: exited", .resource = "db"},
                 {5001, "releasing", "beta", .reason = "failed"},
                 {.ms = 5100, .event = "owner-seen", .peer = "beta"}},
	.cause = "web went from alpha to beta: it failed on alpha: resource db: exited",
    },
};

static size_t make_entries(const struct row *rows, struct journal_entry entries[ROWS_MAX])
{
	size_t count = 0;
	for (; count < ROWS_MAX && rows[count].event != NULL; count++) {
		const struct row *row = &rows[count];
		struct journal_entry *entry = &entries[count];
		const bool has_role = strncmp(row->event, "member-", 7) != 0 &&
		                      strncmp(row->event, "daemon-", 7) != 0 &&
		                      strncmp(row->event, "process-", 8) != 0 &&
		                      strncmp(row->event, "quorum-", 7) != 0 &&
		                      strcmp(row->event, "found-off") != 0 &&
		                      strcmp(row->event, "fenced") != 0;
		*entry = (struct journal_entry){
		    .time_ms = row->ms, .clock_ms = row->ms, .epoch = (int64_t)count + 1};
		journal_set(entry->member, sizeof entry->member, "alpha");
		journal_set(entry->event, sizeof entry->event, row->event);
		journal_set(entry->role, sizeof entry->role, has_role ? "web" : "");
		journal_set(entry->peer, sizeof entry->peer, row->peer == NULL ? "" : row->peer);
		journal_set(entry->reason, sizeof entry->reason,
		            row->reason == NULL ? "" : row->reason);
		journal_set(entry->asked_on, sizeof entry->asked_on,
		            row->asked_on == NULL ? "" : row->asked_on);
		journal_set(entry->text, sizeof entry->text, row->text == NULL ? "" : row->text);
		journal_set(entry->resource, sizeof entry->resource,
		            row->resource == NULL ? "" : row->resource);
		journal_add_number(entry, "silent_ms", row->number);
	}
	return count;
}

START_TEST(each_cause_is_explained)
{
	const struct story *story = &stories[_i];
	struct journal_entry entries[ROWS_MAX];
	const size_t count = make_entries(story->rows, entries);
	struct why why;
	ck_assert(why_tell(entries, count, "web", INT64_MAX, &why));
	ck_assert_str_eq(why.cause, story->cause);
	if (story->outage != NULL)
		ck_assert_str_eq(why.outage, story->outage);
	if (story->more != NULL)
		ck_assert_str_eq(why.more, story->more);
}
END_TEST

START_TEST(a_role_that_nothing_happened_to_has_no_story)
{
	struct journal_entry entries[ROWS_MAX];
	const size_t count = make_entries(stories[0].rows, entries);
	struct why why;
	ck_assert(!why_tell(entries, count, "other", INT64_MAX, &why));
	ck_assert(!why_tell(entries, count, "web", -1, &why));
	ck_assert(!why_tell(entries, 0, "web", INT64_MAX, &why));
}
END_TEST

static const struct {
	int64_t ms;
	const char *text;
} times[] = {
    {.ms = 0, .text = "1970-01-01T00:00:00.000Z"},
    {.ms = 951782400000, .text = "2000-02-29T00:00:00.000Z"},
    {.ms = 4107542399999, .text = "2100-02-28T23:59:59.999Z"},
    {.ms = 4107542400000, .text = "2100-03-01T00:00:00.000Z"},
    {.ms = 253402300799999, .text = "9999-12-31T23:59:59.999Z"},
};

START_TEST(a_time_is_written_and_read)
{
	char text[UTC_BYTES];
	int64_t ms = -1;
	utc_format(times[_i].ms, text);
	ck_assert_str_eq(text, times[_i].text);
	ck_assert(utc_parse(text, &ms));
	ck_assert_int_eq(ms, times[_i].ms);
}
END_TEST

START_TEST(what_is_no_time_is_refused)
{
	static const char *const texts[] = {
	    "",
	    "2026-12-20",
	    "2026-02-29T00:00:00.000Z",
	    "2026-00-01T00:00:00.000Z",
	    "2026-12-20T24:00:00.000Z",
	    "2026-12-20T14:35:02.123",
	    "2026-12-20T14:35:02.123Z ",
	    "2026-12-20T14:35:2.123Z",
	};
	int64_t ms;
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		ck_assert_msg(!utc_parse(texts[i], &ms), "%s", texts[i]);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_role_that_nothing_happened_to_has_no_story,
	    what_is_no_time_is_refused,
	};
	const struct suite suite = {
	    .name = "why",
	    .loops = {{each_cause_is_explained, sizeof stories / sizeof *stories},
	              {a_time_is_written_and_read, sizeof times / sizeof *times}},
	};
	return suite_run(&suite, tests);
}

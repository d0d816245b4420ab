/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tools/history/explain.c: outages that the recorded stories (test_history.py) do not have,
 * each from a few entries; and the text form of entries and times. The role is web, this member
 * alpha.
 */
#include "tools/history/explain.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/utc.h"
#include "tests/suite.h"

enum { LINES_MAX = 24, NOW_MS = 100000 };

#define UP_ON_ALPHA  "0 alpha acquired 1", "9 alpha up 1"
#define SEEN_ON_BETA "0 alpha owner-seen 1 peer=beta"
#define EXITED       " resource=app :resource app: exited"
/* Parts of a line with the record of a cause. */
#define BECAUSE " :web: cause: "
#define PLANNED " planned=1 asked_on=w1"
#define STOPPED PLANNED " peer=alpha reason=stopped" BECAUSE "it was stopped by an operator, on w1"
#define MOVED   PLANNED " peer=beta reason=moved" BECAUSE "it was moved by an operator, on w1"
#define FAILED  " peer=alpha reason=failed" BECAUSE "it failed on alpha"
#define FROZEN  " peer=alpha reason=frozen" BECAUSE "alpha was frozen"
#define CUT_OFF " peer=alpha reason=cut-off" BECAUSE "alpha was cut off"
#define SILENT  " peer=beta reason=silent" BECAUSE "beta fell silent"
#define CRASHED " interruption=7 peer=alpha reason=interrupted" BECAUSE "resource app: exited"
#define MAINTAINED                                                                                 \
	UP_ON_ALPHA, "5000 alpha interrupted 1 reason=failed resource=app",                        \
	    "5000 alpha cause 1 planned=1" CRASHED
#define TAKEN_OVER                                                                                 \
	UP_ON_ALPHA, "5000 beta member-lost 0 peer=alpha silent_ms=4000", "5280 beta acquired 2",  \
	    "5300 beta up 2"
#define SINCE_SILENCE                                                                              \
	"web was down for 4300 ms: from the loss of contact with alpha until it was up on beta."

/* A line is "MS MEMBER EVENT EPOCH KEY=VALUE... :TEXT"; with an epoch it is about web. */
static const struct story {
	const char *lines[LINES_MAX];
	struct why_query question;
	const char *cause, *outage, *attempts, *more; /* NULL: not compared */
	bool is_planned;
} stories[] = {
    {
	.lines = {UP_ON_ALPHA, "5000 alpha wanted 1 asked_on=w1",
                  "5001 alpha releasing 1 reason=stop", "5001 alpha cause 1" STOPPED,
                  "5004 alpha released 1"},
	.question = {.is_majority = true},
	.cause = "web is down: it was stopped by an operator, on w1",
	.outage = "web has been down for 94.9 s: since the first resource that stopped on alpha.",
	.more = "No journal could be fetched from w1.",
	.is_planned = true,
    },
    {
	.lines = {UP_ON_ALPHA, "5000 alpha wanted 1 reason=stopped asked_on=w1",
                  "5001 alpha releasing 1 reason=stop", "5001 alpha cause 1" STOPPED,
                  "5004 alpha released 1", "9000 alpha wanted 1 reason=started asked_on=w1"},
	.question = {.is_majority = true},
	.cause = "web is down: it was stopped by an operator, on w1; an operator started the role "
		 "again, but it has not come up",
	.is_planned = true,
    },
    {
	/* The obstacle has ended, and that of beta has not. */
	.lines = {UP_ON_ALPHA, "5000 alpha releasing 1 reason=failed", "5000 alpha cause 1" FAILED,
                  "5004 alpha released 1",
                  "8000 beta unowned 1 reason=unfit :web: no owner: it is paused",
                  "9000 alpha unowned 1 reason=maintenance :web: no owner: in maintenance",
                  "9900 alpha maintenance-over 0"},
	.question = {.is_majority = true},
	.cause = "web is down: it failed on alpha; beta cannot acquire the role: it is paused",
    },
    {
	/* Another daemon reported the obstacle. */
	.lines = {UP_ON_ALPHA, "5000 alpha releasing 1 reason=failed", "5000 alpha cause 1" FAILED,
                  "5004 alpha released 1",
                  "8000 beta unowned 1 reason=booting :web: no owner: a node is booting",
                  "9900 beta daemon-started 0 reason=boot"},
	.question = {.is_majority = true},
	.cause = "web is down: it failed on alpha",
    },
    {
	/* Without a record, no command is taken for the cause. */
	.lines = {SEEN_ON_BETA, "1000 alpha command 0 reason=pause peer=beta",
                  "2000 alpha command 0 reason=resume peer=beta", "9000 alpha acquired 2",
                  "9009 alpha up 2"},
	.cause = "web went from beta to alpha: the cause is not recorded",
    },
    {
	/* The command had brought the role to the node that has now given it up. */
	.lines = {UP_ON_ALPHA, "1000 alpha command 1 reason=move",
                  "1001 alpha releasing 1 reason=move",
                  "1001 alpha cause 1" PLANNED " peer=alpha reason=moved" BECAUSE "it was moved",
                  "1004 alpha released 1", "1010 alpha owner-seen 2 peer=beta",
                  "9000 alpha acquired 3", "9009 alpha up 3"},
	.cause = "web went from beta to alpha: the cause is not recorded",
    },
    {
	/* A later shutdown of the former owner is not the cause of a stop. */
	.lines = {SEEN_ON_BETA, "1000 w1 command 1 reason=stop user=ann",
                  "1005 alpha cause 1" PLANNED " peer=beta reason=stopped" BECAUSE
                  "it was stopped by an operator, on w1",
                  "2000 w1 command 1 reason=stop user=bob",
                  "3000 alpha member-leaving 0 peer=beta"},
	.question = {.is_majority = true},
	.cause = "web is down: it was stopped by ann, on w1",
	.outage = "web has been down for 98.9 s: since the first resource that stopped on beta.",
	.is_planned = true,
    },
    {
	/* A refused command is not the cause, and a record that came late keeps its time. */
	.lines = {SEEN_ON_BETA, "1000 w1 command 1 reason=move user=ann",
                  "1001 w1 command 1 reason=move user=bob",
                  "1002 w1 command-refused 1 reason=move user=bob", "1100 alpha acquired 2",
                  "1110 alpha up 2", "2000 w1 command 1 reason=move user=eve",
                  "3010 alpha cause 1 ago_ms=2000" MOVED},
	.cause = "web went from beta to alpha: it was moved by ann, on w1",
	.outage = "web was down for 100 ms: from the first resource that stopped on beta until it "
		  "was up on alpha.",
	.is_planned = true,
    },
    {
	/* A move is not planned work if the next owner has failed. */
	.lines = {SEEN_ON_BETA, "1000 alpha cause 1" MOVED,
                  "1500 alpha cause 2 peer=gamma reason=failed" BECAUSE "it failed on gamma",
                  "2000 alpha acquired 3", "2010 alpha up 3"},
	.cause = "web went from beta to alpha: it was moved by an operator, on w1; then it failed "
		 "on gamma",
    },
    {
	/* The owner's record wins over what the others saw, whichever came first. */
	.lines = {SEEN_ON_BETA, "4000 w1 cause 1 peer=beta reason=frozen" BECAUSE "beta was frozen",
                  "5000 alpha cause 1" SILENT, "5010 alpha acquired 2", "5020 alpha up 2"},
	.cause = "web went from beta to alpha: beta was frozen",
    },
    {
	/* The role had failed before its owner was shut down. */
	.lines = {SEEN_ON_BETA,
                  "1000 alpha cause 1 interruption=7 peer=beta reason=interrupted" BECAUSE
                  "resource app: exited",
                  "5000 alpha cause 1 interruption=7 peer=beta reason=shutdown" BECAUSE
                  "beta was shut down",
                  "5010 alpha acquired 2", "5020 alpha up 2"},
	.cause = "web went from beta to alpha: resource app: exited; then beta was shut down",
    },
    {
	/* An interruption that had ended is not the cause. */
	.lines = {SEEN_ON_BETA,
                  "1000 alpha cause 1 interruption=7 peer=beta reason=interrupted" BECAUSE
                  "resource app: exited",
                  "5000 alpha cause 1" MOVED, "5010 alpha acquired 2", "5020 alpha up 2"},
	.cause = "web went from beta to alpha: it was moved by an operator, on w1",
	.is_planned = true,
    },
    {
	/* The record is of the cluster that had this state directory before. */
	.lines = {SEEN_ON_BETA, "10 alpha cause 1" MOVED, "20 alpha cluster-formed 0",
                  "2000 alpha acquired 1", "2010 alpha up 1",
                  "2020 alpha cause 1 peer=gamma reason=failed" BECAUSE "it failed on gamma",
                  "5000 alpha lease-over 1 :web: lease expired",
                  "5010 alpha owner-seen 2 peer=beta"},
	.cause = "web went from alpha to beta: the cause is not recorded; alpha logged \"lease "
		 "expired\"",
    },
    {
	/* A journal of 0.10.0 has no records. */
	.lines =
	    {UP_ON_ALPHA,
             "50 alpha releasing 1 reason=move :web: releasing at epoch 1: moved by an operator",
             "52 alpha interrupted 1 reason=release", "60 alpha owner-seen 2 peer=beta"},
	.cause = "web went from alpha to beta: the cause is not recorded; alpha logged \"releasing "
		 "at epoch 1: moved by an operator\"",
    },
    {
	/* That it had acquired the role never reached the disk. */
	.lines = {SEEN_ON_BETA, "5000 alpha daemon-started 0 reason=crash-loop",
                  "5400 alpha releasing 2 reason=shutdown",
                  "5400 alpha cause 2 peer=alpha reason=crash-loop" BECAUSE
                  "the daemon on alpha kept crashing",
                  "5405 alpha released 2", "5410 alpha owner-seen 3 peer=beta"},
	.cause = "web went from alpha to beta: the daemon on alpha kept crashing",
    },
    {
	.lines = {UP_ON_ALPHA, "5000 alpha process-paused 0 :not scheduled for 3000 ms",
                  "5000 alpha lease-over 1 silent_ms=3000", "5000 alpha cause 1" FROZEN,
                  "5100 alpha owner-seen 2 peer=beta"},
	.cause = "web went from alpha to beta: alpha was frozen",
	.outage = "",
	.more = "No journal could be fetched from beta.",
    },
    {
	/* It has resumed, and has not heard the others yet. */
	.lines = {UP_ON_ALPHA, "5000 alpha process-paused 0 :not scheduled for 3000 ms",
                  "5000 alpha lease-over 1 silent_ms=3000", "5000 alpha cause 1" FROZEN},
	.question = {.is_running = true},
	.cause = "web has no owner, as far as member alpha knows: alpha was frozen",
	.outage = "",
    },
    {
	/* What it writes when it resumes begins no other outage. */
	.lines = {UP_ON_ALPHA, "2200 beta member-lost 0 peer=alpha silent_ms=200",
                  "2300 beta acquired 2", "2310 beta up 2",
                  "5000 alpha process-paused 0 :not scheduled for 3000 ms",
                  "5000 alpha lease-over 1 silent_ms=3000", "5000 alpha cause 1" FROZEN,
                  "5001 alpha released 1"},
	.question = {.is_majority = true},
	.cause = "web went from alpha to beta: alpha was frozen",
	.outage = "web was down for 310 ms: from the loss of contact with alpha until it was up on "
		  "beta.",
	.more = "",
    },
    {
	.lines = {UP_ON_ALPHA,
                  "99998 alpha cause 1 peer=alpha reason=power-lost" BECAUSE
                  "alpha lost power, crashed or was reset",
                  "99999 alpha daemon-started 0 reason=power-lost",
                  "99999 alpha owner-seen 2 peer=beta"},
	.cause = "web went from alpha to beta: alpha lost power, crashed or was reset",
    },
    {
	.lines = {SEEN_ON_BETA, "5000 alpha member-lost 0 peer=beta silent_ms=200",
                  "5000 alpha cause 1" SILENT, "6000 alpha fenced 0 peer=beta",
                  "6010 alpha acquired 2", "6019 alpha up 2"},
	.cause = "web went from beta to alpha: beta fell silent, and has not been heard since: it "
		 "is powered off, hung or cut off; it was fenced",
	.outage = "web was down for 1219 ms: from the loss of contact with beta until it was up on "
		  "alpha.",
    },
    {
	/* It is reported as lost only when its lease would have ended. */
	.lines = {SEEN_ON_BETA, "5000 alpha found-off 0 peer=beta silent_ms=700 interval_ms=100",
                  "5000 alpha cause 1" SILENT, "5010 alpha acquired 2", "5019 alpha up 2",
                  "6300 alpha member-lost 0 peer=beta silent_ms=2000 interval_ms=100"},
	.cause = "web went from beta to alpha: beta fell silent, and its fence agent found it "
		 "powered off",
	.outage = "web was down for 669 ms, give or take 50 ms: from the loss of contact with beta "
		  "until it was up on alpha.",
    },
    {
	.lines = {SEEN_ON_BETA, "5000 alpha member-lost 0 peer=beta silent_ms=200 :beta is lost",
                  "5001 alpha quorum-lost 0", "90000 alpha quorum-back 0",
                  "90001 alpha owner-seen 2 peer=w2"},
	.cause =
	    "web went from beta to w2: the cause is not recorded; alpha logged \"beta is lost\"",
	.outage = "",
    },
    {
	.lines = {SEEN_ON_BETA, "5000 alpha member-lost 0 peer=beta silent_ms=200 :beta is lost",
                  "5001 alpha quorum-lost 0",
                  "9000 alpha unowned 1 reason=no-quorum :web: no owner: no quorum"},
	.cause = "web has no owner, as far as member alpha knows: the cause is not recorded; alpha "
		 "logged \"beta is lost\"; alpha cannot acquire the role: no quorum",
    },
    {
	.lines = {SEEN_ON_BETA, "5001 alpha quorum-lost 0", "9000 alpha unowned 1 reason=no-quorum",
                  "9900 alpha quorum-back 0"},
	.cause = "web started on beta: the journals show no earlier owner of the role",
    },
    {
	.lines = {SEEN_ON_BETA, "5000 alpha quorum-lost 0", "9000 alpha unowned 1 reason=no-quorum",
                  "9900 alpha quorum-back 0", "20000 alpha member-lost 0 peer=beta silent_ms=200",
                  "20000 alpha cause 1" SILENT, "20500 alpha acquired 2", "20509 alpha up 2"},
	.cause = "web went from beta to alpha: beta fell silent, and has not been heard since: it "
		 "is powered off, hung or cut off",
    },
    {
	.lines = {UP_ON_ALPHA, "5000 alpha releasing 1 reason=shutdown",
                  "5000 alpha cause 1 peer=alpha reason=shutdown" BECAUSE
                  "the daemon on alpha was shut down",
                  "5004 alpha released 1", "95000 alpha daemon-started 0 reason=start",
                  "95010 alpha owner-seen 2 peer=beta"},
	.cause = "web went from alpha to beta: the daemon on alpha was shut down",
	.outage = "",
    },
    {
	.lines = {UP_ON_ALPHA, "5070 alpha resource-failed 1" EXITED,
                  "5070 alpha interrupted 1 reason=failed :web: interrupted: resource app: exited",
                  "5070 alpha cause 1" CRASHED, "5090 alpha restored 1"},
	.cause = "web stayed on alpha, and was interrupted: resource app: exited",
	.outage =
	    "web was down for 20 ms: from the first resource that stopped on alpha until it was "
	    "up on alpha.",
	.attempts = "",
    },
    {
	.lines = {UP_ON_ALPHA,
                  "5700 alpha interrupted 1 reason=failed silent_ms=300 interval_ms=100",
                  "5720 alpha restored 1"},
	.outage = "web was down for 270 ms, give or take 50 ms: from a resource failure between "
		  "two health checks on alpha until it was up on alpha.",
    },
    {
	.lines = {UP_ON_ALPHA, "1000 alpha process-paused 0",
                  "5000 alpha member-lost 0 peer=beta silent_ms=200",
                  "5000 alpha lease-over 1 silent_ms=200", "5000 alpha cause 1" CUT_OFF,
                  "5100 beta acquired 2", "5110 beta up 2"},
	.cause = "web went from alpha to beta: alpha was cut off",
	.outage = "web was down for 310 ms: from the loss of contact with alpha until it was up on "
		  "beta.\nClients that could still reach alpha were served longer, and waited "
		  "110 ms.",
    },
    {
	/* What was restarted is another resource. */
	.lines = {UP_ON_ALPHA, "2070 alpha resource-failed 1 resource=db",
                  "2070 alpha interrupted 1 reason=failed",
                  "2070 alpha cause 1 interruption=6 peer=alpha reason=interrupted" BECAUSE
                  "resource db: exited",
                  "2090 alpha restored 1", "5000 alpha resource-failed 1" EXITED,
                  "5000 alpha interrupted 1 reason=failed", "5000 alpha cause 1" CRASHED,
                  "5001 alpha releasing 1 reason=failed",
                  "5001 alpha cause 1 interruption=7" FAILED, "5100 alpha owner-seen 2 peer=beta"},
	.cause = "web went from alpha to beta: it failed on alpha",
    },
    {
	/* Neither an owner that never came up nor a program that ends at once ends an outage. */
	.lines = {UP_ON_ALPHA,
                  "5000 alpha resource-failed 1" EXITED,
                  "5000 alpha interrupted 1 reason=failed",
                  "5000 alpha cause 1" CRASHED,
                  "5001 alpha releasing 1 reason=failed",
                  "5001 alpha cause 1 interruption=7" FAILED,
                  "5002 alpha released 1",
                  "5010 beta acquired 2",
                  "5020 beta resource-failed 2 resource=db",
                  "5030 beta released 2",
                  "10000 alpha acquired 3",
                  "10010 alpha up 3",
                  "10050 alpha resource-failed 3" EXITED,
                  "10050 alpha interrupted 3 reason=failed",
                  "10060 alpha released 3",
                  "20000 beta acquired 4",
                  "20020 beta resource-failed 4 resource=db",
                  "20030 beta released 4",
                  "82600 beta acquired 5",
                  "83000 beta up 5"},
	.cause = "web went from alpha to beta: it failed on alpha",
	.outage = "web was down for 78.0 s: from the first resource that stopped on alpha until it "
		  "was up on beta.",
	.attempts = "3 attempts to start the role failed: db on beta (2 times), app on alpha.",
	.more = "",
    },
    {
	/* Both roles record the first two failures of what they share, and only api the third. */
	.lines = {UP_ON_ALPHA, "5000 alpha resource-failed 1 resource=db failure=1",
                  "5000 alpha interrupted 1 reason=failed",
                  "5000 alpha resource-failed 1 role=api resource=db failure=1",
                  "5200 alpha resource-failed 1 role=api resource=db failure=2",
                  "5200 alpha resource-failed 1 resource=db failure=2",
                  "5300 alpha resource-failed 1 role=api resource=db failure=3",
                  "5310 alpha resource-failed 1 role=api resource=other failure=1",
                  "5320 beta resource-failed 1 role=job resource=db failure=7",
                  "5500 alpha restored 1"},
	.attempts = "2 attempts to start the role failed: db on alpha (2 times).",
    },
    {
	/* The end of its grace period is no attempt to start it. */
	.lines = {UP_ON_ALPHA, "5000 alpha interrupted 1 reason=stopped resource=app",
                  "65000 alpha resource-failed 1" EXITED, "65500 alpha restored 1"},
	.outage = "web was down for 60.5 s: from the first resource that stopped on alpha until it "
		  "was up on alpha.",
	.attempts = "",
    },
    {
	/* A reload does not end the outage. */
	.lines = {UP_ON_ALPHA, "5000 alpha interrupted 1 reason=stopped resource=app",
                  "7000 alpha restored 1 reason=adopted",
                  "7100 alpha interrupted 1 reason=stopped resource=app", "9000 alpha restored 1"},
	.outage =
	    "web was down for 4000 ms: from the first resource that stopped on alpha until it "
	    "was up on alpha.",
    },
    {
	/* The journal of beta begins in the middle of an attempt. */
	.lines = {SEEN_ON_BETA, "20 beta released 1 seq=900", "5000 alpha acquired 2",
                  "5009 alpha up 2"},
	.outage = "web was down for at least 4989 ms: from the first sign of it until it was up on "
		  "alpha.",
	.more = "Older entries of the journal of beta are not available.",
    },
    {
	/* The end of a maintenance reports what went down during it. */
	.lines = {MAINTAINED, "8000 alpha resource-failed 1 reason=running resource=db",
                  "8001 alpha resource-failed 1 reason=running" EXITED, "8200 alpha restored 1"},
	.attempts = "",
	.is_planned = true,
    },
    {
	/* So it does for a service that was stopped by hand. */
	.lines = {UP_ON_ALPHA, "5000 alpha interrupted 1 reason=stopped resource=app",
                  "5000 alpha cause 1 planned=1 interruption=7 peer=alpha reason=stopped-by-hand",
                  "8000 alpha resource-failed 1 reason=running" EXITED, "8200 alpha restored 1"},
	.is_planned = true,
    },
    {
	/* A start that fails after the maintenance is a failure. */
	.lines = {MAINTAINED, "8000 alpha resource-failed 1 reason=running" EXITED,
                  "8005 alpha resource-failed 1" EXITED, "8200 alpha restored 1"},
	.attempts = "1 attempt to start the role failed: app on alpha.",
    },
    {
	/* So is that of a resource outside the maintenance. */
	.lines = {MAINTAINED, "6000 alpha resource-failed 1 reason=running resource=db",
                  "8000 alpha resource-failed 1 reason=running" EXITED, "8200 alpha restored 1"},
    },
    {
	/* The return of a killed daemon, in the next stories, does not shorten this outage. */
	.lines = {TAKEN_OVER},
	.outage = SINCE_SILENCE,
    },
    {
	.lines = {TAKEN_OVER, "8000 alpha daemon-started 0 reason=killed",
                  "8001 alpha interrupted 1 reason=release",
                  "8001 alpha lease-over 1 silent_ms=7020", "8001 alpha last-votes 1 lease_ms=4000",
                  "8003 beta member-back 0 peer=alpha"},
	.outage = SINCE_SILENCE,
    },
    {
	/* The next daemon finds the service dead. */
	.lines = {TAKEN_OVER, "8000 alpha daemon-started 0 reason=killed",
                  "8001 alpha interrupted 1 reason=failed",
                  "8001 alpha lease-over 1 silent_ms=7020", "8003 beta member-back 0 peer=alpha"},
	.outage = SINCE_SILENCE,
    },
    {
	/* It is back before the others miss it, and cannot say that any client was served. */
	.lines = {UP_ON_ALPHA, "4900 alpha daemon-started 0 reason=killed",
                  "4901 alpha lease-over 1 silent_ms=3901", "4901 alpha last-votes 1 lease_ms=4000",
                  "5280 beta acquired 2", "5300 beta up 2"},
	.outage = SINCE_SILENCE,
    },
    {
	/* The role is still down after a drain. */
	.lines = {SEEN_ON_BETA,
                  "1000 alpha cause 1" PLANNED " peer=beta reason=drained" BECAUSE
                  "beta was drained",
                  "1010 alpha acquired 2", "1500 alpha cause 2" FAILED, "1501 w1 cause 2" FAILED,
                  "1510 alpha released 2"},
	.question = {.is_majority = true},
	.cause = "web is down: beta was drained; then it failed on alpha",
    },
    {
	/* The start fails after a takeover. */
	.lines = {SEEN_ON_BETA, "5000 alpha cause 1" SILENT, "5005 alpha fenced 0 peer=beta",
                  "5010 alpha acquired 2", "5500 alpha cause 2" FAILED, "5510 alpha released 2"},
	.question = {.is_majority = true},
	.cause = "web is down: beta fell silent; it was fenced; then it failed on alpha",
    },
    {
	/* A second failure on the same node is not quoted. */
	.lines = {UP_ON_ALPHA, "5000 alpha cause 1" FAILED, "5004 alpha released 1",
                  "9000 alpha acquired 2", "9500 alpha cause 2" FAILED, "9510 alpha released 2"},
	.question = {.is_majority = true},
	.cause = "web is down: it failed on alpha",
    },
};

static void set_field(struct journal_entry *entry, const char *key, const char *value)
{
	if (strcmp(key, "peer") == 0)
		journal_set(entry->peer, sizeof entry->peer, value);
	else if (strcmp(key, "reason") == 0)
		journal_set(entry->reason, sizeof entry->reason, value);
	else if (strcmp(key, "asked_on") == 0)
		journal_set(entry->asked_on, sizeof entry->asked_on, value);
	else if (strcmp(key, "resource") == 0)
		journal_set(entry->resource, sizeof entry->resource, value);
	else if (strcmp(key, "user") == 0)
		journal_set(entry->user, sizeof entry->user, value);
	else if (strcmp(key, "role") == 0)
		journal_set(entry->role, sizeof entry->role, value);
	else if (strcmp(key, "seq") == 0)
		entry->sequence = strtol(value, NULL, 10);
	else
		journal_add_number(entry, key, strtol(value, NULL, 10));
}

static size_t make_entries(const char *const *lines, struct journal_entry entries[LINES_MAX])
{
	size_t count = 0;
	for (; count < LINES_MAX && lines[count] != NULL; count++) {
		struct journal_entry *entry = &entries[count];
		const char *line = lines[count];
		char key[16], value[16];
		int ms, epoch, used;
		*entry = (struct journal_entry){0};
		ck_assert_int_eq(sscanf(line, "%d %15s %23s %d%n", &ms, entry->member, entry->event,
		                        &epoch, &used),
		                 4);
		entry->time_ms = ms;
		entry->epoch = epoch;
		journal_set(entry->role, sizeof entry->role, epoch != 0 ? "web" : "");
		for (line += used; sscanf(line, " %15[a-z_]=%15s%n", key, value, &used) == 2;
		     line += used)
			set_field(entry, key, value);
		journal_set(entry->text, sizeof entry->text, line[0] != '\0' ? line + 2 : "");
	}
	return count;
}

static bool tell(const struct story *story, const char *role, int64_t at_ms, struct why *why)
{
	struct journal_entry entries[LINES_MAX];
	struct why_query question = story->question;
	question.role = role;
	question.self = "alpha";
	question.at_ms = at_ms;
	question.now_ms = NOW_MS;
	return why_explain(entries, make_entries(story->lines, entries), &question, why);
}

START_TEST(each_cause_is_explained)
{
	const struct story *story = &stories[_i];
	struct why why;
	ck_assert(tell(story, "web", INT64_MAX, &why));
	if (story->cause != NULL)
		ck_assert_str_eq(why.cause, story->cause);
	if (story->outage != NULL)
		ck_assert_str_eq(why.outage, story->outage);
	if (story->attempts != NULL)
		ck_assert_str_eq(why.attempts, story->attempts);
	if (story->more != NULL)
		ck_assert_str_eq(why.more, story->more);
	ck_assert_int_eq(why.is_planned, story->is_planned);
}
END_TEST

START_TEST(a_role_that_nothing_happened_to_has_no_story)
{
	const struct story empty = {0};
	struct why why;
	ck_assert(!tell(&stories[0], "other", INT64_MAX, &why));
	ck_assert(!tell(&stories[0], "web", -1, &why));
	ck_assert(!tell(&empty, "web", INT64_MAX, &why));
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

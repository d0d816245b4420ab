/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An event that the table lacks is news, so that a new kind of trouble is not hidden by default.
 */
#include "daemon/journal/news.h"

#include <string.h>

#include "daemon/journal/incident.h"

enum {
	/* All members have noticed the same thing within this time. */
	ECHO_MS = 15 * 1000,
};

/* How members come to agree, and the steps of a start or stop that goes well. */
static const char *const routine[] = {
    "acquired",
    "candidates",
    "failed",
    "fence-status-works",
    "fit",
    "join-over",
    "joined",
    "last-heartbeats",
    "last-votes",
    "may-vote",
    "member-restarted",
    "owner-leaving",
    "owner-seen",
    "probe-failed",
    "promise-lapsed",
    "released",
    "request-refused",
    "resource-down",
    "resource-up",
    "seeking",
    "unfit",
    "up-seen",
    "vote-freed",
    "vote-granted",
    "vote-refused",
    "waiting",
    "withdrawn",
    "witness-spare",
    NULL,
};

/* Every member writes these. */
static const char *const echoed[] = {
    "member-lost",    "member-leaving", "member-one-way", "config-differs",
    "voters-changed", "disarmed",       "armed",          "fenced",
    "found-off",      "quarantined",    "failover-limit", NULL,
};

/* Shown only if the fault that they end was shown. */
static const struct {
	const char *event, *const *troubles;
} reliefs[] = {
    {"member-back", (const char *const[]){"member-lost", "member-one-way", NULL}},
    {"quorum-back", (const char *const[]){"quorum-lost", NULL}},
};

/* The last news of the same role and peer among `events`, or of `other`; NULL: none. `member`: who
 * wrote it; NULL: any. */
static const struct journal_entry *find(const struct news *news, const struct journal_entry *entry,
                                        const char *const *events, const char *other,
                                        const char *member)
{
	for (size_t back = 1; back <= NEWS_MAX && back <= news->count; back++) {
		const struct journal_entry *last = &news->entries[(news->count - back) % NEWS_MAX];
		if ((entry_is_any(last, events) || entry_is(last, other)) &&
		    strcmp(last->role, entry->role) == 0 && strcmp(last->peer, entry->peer) == 0 &&
		    (member == NULL || strcmp(last->member, member) == 0))
			return last;
	}
	return NULL;
}

static bool is_news(const struct news *news, const struct journal_entry *entry)
{
	const char *const same[] = {entry->event, NULL};
	const struct journal_entry *last;
	for (size_t i = 0; i < sizeof reliefs / sizeof reliefs[0]; i++) {
		if (!entry_is(entry, reliefs[i].event))
			continue;
		last = find(news, entry, reliefs[i].troubles, entry->event, entry->member);
		return last != NULL && !entry_is(last, entry->event);
	}
	if (entry_is_any(entry, echoed)) {
		last = find(news, entry, same, entry->peer[0] != '\0' ? "member-back" : "", NULL);
		return last == NULL || !entry_is(last, entry->event) ||
		       strcmp(last->member, entry->member) == 0 ||
		       entry->time_ms - last->time_ms > ECHO_MS;
	}
	/* After each attempt a node repeats why it cannot acquire the role. */
	if (entry_is(entry, "unowned")) {
		last = find(news, entry, same, "", entry->member);
		return last == NULL || strcmp(last->reason, entry->reason) != 0 ||
		       entry_is(find(news, entry, same, "up", NULL), "up");
	}
	/* Another line tells the reason of these. */
	if (entry_is(entry, "interrupted"))
		return strcmp(entry->reason, "release") != 0 &&
		       strcmp(entry->reason, "failed") != 0;
	if (entry_is(entry, "releasing"))
		return strcmp(entry->reason, "failed") != 0;
	if (entry_is(entry, "restored"))
		return strcmp(entry->reason, "adopted") != 0;
	if (entry_is(entry, "daemon-ended"))
		return strcmp(entry->reason, "replaced") != 0;
	return !entry_is_any(entry, routine);
}

bool news_take(struct news *news, const struct journal_entry *entry)
{
	if (!is_news(news, entry))
		return false;
	news->entries[news->count++ % NEWS_MAX] = *entry;
	return true;
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * At most what two files have room for, JOURNAL_FILE_BYTES, and JOURNAL_TAIL_BYTES of each other
 * member.
 */
#include "daemon/observe/journal/merge.h"

#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/base/document.h"
#include "daemon/observe/journal/outage.h"
#include "daemon/observe/journal/reader.h"

/* Times are rounded to milliseconds. */
enum { ROUNDING_US = 2000 };

static enum code add(struct entries *entries, const struct journal_entry *entry,
                     struct error *error)
{
	enum { ROOM_LEAST = 256 };

	if (entries->count == entries->room) {
		const size_t room = entries->room == 0 ? ROOM_LEAST : 2 * entries->room;
		struct journal_entry *items = realloc(entries->items, room * sizeof *items);

		if (items == NULL)
			return error_set(error, CODE_SYSTEM, "out of memory");
		entries->items = items;
		entries->room = room;
	}
	entries->items[entries->count++] = *entry;
	return CODE_OK;
}

static void correct_times(struct entries *entries, const struct dates *dates, int64_t ahead_ms)
{
	for (size_t i = 0; i < entries->count; i++)
		entries->items[i].time_ms = dates_find(dates, &entries->items[i]) - ahead_ms;
}

enum code entries_read(struct entries *entries, const char *state_dir, struct error *error)
{
	struct journal_reader *reader;
	struct journal_entry entry;
	struct dates dates = {0};
	enum code code = journal_reader_open(&reader, state_dir, error);

	if (code != CODE_OK)
		return code;
	while (code == CODE_OK && journal_reader_next(reader, &entry)) {
		dates_add(&dates, &entry);
		code = add(entries, &entry, error);
	}
	journal_reader_close(reader);
	dates_add_now(&dates);
	correct_times(entries, &dates, 0);
	return code;
}

int64_t entries_ahead_ms(const cJSON *member)
{
	const double ahead_us = json_double(member, "clock_ahead_us");
	const double doubt_us = json_double(member, "round_trip_us") / 2 + ROUNDING_US;

	return ahead_us > doubt_us || ahead_us < -doubt_us ? (int64_t)(ahead_us / 1000) : 0;
}

bool entries_are_older(const cJSON *members, int64_t ms)
{
	const cJSON *member;
	struct journal_entry now;

	cJSON_ArrayForEach(member, members)
	{
		const char *line = json_string(json_get(member, "document"), "now", "");

		if (journal_decode(line, strlen(line), &now) &&
		    now.time_ms - entries_ahead_ms(member) < ms)
			return true;
	}
	return false;
}

bool entries_wait(unsigned *waits)
{
	enum { KEPT_MS = 1100, WAITS_MAX = 5 };

	if (*waits == WAITS_MAX)
		return false;
	++*waits;
	uv_sleep(KEPT_MS);
	return true;
}

static enum code take(struct entries *entries, const cJSON *member, int64_t after,
                      struct error *error)
{
	const cJSON *line, *document = json_get(member, "document");
	struct journal_entry entry;
	struct dates dates = {0};
	enum code code = CODE_OK;

	cJSON_ArrayForEach(line, json_get(document, "lines"))
	{
		const char *text = cJSON_GetStringValue(line);

		if (code == CODE_OK && text != NULL && journal_decode(text, strlen(text), &entry) &&
		    entry.sequence > after)
			code = add(entries, &entry, error);
	}
	entries_find_dates(document, &dates);
	correct_times(entries, &dates, entries_ahead_ms(member));
	return code;
}

static bool is_later(const struct journal_entry *a, const struct journal_entry *b)
{
	return a->time_ms != b->time_ms ? a->time_ms > b->time_ms
	                                : strcmp(a->member, b->member) > 0;
}

/* From the back, in place; each journal keeps its order. */
enum code entries_merge(struct entries *entries, const cJSON *member, int64_t after,
                        struct error *error)
{
	struct entries other = {0};
	enum code code = take(&other, member, after, error);
	size_t old = entries->count, left = other.count;

	for (size_t i = 0; code == CODE_OK && i < other.count; i++)
		code = add(entries, &other.items[i], error);
	if (code != CODE_OK)
		entries->count = old;
	while (code == CODE_OK && left > 0) {
		struct journal_entry *place = &entries->items[old + left - 1];

		if (old > 0 && is_later(&entries->items[old - 1], &other.items[left - 1]))
			*place = entries->items[--old];
		else
			*place = other.items[--left];
	}
	entries_free(&other);
	return code;
}

void entries_free(struct entries *entries)
{
	free(entries->items);
	*entries = (struct entries){0};
}

/* Members of earlier versions do not send `now`. */
void entries_find_dates(const cJSON *document, struct dates *dates)
{
	const char *now = json_string(document, "now", "");
	struct journal_entry entry;
	const cJSON *line;

	cJSON_ArrayForEach(line, json_get(document, "lines"))
	{
		const char *text = cJSON_GetStringValue(line);

		if (text != NULL && journal_decode(text, strlen(text), &entry))
			dates_add(dates, &entry);
	}
	if (journal_decode(now, strlen(now), &entry))
		dates_add(dates, &entry);
}

/*
 * An event that the table lacks is news, so that a new kind of trouble is not hidden by default.
 */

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

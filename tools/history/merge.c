/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The merged journals in memory: at most two files of JOURNAL_FILE_BYTES from this host, and
 * JOURNAL_TAIL_BYTES from each other member.
 */
#include "tools/history/merge.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/io/wait.h"
#include "daemon/journal/reader.h"
#include "tools/history/role_names.h"

/* The error that a comparison of two clocks allows for, since times are rounded to milliseconds. */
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

int64_t merge_ahead_ms(const struct gathered_member *member)
{
	const double ahead_us = member->clock_ahead_us.value;
	const double doubt_us = member->round_trip_us.value / 2 + ROUNDING_US;

	return ahead_us > doubt_us || ahead_us < -doubt_us ? (int64_t)(ahead_us / 1000) : 0;
}

bool merge_is_stale(const struct gathered *found, int64_t ms)
{
	struct journal_entry now;

	FOR_EACH (member, found->members) {
		const char *line = json_string(member->document, "now", "");

		if (journal_decode(line, strlen(line), &now) &&
		    now.time_ms - merge_ahead_ms(member) < ms)
			return true;
	}
	return false;
}

bool merge_wait(unsigned *waits)
{
	enum { KEPT_MS = 1100, WAITS_MAX = 5 };

	return (*waits)++ < WAITS_MAX && wait_again(INSTANT_NEVER, KEPT_MS);
}

static enum code take(struct entries *entries, const struct gathered_member *member, int64_t after,
                      struct error *error)
{
	const cJSON *line, *document = member->document;
	struct journal_entry entry;
	struct dates dates = {0};
	enum code code = CODE_OK;

	cJSON_ArrayForEach(line, merge_lines(document))
	{
		const char *text = cJSON_GetStringValue(line);

		if (code == CODE_OK && text != NULL && journal_decode(text, strlen(text), &entry) &&
		    entry.sequence > after)
			code = add(entries, &entry, error);
	}
	merge_find_dates(document, &dates);
	correct_times(entries, &dates, merge_ahead_ms(member));
	return code;
}

static bool is_later(const struct journal_entry *a, const struct journal_entry *b)
{
	return a->time_ms != b->time_ms ? a->time_ms > b->time_ms
	                                : strcmp(a->member, b->member) > 0;
}

/* Merges from the back, in place, so that each journal keeps its order. */
enum code entries_merge(struct entries *entries, const struct gathered_member *member,
                        int64_t after, struct error *error)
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

void entries_name_roles(struct entries *entries)
{
	struct role_names names = {};

	for (size_t i = 0; i < entries->count; i++)
		role_names_learn(&names, &entries->items[i]);
	for (size_t i = 0; i < entries->count; i++)
		(void)role_names_apply(&names, &entries->items[i]);
}

void entries_free(struct entries *entries)
{
	free(entries->items);
	*entries = (struct entries){0};
}

void merge_find_dates(const cJSON *document, struct dates *dates)
{
	const char *now = json_string(document, "now", "");
	struct journal_entry entry;
	const cJSON *line;

	cJSON_ArrayForEach(line, merge_lines(document))
	{
		const char *text = cJSON_GetStringValue(line);

		if (text != NULL && journal_decode(text, strlen(text), &entry))
			dates_add(dates, &entry);
	}
	if (journal_decode(now, strlen(now), &entry))
		dates_add(dates, &entry);
}

const cJSON *merge_lines(const cJSON *document)
{
	return json_get(document, "lines");
}

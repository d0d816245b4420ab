/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Roles by owner and phase, members by state and pause, and what concerns the whole cluster.
 */
#include "daemon/tools/web/history.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "daemon/cli/base/document.h"

void history_note(struct history *history, bool is_bad, const char *format, ...)
{
	struct history_entry *entry = &history->entries[history->count++ % HISTORY_MAX];
	va_list words;

	entry->unix_ms = history->unix_ms;
	entry->is_bad = is_bad;
	va_start(words, format);
	(void)vsnprintf(entry->text, sizeof entry->text, format, words);
	va_end(words);
}

static bool is_same(const cJSON *a, const cJSON *b, const char *member)
{
	return strcmp(json_string(a, member, ""), json_string(b, member, "")) == 0;
}

static void compare_role(struct history *history, const cJSON *before, const cJSON *after)
{
	const char *name = json_string(after, "name", "?"),
		   *phase = json_string(after, "phase", "down");
	const char *owner = json_string(after, "owner", NULL),
		   *left = json_string(before, "owner", NULL);
	const bool is_wanted = strcmp(json_string(after, "wanted", ""), "started") == 0;

	if (json_is(after, "owner_unknown")) {
		if (!json_is(before, "owner_unknown"))
			history_note(history, true, "%s: owner unknown: no quorum here", name);
	} else if (owner == NULL) {
		if (left != NULL)
			history_note(history, is_wanted, "%s %s; it was on %s", name,
			             is_wanted ? "has no owner" : "is stopped", left);
		else if (!is_same(before, after, "wanted"))
			history_note(history, false, "%s is %s by an operator", name,
			             is_wanted ? "started" : "stopped");
	} else if (!is_same(before, after, "owner")) {
		history_note(history, false, "%s is %s on %s%s%s", name, phase, owner,
		             left != NULL ? "; it was on " : "", left != NULL ? left : "");
	} else if (!is_same(before, after, "phase")) {
		history_note(history, strcmp(phase, "down") == 0, "%s is %s on %s", name, phase,
		             owner);
	}
}

static void compare_member(struct history *history, const cJSON *before, const cJSON *after)
{
	const char *name = json_string(after, "name", "?"),
		   *state = json_string(after, "state", "?");
	const bool is_bad = strcmp(state, "up") != 0 && strcmp(state, "self") != 0;

	if (!is_same(before, after, "state"))
		history_note(history, is_bad, "%s is %s", name,
		             strcmp(state, "one-way") == 0 ? "heard, but does not hear this member"
		                                           : state);
	if (json_is(before, "paused") != json_is(after, "paused"))
		history_note(history, false, "%s is %s", name,
		             json_is(after, "paused") ? "paused: it acquires no roles" : "resumed");
}

/* Objects of the two lists that have one name. */
static void compare_lists(struct history *history, const cJSON *before, const cJSON *after,
                          void (*compare)(struct history *history, const cJSON *before,
                                          const cJSON *after))
{
	const cJSON *item;

	cJSON_ArrayForEach(item, after)
	{
		const cJSON *same = json_named(before, json_string(item, "name", ""));

		if (same != NULL)
			compare(history, same, item);
	}
}

static void compare_cluster(struct history *history, const cJSON *before, const cJSON *after)
{
	const bool had = json_is(json_get(before, "quorum"), "seen");
	const bool has = json_is(json_get(after, "quorum"), "seen");
	const bool was_disarmed = cJSON_IsObject(json_get(before, "disarmed"));
	const bool is_disarmed = cJSON_IsObject(json_get(after, "disarmed"));

	if (had != has)
		history_note(history, !has, has ? "quorum is reached" : "quorum is lost");
	if (was_disarmed != is_disarmed)
		history_note(history, false,
		             is_disarmed ? "disarmed: no failover" : "armed: failover works again");
}

void history_compare(struct history *history, const cJSON *before, const cJSON *after)
{
	compare_cluster(history, before, after);
	compare_lists(history, json_get(before, "members"), json_get(after, "members"),
	              compare_member);
	compare_lists(history, json_get(before, "roles"), json_get(after, "roles"), compare_role);
}

cJSON *history_json(const struct history *history)
{
	cJSON *list = cJSON_CreateArray();

	for (uint64_t i = history->count; i > 0 && history->count - i < HISTORY_MAX; i--) {
		const struct history_entry *entry = &history->entries[(i - 1) % HISTORY_MAX];
		cJSON *json = cJSON_CreateObject();

		(void)cJSON_AddNumberToObject(json, "at", (double)entry->unix_ms);
		(void)cJSON_AddBoolToObject(json, "bad", entry->is_bad);
		(void)cJSON_AddStringToObject(json, "text", entry->text);
		(void)cJSON_AddItemToArray(list, json);
	}
	return list;
}

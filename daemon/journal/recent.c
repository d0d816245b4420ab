/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A ring of entries. Lists of events say which are left out and which can be planned work; an
 * event that is in no list is shown, and is never planned.
 */
#include "daemon/journal/recent.h"

#include <string.h>

/* Each list ends with NULL. */
static const char *const protocol_steps[] = {
    "vote-granted", "vote-refused",   "vote-freed",      "seeking",  "withdrawn", "candidates",
    "last-votes",   "promise-lapsed", "last-heartbeats", "may-vote", "cause",     NULL};
static const char *const commands[] = {
    "command",    "command-done", "wanted",      "paused",           "resumed",
    "restarting", "cleared",      "maintenance", "maintenance-over", NULL};
static const char *const steps_of_work[] = {
    "releasing",   "interrupted", "resource-down", "released", "acquired", "owner-seen", "waiting",
    "resource-up", "up",          "up-seen",       "restored", NULL};
/* The reasons for `releasing` and `interrupted` that are no failure. These two events can also
 * report a failure during planned work. */
static const char *const harmless_reasons[] = {"move",    "stop",    "failback", "constraint",
                                               "release", "restart", "leader",   NULL};

static bool is_among(const char *word, const char *const *list)
{
	while (*list != NULL && strcmp(word, *list) != 0)
		list++;
	return *list != NULL;
}

static bool is_planned(const struct journal_entry *entry, bool is_in_work)
{
	if (entry->is_announced)
		return true;
	if (strcmp(entry->event, "unfit") == 0)
		return strcmp(entry->reason, "paused") == 0;
	if (strcmp(entry->event, "interrupted") == 0 && strcmp(entry->reason, "edit") == 0)
		return true;
	if (strcmp(entry->event, "releasing") == 0 || strcmp(entry->event, "interrupted") == 0)
		is_in_work &= is_among(entry->reason, harmless_reasons);
	return is_among(entry->event, commands) ||
	       (is_in_work && is_among(entry->event, steps_of_work));
}

void recent_add(struct recent *recent, const struct journal_entry *entry, bool is_in_work)
{
	if (is_among(entry->event, protocol_steps))
		return;
	struct recent_entry *added = &recent->entries[recent->count++ % RECENT_MAX];
	*added = (struct recent_entry){*entry, is_planned(entry, is_in_work)};
	added->entry.user[0] = '\0';
	recent->revision++;
}

void recent_name_user(struct recent *recent, int64_t sequence, const char *user)
{
	for (unsigned i = 0; i < RECENT_MAX; i++) {
		struct journal_entry *entry = &recent->entries[i].entry;
		if (entry->sequence != sequence)
			continue;
		journal_set(entry->user, sizeof entry->user, user);
		recent->revision++;
	}
}

const struct recent_entry *recent_get(const struct recent *recent, unsigned back)
{
	if (back >= RECENT_MAX || back >= recent->count)
		return NULL;
	return &recent->entries[(recent->count - 1 - back) % RECENT_MAX];
}

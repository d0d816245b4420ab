/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An incident ends with a new owner, and reaches back to the beginning of the one before.
 */
#include "daemon/journal/incident.h"

#include <stdio.h>
#include <string.h>

bool entry_is(const struct journal_entry *entry, const char *event)
{
	return strcmp(entry->event, event) == 0;
}

static bool is_any(const struct journal_entry *entry, const char *const *events)
{
	while (*events != NULL && !entry_is(entry, *events))
		events++;
	return *events != NULL;
}

int64_t entry_ms_between(const struct journal_entry *from, const struct journal_entry *to)
{
	return from->incarnation == to->incarnation ? to->clock_ms - from->clock_ms
	                                            : to->time_ms - from->time_ms;
}

static bool is_about(const struct incident *incident, const struct journal_entry *entry,
                     const char *event, const char *peer)
{
	return entry_is(entry, event) &&
	       (entry->role[0] == '\0' || strcmp(entry->role, incident->role) == 0) &&
	       (peer == NULL || strcmp(entry->peer, peer) == 0);
}

bool entry_calls_node(const struct journal_entry *candidates, const char *node, const char *word)
{
	char said[2 * NAME_BYTES + JOURNAL_WORD_BYTES];
	(void)snprintf(said, sizeof said, " %s %s", node, word);
	return candidates != NULL && strstr(candidates->text, said) != NULL;
}

const struct journal_entry *incident_last(const struct incident *incident, size_t end,
                                          const char *event, const char *peer)
{
	for (size_t i = end; i > incident->first; i--)
		if (is_about(incident, &incident->entries[i - 1], event, peer))
			return &incident->entries[i - 1];
	return NULL;
}

const struct journal_entry *incident_next(const struct incident *incident, size_t from,
                                          const char *event, const char *peer)
{
	for (size_t i = from; i < incident->count; i++)
		if (is_about(incident, &incident->entries[i], event, peer))
			return &incident->entries[i];
	return NULL;
}

static bool is_owner_news(const struct incident *incident, const struct journal_entry *entry)
{
	static const char *const events[] = {"acquired", "owner-seen", NULL};
	return is_any(entry, events) && strcmp(entry->role, incident->role) == 0;
}

/* Each ownership begins with such an entry. After a restart the daemon may tell of one again. */
static bool is_beginning(const struct incident *incident, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index];
	if (!is_owner_news(incident, entry))
		return false;
	for (size_t i = index; i > 0; i--)
		if (is_owner_news(incident, &incident->entries[i - 1]))
			return incident->entries[i - 1].epoch != entry->epoch;
	return true;
}

/* A member without quorum sees no owner, although there may be one: if it hears of no other later,
 * there was. */
bool incident_is_loss(const struct incident *incident, const struct journal_entry *entry)
{
	static const char *const events[] = {"releasing", "lease-over", "stalled", "released",
	                                     NULL};
	const size_t index = (size_t)(entry - incident->entries);
	if (entry_is(entry, "unowned"))
		return strcmp(entry->reason, "no-quorum") != 0 ||
		       incident_next(incident, index, "quorum-back", NULL) == NULL;
	return is_any(entry, events);
}

const struct journal_entry *incident_first_unowned(const struct incident *incident)
{
	const struct journal_entry *unowned =
	    incident_next(incident, incident->first, "unowned", NULL);
	while (unowned != NULL && !incident_is_loss(incident, unowned))
		unowned = incident_next(incident, (size_t)(unowned - incident->entries) + 1,
		                        "unowned", NULL);
	return unowned;
}

static const char *owner_of(const struct journal_entry *beginning)
{
	return entry_is(beginning, "acquired") ? beginning->member : beginning->peer;
}

/* The last thing until then that says that something happened; `count`: nothing does. */
static size_t find_anchor(const struct incident *incident, int64_t at_ms)
{
	for (size_t i = incident->count; i > 0; i--) {
		const struct journal_entry *entry = &incident->entries[i - 1];
		if (entry->time_ms <= at_ms && strcmp(entry->role, incident->role) == 0 &&
		    (is_beginning(incident, i - 1) || incident_is_loss(incident, entry) ||
		     entry_is(entry, "resource-failed")))
			return i - 1;
	}
	return incident->count;
}

/* From the anchor on: the next owner, if there is one. What was only restarted ends when it is up.
 */
static void find_turn(struct incident *incident, size_t anchor)
{
	bool is_lost = !entry_is(&incident->entries[anchor], "resource-failed");
	incident->turn = anchor;
	for (size_t i = anchor; i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (strcmp(entry->role, incident->role) != 0)
			continue;
		is_lost = is_lost || incident_is_loss(incident, entry);
		if (is_beginning(incident, i)) {
			incident->kind = INCIDENT_MOVED;
			incident->turn = i;
			incident->to = owner_of(entry);
			return;
		}
		if (!is_lost && entry_is(entry, "resource-up")) {
			incident->kind = INCIDENT_RESTARTED;
			incident->turn = i;
			return;
		}
		if (incident_is_loss(incident, entry))
			incident->turn = i;
	}
	incident->kind = is_lost ? INCIDENT_DOWN : INCIDENT_RESTARTED;
}

/* The last entry of the start that this member began with `beginning`. */
static size_t end_of_start(const struct incident *incident, size_t beginning)
{
	size_t last = beginning;
	if (!entry_is(&incident->entries[beginning], "acquired"))
		return beginning;
	for (size_t i = beginning; i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (strcmp(entry->role, incident->role) != 0)
			continue;
		if (incident_is_loss(incident, entry) ||
		    (i > beginning && is_owner_news(incident, entry)))
			return last;
		last = i;
		if (entry_is(entry, "up"))
			return i;
	}
	return last;
}

/* Whoever releases a role has owned it, even if the journal lacks how that began: it does not reach
 * back so far, or the daemon was killed before the disk had the entry. */
static void find_owner_before(struct incident *incident)
{
	static const char *const ends[] = {"releasing", "lease-over", NULL};
	const struct journal_entry *end = NULL;
	incident->from = "";
	for (size_t i = incident->turn; i > 0; i--) {
		const struct journal_entry *entry = &incident->entries[i - 1];
		if (is_any(entry, ends) && strcmp(entry->role, incident->role) == 0) {
			end = entry;
			incident->from = entry->member;
		}
		if (!is_owner_news(incident, entry))
			continue;
		if (end == NULL || end->epoch <= entry->epoch)
			incident->from = owner_of(entry);
		incident->first = end_of_start(incident, i - 1) + 1;
		return;
	}
}

bool incident_find(const struct journal_entry *entries, size_t count, const char *role,
                   int64_t at_ms, struct incident *incident)
{
	*incident = (struct incident){
	    .entries = entries, .count = count, .role = role, .self = "", .to = ""};
	const size_t anchor = find_anchor(incident, at_ms);
	if (anchor == count)
		return false;
	incident->self = entries[anchor].member;
	find_turn(incident, anchor);
	find_owner_before(incident);
	if (incident->kind == INCIDENT_RESTARTED)
		incident->from = incident->to = incident->self;
	incident->last = end_of_start(incident, incident->turn);
	return true;
}

bool incident_failed_before(const struct incident *incident, const struct journal_entry *failed)
{
	const struct journal_entry *before = failed;
	do
		before = incident_last(incident, (size_t)(before - incident->entries),
		                       "resource-failed", NULL);
	while (before != NULL && strcmp(before->resource, failed->resource) != 0);
	return before != NULL;
}

bool incident_crash_loop(const struct incident *incident, const struct journal_entry *entry)
{
	while (entry > incident->entries && !entry_is(entry, "daemon-started"))
		entry--;
	return strcmp(entry->reason, "crash-loop") == 0;
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The entries of one member are in the order in which it wrote them. Between members the order is
 * only as good as their clocks.
 */
#include "daemon/journal/incident.h"

#include <string.h>

bool entry_is(const struct journal_entry *entry, const char *event)
{
	return strcmp(entry->event, event) == 0;
}

bool entry_is_any(const struct journal_entry *entry, const char *const *events)
{
	while (*events != NULL && !entry_is(entry, *events))
		events++;
	return *events != NULL;
}

const char *entry_owner(const struct journal_entry *entry)
{
	return entry_is(entry, "owner-seen") ? entry->peer : entry->member;
}

int64_t entry_last_heard_ms(const struct journal_entry *entry)
{
	return entry->time_ms - journal_number(entry, "silent_ms");
}

bool entry_is_failure(const struct journal_entry *entry)
{
	return entry_is(entry, "resource-failed") && journal_number(entry, "optional") == 0;
}

bool entry_is_fresh_start(const struct journal_entry *entry)
{
	if (entry_is(entry, "daemon-started"))
		return strcmp(entry->reason, "power-lost") == 0 ||
		       strcmp(entry->reason, "watchdog") == 0 || strcmp(entry->reason, "boot") == 0;
	return entry_is(entry, "joined") && journal_number(entry, "abstains_ms") > 0;
}

size_t incident_index(const struct incident *incident, const struct journal_entry *entry)
{
	return (size_t)(entry - incident->entries);
}

static bool matches(const struct incident *incident, size_t index, struct wanted_entry wanted)
{
	const struct journal_entry *entry = &incident->entries[index];
	return (wanted.event == NULL || entry_is(entry, wanted.event)) &&
	       (entry->role[0] == '\0' || strcmp(entry->role, incident->role) == 0) &&
	       (wanted.member == NULL || strcmp(entry->member, wanted.member) == 0) &&
	       (wanted.peer == NULL || strcmp(entry->peer, wanted.peer) == 0);
}

const struct journal_entry *incident_last(const struct incident *incident, size_t end,
                                          struct wanted_entry wanted)
{
	for (size_t i = end; i > incident->first; i--)
		if (matches(incident, i - 1, wanted))
			return &incident->entries[i - 1];
	return NULL;
}

const struct journal_entry *incident_next(const struct incident *incident, size_t from,
                                          struct wanted_entry wanted)
{
	for (size_t i = from; i < incident->count; i++)
		if (matches(incident, i, wanted))
			return &incident->entries[i];
	return NULL;
}

static bool is_same_failure(const struct journal_entry *a, const struct journal_entry *b)
{
	return a->incarnation == b->incarnation &&
	       journal_number(a, "failure") == journal_number(b, "failure");
}

/* Only the roles that wait for a start of a shared resource record its failure. */
static bool is_shared_attempt(const struct incident *incident, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index];
	const struct journal_entry *acquired =
	    incident_last(incident, index, (struct wanted_entry){"acquired", NULL, NULL});
	const struct journal_entry *released =
	    incident_last(incident, index, (struct wanted_entry){"released", entry->member, NULL});
	bool is_used = false;
	if (strcmp(entry->member, acquired != NULL ? acquired->member : incident->from) != 0 ||
	    (released != NULL && (acquired == NULL || released > acquired)))
		return false;
	for (size_t i = incident->first; i < incident->end; i++) {
		const struct journal_entry *other = &incident->entries[i];
		const bool is_own = strcmp(other->role, incident->role) == 0;
		if (strcmp(other->resource, entry->resource) != 0)
			continue;
		if ((is_own || i < index) && strcmp(other->member, entry->member) == 0 &&
		    is_same_failure(other, entry))
			return false;
		is_used |= is_own;
	}
	return is_used;
}

/* A grace period or a maintenance delays the entry of the failure that began the outage. */
static bool is_first_failure(const struct incident *incident, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index], *loss = incident->loss;
	if (loss == NULL || entry->epoch != loss->epoch ||
	    strcmp(entry->resource, loss->resource) != 0 ||
	    (strcmp(loss->reason, "failed") != 0 && strcmp(loss->reason, "stopped") != 0))
		return false;
	for (size_t i = incident->first; i < index; i++)
		if (matches(incident, i,
		            (struct wanted_entry){entry->event, entry->member, NULL}) &&
		    strcmp(incident->entries[i].resource, entry->resource) == 0)
			return false;
	return true;
}

const struct journal_entry *incident_start_of(const struct incident *incident,
                                              const struct journal_entry *failure)
{
	const struct wanted_entry up = {"resource-up", failure->member, NULL};
	const struct journal_entry *start = failure;
	do
		start = incident_last(incident, incident_index(incident, start), up);
	while (start != NULL && strcmp(start->resource, failure->resource) != 0);
	return start != NULL && incident_index(incident, start) > incident->sign ? start : NULL;
}

bool incident_is_attempt(const struct incident *incident, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index];
	if (index <= incident->sign || index >= incident->end || !entry_is_failure(entry))
		return false;
	/* It had been running since before the outage. */
	if (strcmp(entry->reason, "running") == 0 && entry->epoch == incident->epoch &&
	    incident_start_of(incident, entry) == NULL)
		return false;
	if (strcmp(entry->role, incident->role) == 0)
		return !is_first_failure(incident, index);
	return journal_number(entry, "failure") != 0 && is_shared_attempt(incident, index);
}

static const struct journal_entry *oldest_of(const struct incident *incident, const char *member)
{
	for (size_t i = 0; i < incident->count; i++)
		if (strcmp(incident->entries[i].member, member) == 0)
			return &incident->entries[i];
	return NULL;
}

bool incident_has_journal(const struct incident *incident, const char *member)
{
	return oldest_of(incident, member) != NULL;
}

bool incident_is_cut(const struct incident *incident, const char *member, size_t index)
{
	const struct journal_entry *oldest = oldest_of(incident, member);
	return oldest != NULL && oldest->sequence > 1 && incident_index(incident, oldest) > index;
}

const struct journal_entry *incident_restart(const struct incident *incident)
{
	const struct wanted_entry start = {"daemon-started", incident->from, NULL};
	const struct journal_entry *loss = incident->loss;
	if (loss != NULL) {
		/* An earlier one had time to renew the lease. */
		const struct journal_entry *last =
		    incident_last(incident, incident_index(incident, loss), start);
		const int64_t since_ms = loss->time_ms - journal_number(loss, "silent_ms") / 2;
		return last != NULL && last->time_ms >= since_ms ? last : NULL;
	}
	for (size_t i = incident->first; i < incident->count; i++)
		if (strcmp(incident->entries[i].member, incident->from) == 0 &&
		    entry_is_fresh_start(&incident->entries[i]))
			return incident_last(incident, i + 1, start);
	return incident_next(incident, incident->sign, start);
}

const struct journal_entry *incident_absent_voter(const struct incident *incident)
{
	const char *from = incident->from;
	const size_t loss = incident_index(incident, incident->loss);
	const int64_t heard_ms = entry_last_heard_ms(incident->loss);
	for (size_t i = incident->first; i < incident->end; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		const bool is_own = strcmp(entry->member, from) == 0;
		if (entry->time_ms <= heard_ms)
			continue;
		if (is_own ? i > loss && entry_is(entry, "quorum-back")
		           : entry_is(entry, "member-lost") && strcmp(entry->peer, from) == 0)
			break;
		if (!is_own && i > loss && entry_is(entry, "daemon-started"))
			return entry;
	}
	return NULL;
}

const struct journal_entry *incident_pause(const struct incident *incident)
{
	const struct journal_entry *loss = incident->loss;
	const size_t end = incident_index(incident, loss);
	const struct journal_entry *paused = incident_last(
	    incident, end, (struct wanted_entry){"process-paused", incident->from, NULL});
	const struct journal_entry *stood = incident_last(
	    incident, end, (struct wanted_entry){"clock-stood", incident->from, NULL});
	/* A pause before the last renewal did no harm, nor did a short one. */
	if (paused != NULL &&
	    loss->time_ms - paused->time_ms <= journal_number(loss, "silent_ms") / 2)
		return paused;
	return stood != NULL && loss->time_ms - stood->time_ms <= INCIDENT_NEAR_MS ? stood : NULL;
}

bool incident_votes_were_late(const struct incident *incident)
{
	const struct journal_entry *votes =
	    incident_next(incident, incident_index(incident, incident->loss),
	                  (struct wanted_entry){"last-votes", incident->from, NULL});
	return votes != NULL && votes->epoch == incident->epoch &&
	       strcmp(votes->reason, "late") == 0;
}

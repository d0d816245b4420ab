/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Selects the entries that `why` shows: all steps of the loss of the role and of its last start,
 * and a few of each attempt between them.
 */
#include "daemon/journal/steps.h"

#include <string.h>

enum {
	/* What led to an outage happened within so long before it. */
	LEAD_MS = 30 * 1000,
};

enum about {
	ABOUT_ROLE,   /* that role */
	ABOUT_DETAIL, /* the same, unless it is a step of an attempt that failed */
	ABOUT_UNSEEN, /* the same, unless the journal of the member that it names has it */
	ABOUT_PEER,   /* a node that had the role; once, whichever members say it */
	ABOUT_WRITER, /* the writer, if that had the role */
};

/* Everything else is in `timeline --all`. */
static const struct rule {
	const char *event;
	enum about about;
	bool may_lead; /* shown even if it precedes the outage */
} rules[] = {
    {"resource-failed", ABOUT_ROLE, true},
    {"probe-failed", ABOUT_ROLE, true},
    {"unable", ABOUT_ROLE, true},
    {"command", ABOUT_ROLE, false},
    {"wanted", ABOUT_ROLE, true},
    {"restarting", ABOUT_ROLE, true},
    {"cleared", ABOUT_ROLE, false},
    {"paused", ABOUT_WRITER, true},
    {"resumed", ABOUT_WRITER, false},
    {"daemon-started", ABOUT_WRITER, false},
    {"process-paused", ABOUT_WRITER, false},
    {"clock-stood", ABOUT_WRITER, false},
    {"voters-too-slow", ABOUT_WRITER, true},
    {"quorum-lost", ABOUT_WRITER, false},
    {"quorum-back", ABOUT_WRITER, false},
    {"member-lost", ABOUT_PEER, false},
    {"last-heartbeats", ABOUT_PEER, false},
    {"member-one-way", ABOUT_PEER, false},
    {"member-leaving", ABOUT_PEER, true},
    {"fencing", ABOUT_ROLE, false},
    {"fenced", ABOUT_PEER, false},
    {"fence-failed", ABOUT_PEER, false},
    {"found-off", ABOUT_PEER, false},
    {"lease-over", ABOUT_ROLE, false},
    {"last-votes", ABOUT_ROLE, false},
    {"stalled", ABOUT_ROLE, false},
    {"failed", ABOUT_ROLE, true},
    {"failover-limit", ABOUT_ROLE, false},
    {"deferred", ABOUT_ROLE, false},
    {"releasing", ABOUT_DETAIL, true},
    {"interrupted", ABOUT_DETAIL, false},
    {"resource-down", ABOUT_DETAIL, false},
    {"released", ABOUT_DETAIL, false},
    {"stop-failed", ABOUT_ROLE, false},
    {"may-run", ABOUT_ROLE, false},
    {"seeking", ABOUT_DETAIL, false},
    {"candidates", ABOUT_DETAIL, true},
    {"withdrawn", ABOUT_DETAIL, false},
    {"acquired", ABOUT_ROLE, false},
    {"owner-leaving", ABOUT_UNSEEN, false},
    {"owner-seen", ABOUT_UNSEEN, false},
    {"waiting", ABOUT_DETAIL, false},
    {"waited", ABOUT_ROLE, false},
    {"resource-up", ABOUT_DETAIL, false},
    {"up", ABOUT_DETAIL, false},
    {"restored", ABOUT_DETAIL, false},
    {"unowned", ABOUT_ROLE, false},
};

/* Whether the node owned the role before the outage or during it. */
static bool had_role(const struct incident *incident, const char *node)
{
	const struct journal_entry *acquired =
	    incident_next(incident, incident->sign, (struct wanted_entry){"acquired", node, NULL});
	const struct journal_entry *seen = incident_next(
	    incident, incident->sign, (struct wanted_entry){"owner-seen", NULL, node});
	if (acquired == NULL && seen != NULL && incident->next != NULL &&
	    seen->epoch > incident->epoch && seen->epoch <= incident->next->epoch &&
	    incident_index(incident, seen) < incident->end && strcmp(seen->reason, "not-up") == 0)
		return true;
	return strcmp(node, incident->from) == 0 ||
	       (acquired != NULL && incident_index(incident, acquired) < incident->end);
}

/* Whether it adds nothing to the last line of its kind: members report the same thing, and a node
 * repeats why it cannot acquire the role after each attempt. */
static bool is_repeated(const struct steps *steps, const struct journal_entry *entry)
{
	const bool is_unowned = entry_is(entry, "unowned");
	for (unsigned i = steps->count; i > 0; i--) {
		const struct journal_entry *last = steps->entries[i - 1];
		if (!entry_is(last, entry->event) || strcmp(last->peer, entry->peer) != 0)
			continue;
		if (!is_unowned)
			return strcmp(last->member, entry->member) != 0 &&
			       last->epoch == entry->epoch;
		if (strcmp(last->member, entry->member) == 0)
			return strcmp(last->reason, entry->reason) == 0;
	}
	return false;
}

static bool is_detail_shown(const struct incident *incident, const struct journal_entry *entry)
{
	/* `resource-failed` has the same text, except during a maintenance. */
	if (entry_is(entry, "interrupted") && strcmp(entry->reason, "failed") == 0)
		return entry == incident->loss &&
		       incident_last(
			   incident, incident_index(incident, entry),
			   (struct wanted_entry){"resource-failed", entry->member, NULL}) == NULL;
	if (entry_is(entry, "releasing") && strcmp(entry->reason, "failed") != 0)
		return true;
	return entry->epoch == incident->epoch ||
	       (incident->next != NULL && entry->epoch >= incident->next->epoch);
}

/* A host that stood still or was reset writes how it lost the role after the outage. */
static bool is_epilogue(const struct incident *incident, const struct journal_entry *entry)
{
	if (strcmp(entry->member, incident->from) != 0 || incident->next == NULL)
		return false;
	if (entry->role[0] != '\0')
		return entry->epoch == incident->epoch;
	if (entry_is(entry, "daemon-started"))
		return entry == incident_restart(incident);
	return incident->loss != NULL && entry < incident->loss;
}

static bool is_shown(const struct incident *incident, const struct steps *steps, size_t index)
{
	const struct journal_entry *entry = &incident->entries[index];
	const int64_t lead_ms = incident->began.earliest_ms - entry->time_ms;
	const bool is_role = strcmp(entry->role, incident->role) == 0;
	const struct rule *row = rules, *end = rules + sizeof rules / sizeof rules[0];
	if (!is_role && entry->role[0] != '\0')
		return incident_is_attempt(incident, index);
	while (row < end && !entry_is(entry, row->event))
		row++;
	if (row == end || (index >= incident->end && !is_epilogue(incident, entry)) ||
	    (index < incident->sign && lead_ms > (row->may_lead ? LEAD_MS : 0)))
		return false;
	switch (row->about) {
	case ABOUT_ROLE:
		return is_role ? !(entry_is(entry, "unowned") && is_repeated(steps, entry))
		               : entry_is(entry, "command");
	case ABOUT_DETAIL:
		return is_detail_shown(incident, entry);
	case ABOUT_UNSEEN:
		return (!incident_has_journal(incident, entry->peer) ||
		        incident_is_cut(incident, entry->peer, index)) &&
		       !is_repeated(steps, entry);
	case ABOUT_PEER:
		return had_role(incident, entry->peer) && !is_repeated(steps, entry) &&
		       (strcmp(entry->member, incident->from) != 0 || incident->silence == NULL);
	case ABOUT_WRITER:
		return had_role(incident, entry->member);
	}
	return false;
}

/* Where there are too many, the first and the last ones stay. */
static void add(struct steps *steps, const struct journal_entry *entry)
{
	if (steps->count == STEPS_MAX) {
		for (unsigned i = STEPS_MAX / 2; i + 1 < STEPS_MAX; i++)
			steps->entries[i] = steps->entries[i + 1];
		steps->count--;
		steps->left_out++;
	}
	steps->entries[steps->count++] = entry;
}

void steps_find(const struct incident *incident, const struct journal_entry *command,
                struct steps *steps)
{
	if (command != NULL && incident_index(incident, command) < incident->first)
		add(steps, command);
	for (size_t i = incident->first; i < incident->count; i++)
		if (&incident->entries[i] == command || is_shown(incident, steps, i))
			add(steps, &incident->entries[i]);
}

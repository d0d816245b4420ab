/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The cause comes from cause.c; here it gets its first sentence, the lines that led to it, and the
 * time that it took.
 */
#include "daemon/journal/why.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/journal/cause.h"

enum {
	/* What belongs to a takeover happened within so long before it. */
	LEAD_MS = 60 * 1000,
	/* Failures that use up the restarts of a resource may be so far apart: 15m by default. */
	FAILURES_MS = 15 * 60 * 1000,
};

enum about {
	ABOUT_ROLE,  /* that role */
	ABOUT_OWNER, /* the owner before */
	ABOUT_BACK,  /* the same, if it was missed since it had the role */
	ABOUT_SELF,  /* this member, where it was the owner */
	ABOUT_BOTH,  /* this member, or the role if one is named */
	ABOUT_NEXT,  /* the owner after, if that is another member */
};

/* What is told. Everything else is in `history`. */
static const struct told {
	const char *event;
	enum about about;
	int64_t lead_ms; /* so long before the turn at most */
} told[] = {
    {"resource-failed", ABOUT_ROLE, FAILURES_MS},
    {"probe-failed", ABOUT_ROLE, LEAD_MS},
    {"unable", ABOUT_ROLE, LEAD_MS},
    {"command", ABOUT_BOTH, LEAD_MS},
    {"wanted", ABOUT_ROLE, LEAD_MS},
    {"paused", ABOUT_SELF, LEAD_MS},
    {"daemon-started", ABOUT_SELF, LEAD_MS},
    {"process-paused", ABOUT_SELF, LEAD_MS},
    {"clock-stood", ABOUT_SELF, LEAD_MS},
    {"voters-too-slow", ABOUT_SELF, LEAD_MS},
    {"quorum-lost", ABOUT_SELF, LEAD_MS},
    {"member-lost", ABOUT_OWNER, LEAD_MS},
    {"last-heartbeats", ABOUT_OWNER, LEAD_MS},
    {"member-back", ABOUT_BACK, LEAD_MS},
    {"member-one-way", ABOUT_OWNER, LEAD_MS},
    {"member-leaving", ABOUT_OWNER, LEAD_MS},
    {"fencing", ABOUT_ROLE, FAILURES_MS},
    {"fenced", ABOUT_OWNER, FAILURES_MS},
    {"fence-failed", ABOUT_OWNER, FAILURES_MS},
    {"found-off", ABOUT_OWNER, LEAD_MS},
    {"lease-over", ABOUT_ROLE, LEAD_MS},
    {"last-votes", ABOUT_ROLE, LEAD_MS},
    {"stalled", ABOUT_ROLE, LEAD_MS},
    {"failed", ABOUT_ROLE, LEAD_MS},
    {"releasing", ABOUT_ROLE, LEAD_MS},
    {"resource-down", ABOUT_ROLE, LEAD_MS},
    {"released", ABOUT_ROLE, LEAD_MS},
    {"may-run", ABOUT_ROLE, LEAD_MS},
    {"seeking", ABOUT_ROLE, LEAD_MS},
    {"candidates", ABOUT_ROLE, LEAD_MS},
    {"withdrawn", ABOUT_ROLE, LEAD_MS},
    {"vote-granted", ABOUT_NEXT, LEAD_MS},
    {"vote-refused", ABOUT_ROLE, LEAD_MS},
    {"acquired", ABOUT_ROLE, LEAD_MS},
    {"owner-seen", ABOUT_ROLE, LEAD_MS},
    {"waiting", ABOUT_ROLE, LEAD_MS},
    {"waited", ABOUT_ROLE, LEAD_MS},
    {"resource-up", ABOUT_ROLE, LEAD_MS},
    {"up", ABOUT_ROLE, LEAD_MS},
    {"unowned", ABOUT_ROLE, FAILURES_MS},
};

static bool was_missed(const struct incident *incident, const struct journal_entry *back)
{
	const size_t end = (size_t)(back - incident->entries);
	return incident_last(incident, end, "member-lost", back->peer) != NULL ||
	       incident_last(incident, end, "member-one-way", back->peer) != NULL ||
	       incident_last(incident, end, "member-leaving", back->peer) != NULL;
}

static bool is_told(const struct incident *incident, const struct journal_entry *entry)
{
	const bool was_here = strcmp(incident->from, incident->self) == 0;
	const bool is_role = strcmp(entry->role, incident->role) == 0;
	const struct told *row = told, *end = told + sizeof told / sizeof told[0];
	while (row < end && !entry_is(entry, row->event))
		row++;
	if (row == end ||
	    entry_ms_between(entry, &incident->entries[incident->turn]) > row->lead_ms)
		return false;
	switch (row->about) {
	case ABOUT_ROLE:
		return is_role;
	case ABOUT_OWNER:
		return strcmp(entry->peer, incident->from) == 0;
	case ABOUT_BACK:
		return strcmp(entry->peer, incident->from) == 0 && was_missed(incident, entry);
	case ABOUT_NEXT:
		return is_role && strcmp(entry->peer, incident->to) == 0 &&
		       strcmp(incident->to, incident->self) != 0;
	case ABOUT_SELF:
		return was_here;
	case ABOUT_BOTH:
		return is_role || entry->role[0] == '\0';
	}
	return false;
}

/* Without the older ones where there are too many. */
static void add_lines(const struct incident *incident, struct why *why)
{
	size_t first = incident->last + 1;
	for (; first > incident->first && why->count < WHY_LINES_MAX; first--)
		why->count += is_told(incident, &incident->entries[first - 1]);
	why->count = 0;
	for (size_t i = first; i <= incident->last; i++) {
		const struct journal_entry *entry = &incident->entries[i];
		if (!is_told(incident, entry))
			continue;
		const struct journal_entry *zero = why->count == 0 ? entry : why->lines[0].entry;
		why->lines[why->count++] = (struct why_line){entry_ms_between(zero, entry), entry};
	}
	why->time_ms = why->count > 0 ? why->lines[0].entry->time_ms
	                              : incident->entries[incident->turn].time_ms;
}

/* Another node may own the role by now, and this member would not hear of it. */
static bool is_cut_off(const struct incident *incident)
{
	const struct journal_entry *lost =
	    incident_last(incident, incident->count, "quorum-lost", NULL);
	return lost != NULL && incident_next(incident, (size_t)(lost - incident->entries),
	                                     "quorum-back", NULL) == NULL;
}

static void write_cause(const struct incident *incident, const struct cause *cause, struct why *why)
{
	const char *role = incident->role, *from = incident->from, *to = incident->to;
	const char *text = cause->text;
	char *out = why->cause;
	const size_t size = sizeof why->cause;
	(void)snprintf(why->from, sizeof why->from, "%s", from);
	if (incident->kind == INCIDENT_RESTARTED)
		(void)snprintf(out, size, "%s stayed on %s, and was interrupted: %s", role, from,
		               text);
	else if (incident->kind == INCIDENT_DOWN && is_cut_off(incident))
		(void)snprintf(out, size, "%s has no owner that %s knows of: %s", role,
		               incident->self, text);
	else if (incident->kind == INCIDENT_DOWN)
		(void)snprintf(out, size, "%s is down: %s", role, text);
	else if (from[0] == '\0')
		(void)snprintf(out, size, "%s started on %s: %s", role, to, text);
	else if (strcmp(from, to) == 0)
		(void)snprintf(out, size, "%s was interrupted on %s: %s", role, to, text);
	else
		(void)snprintf(out, size, "%s went from %s to %s: %s", role, from, to, text);
}

/* A member that was cut off or did not run hears of the next owner late: when that one had its
 * votes, it cannot tell. */
static bool heard_late(const struct incident *incident, const struct journal_entry *loss)
{
	const size_t index = (size_t)(loss - incident->entries);
	const struct journal_entry *lost =
	    incident_last(incident, incident->turn, "quorum-lost", NULL);
	const struct journal_entry *back = incident_last(incident, index, "quorum-back", NULL);
	const struct journal_entry *started =
	    incident_last(incident, incident->turn, "daemon-started", NULL);
	if (strcmp(incident->to, incident->self) == 0)
		return false;
	return entry_is(loss, "lease-over") || (lost != NULL && (back == NULL || back < lost)) ||
	       (started != NULL && started > loss);
}

static void write_wait(struct why *why, int64_t ms, bool is_up)
{
	(void)snprintf(why->outage, sizeof why->outage,
	               "Clients waited up to %" PRId64
	               " ms from the last successful probe until %s.",
	               ms, is_up ? "the role was up" : "the next owner had its votes");
}

/* From what this member saw first to what it saw last. */
static void write_outage(const struct incident *incident, const struct cause *cause,
                         struct why *why)
{
	const struct journal_entry *end = &incident->entries[incident->last];
	const bool is_up = entry_is(end, "up") || entry_is(end, "resource-up");
	const struct journal_entry *loss =
	    cause->loss != NULL ? cause->loss
				: incident_last(incident, incident->turn, "seeking", NULL);
	if (loss == NULL || incident->kind == INCIDENT_DOWN || incident->from[0] == '\0' ||
	    heard_late(incident, loss))
		return;
	const int64_t silent_ms = journal_number(loss, "silent_ms");
	const int64_t ms = entry_ms_between(loss, end) + silent_ms;
	why->up_ms = is_up ? end->time_ms : 0;
	if (silent_ms > 0 && entry_is(loss, "resource-failed")) {
		why->probed_ms = loss->time_ms - silent_ms;
		/* A restart that is still under way has no end yet. */
		if (end != loss)
			write_wait(why, ms, is_up);
		return;
	}
	(void)snprintf(why->outage, sizeof why->outage,
	               "%s was down for %s%" PRId64 " ms, as seen from %s: from %s until %s.",
	               incident->role, is_up && cause->loss != NULL ? "" : "at least ", ms,
	               incident->self,
	               silent_ms > 0                          ? "the last heartbeat"
	               : cause->loss == NULL                  ? "the first request for votes"
	               : incident->kind == INCIDENT_RESTARTED ? "the failure"
	                                                      : "the beginning of its stop",
	               is_up ? "it was up" : "the next owner had its votes");
}

bool why_tell(const struct journal_entry *entries, size_t count, const char *role, int64_t at_ms,
              struct why *why)
{
	struct incident incident;
	struct cause cause;
	memset(why, 0, sizeof *why);
	if (!incident_find(entries, count, role, at_ms, &incident))
		return false;
	cause_find(&incident, &cause);
	write_cause(&incident, &cause, why);
	add_lines(&incident, why);
	write_outage(&incident, &cause, why);
	why->kind = incident.kind;
	if (incident.to[0] != '\0')
		why->epoch = entries[incident.turn].epoch;
	const char *knows = cause.knows_more;
	if (!cause.is_certain && strcmp(knows, incident.self) != 0)
		(void)snprintf(why->asks, sizeof why->asks, "%s", knows);
	/* Who starts a role knows when it was up. */
	if (knows[0] == '\0' && incident.to[0] != '\0')
		knows = incident.to;
	if (knows[0] != '\0' && strcmp(knows, incident.self) != 0)
		(void)snprintf(why->more, sizeof why->more,
		               "%s knows more: `failoverd why %s` there.", knows, role);
	return true;
}

/* When the member heard of the owner with that epoch; INT64_MAX: it never did. */
static int64_t time_of_owner(const struct journal_entry *entries, size_t count, const char *role,
                             int64_t epoch)
{
	for (size_t i = 0; i < count; i++)
		if ((entry_is(&entries[i], "acquired") || entry_is(&entries[i], "owner-seen")) &&
		    strcmp(entries[i].role, role) == 0 && entries[i].epoch == epoch)
			return entries[i].time_ms;
	return INT64_MAX;
}

bool why_tell_same(const struct journal_entry *entries, size_t count, const char *role,
                   int64_t at_ms, const struct why *known, struct why *why)
{
	if (known->epoch != 0)
		at_ms = time_of_owner(entries, count, role, known->epoch);
	return why_tell(entries, count, role, at_ms, why) && why->kind == known->kind &&
	       why->epoch == known->epoch && strcmp(why->from, known->from) == 0;
}

void why_learn(struct why *why, const struct why *other)
{
	memcpy(why->cause, other->cause, sizeof why->cause);
	if (other->probed_ms != 0 && why->up_ms > other->probed_ms)
		write_wait(why, why->up_ms - other->probed_ms, true);
}

void why_add_unheard_owner(struct why *why, const char *role, const char *owner)
{
	const char *colon = strchr(why->cause, ':');
	char text[WHY_SENTENCE_BYTES];
	(void)snprintf(text, sizeof text,
	               "%s is on %s now, as the witness shows; before that%.450s", role, owner,
	               colon != NULL ? colon : " it was down");
	memcpy(why->cause, text, sizeof text);
	(void)snprintf(why->more, sizeof why->more, "%s knows more: `failoverd why %s` there.",
	               owner, role);
}

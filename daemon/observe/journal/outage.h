/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One outage of a role in the merged journals of the members, and how to search them. Pure.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/observe/journal/entry.h"

/* What led to the end of a lease happened at most so long before it. */
enum { INCIDENT_NEAR_MS = 10000 };

/* When something happened that no member saw happen; since 1970. */
struct window {
	int64_t earliest_ms, latest_ms;
};

/* What marks the beginning of an outage. */
enum onset {
	ONSET_UNKNOWN, /* it began no later than the window says */
	ONSET_STOP,    /* the owner stopped a resource, or saw one fail */
	ONSET_CHECK,   /* a probe or a status command found a failure */
	ONSET_SILENCE, /* the others no longer heard the owner */
	ONSET_LEASE,   /* the lease expired, although the host was reachable */
};

/* All pointers are borrowed. */
struct incident {
	const struct journal_entry *entries; /* of all members, oldest first */
	size_t count;
	const char *role;
	const char *from; /* the owner before; "": none is known */
	int64_t epoch;    /* of that one */
	size_t first;     /* the first entry after the role was last up */
	size_t sign;      /* the first that shows that it is down */
	size_t end;       /* behind the last entry of the outage */
	/* How `from` lost the role, in its own journal; NULL: not there. After a pause of that host
	 * this lies behind `end`. */
	const struct journal_entry *loss;
	/* The last sign of life of `from`, if its silence began the outage; else NULL. */
	const struct journal_entry *silence;
	/* The last owner: `acquired`, or `owner-seen` where its journal is missing. NULL: there was
	 * no new one. */
	const struct journal_entry *next;
	bool is_over; /* false: the role is still down */
	bool is_up; /* false: the journal of the last owner is missing, so it only had its votes */
	enum onset onset;
	struct window began, ended;
};

/* NULL matches anything. An entry without a role is about every role. */
struct wanted_entry {
	const char *event, *member, *peer;
};

bool entry_is(const struct journal_entry *entry, const char *event);
/* `events` ends with NULL. */
bool entry_is_any(const struct journal_entry *entry, const char *const *events);
/* The node of which `acquired`, `owner-seen` or an owner's own entry speaks. */
const char *entry_owner(const struct journal_entry *entry);
/* When its writer last heard the member, or had a vote or a successful check. */
int64_t entry_last_heard_ms(const struct journal_entry *entry);
/* Whether it is the failure of something that the role cannot do without. */
bool entry_is_failure(const struct journal_entry *entry);
/* Whether it shows that its writer has started without the roles of its previous daemon. */
bool entry_is_fresh_start(const struct journal_entry *entry);

size_t incident_index(const struct incident *incident, const struct journal_entry *entry);
/* The last such entry from `first` on and before `end`; NULL: there is none. */
const struct journal_entry *incident_last(const struct incident *incident, size_t end,
                                          struct wanted_entry wanted);
/* The first one from `from` on, up to the end of the journals. */
const struct journal_entry *incident_next(const struct incident *incident, size_t from,
                                          struct wanted_entry wanted);
/* Where the resource that `failure` names last came up on its writer, since the outage began; NULL:
 * it has not. */
const struct journal_entry *incident_start_of(const struct incident *incident,
                                              const struct journal_entry *failure);
/* Whether that entry is a failed start, of this role or of a resource that it shares. */
bool incident_is_attempt(const struct incident *incident, size_t index);
bool incident_has_journal(const struct incident *incident, const char *member);
/* Whether older entries of the member are missing, up to and including that index. */
bool incident_is_cut(const struct incident *incident, const char *member, size_t index);
/* How the daemon of `from` started, if that start follows the fault; else NULL. */
const struct journal_entry *incident_restart(const struct incident *incident);
/* The start of another member's daemon that gave `from` its quorum back, if none had missed `from`
 * itself; else NULL. */
const struct journal_entry *incident_absent_voter(const struct incident *incident);
/* The entry which shows that `from` stood still until its lease had expired; else NULL. */
const struct journal_entry *incident_pause(const struct incident *incident);
/* Whether the lease of `from` expired although a majority still voted. */
bool incident_votes_were_late(const struct incident *incident);

/* --- outage:
 * Finds an outage of a role in the merged journals of the members: from when it was last up until
 * it was up again, however many owners tried in between. Pure.
 */

/* The last one that began until `at_ms` (since 1970); the first start of a role counts as one.
 * False: there is none. */
bool outage_find(const struct journal_entry *entries, size_t count, const char *role, int64_t at_ms,
                 struct incident *incident);

/* --- cause:
 * The cause of an outage in words, as far as the journals at hand tell it. Pure.
 */

enum { CAUSE_BYTES = 512 };

/* All pointers are borrowed. */
struct cause {
	char text[CAUSE_BYTES];
	const struct journal_entry *command; /* that led to it; NULL: none is known */
	const char *asked_on;                /* where one was typed; "": nowhere */
};

void cause_find(const struct incident *incident, struct cause *cause);

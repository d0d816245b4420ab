/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds an outage of a role in the merged journals of the members, and its cause. An outage lasts
 * from when the role was last up until it is up again, however many owners try in between. Pure.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/observe/journal/entry.h"

/* The cause of a lease's expiry lies at most this long before it. */
enum { INCIDENT_NEAR_MS = 10000 };

/* Bounds on the time of something that no member observed; since 1970. */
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
	const char *from; /* the previous owner; "": none is known */
	int64_t epoch;    /* of that owner */
	size_t first;     /* the first entry after the role was last up */
	size_t sign;      /* the first that shows that it is down */
	size_t end;       /* after the last entry of the outage */
	/* How `from` lost the role, in its own journal; NULL: not recorded. If that host was
	 * frozen, this lies after `end`. */
	const struct journal_entry *loss;
	/* The last sign of life of `from`, if its silence began the outage; else NULL. */
	const struct journal_entry *silence;
	/* The last owner: `acquired`, or `owner-seen` where its journal is missing. NULL: there was
	 * no new one. */
	const struct journal_entry *next;
	bool is_over; /* false: the role is still down */
	bool is_up;   /* false: the last owner's journal is missing; only its votes are known */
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
/* The owner that `acquired`, `owner-seen` or an owner's own entry refers to. */
const char *entry_owner(const struct journal_entry *entry);
/* Whether it is the failure of a critical resource or a hook. */
bool entry_is_failure(const struct journal_entry *entry);

size_t incident_index(const struct incident *incident, const struct journal_entry *entry);
/* The last such entry from `first` on and before `end`; NULL: there is none. */
const struct journal_entry *incident_last(const struct incident *incident, size_t end,
                                          struct wanted_entry wanted);
/* The first one from `from` on, up to the end of the journals. */
const struct journal_entry *incident_next(const struct incident *incident, size_t from,
                                          struct wanted_entry wanted);
/* Whether that entry is a failed start, of this role or of a resource that it shares. */
bool incident_is_attempt(const struct incident *incident, size_t index);
bool incident_has_journal(const struct incident *incident, const char *member);
/* Whether older entries of the member are missing, up to and including that index. */
bool incident_is_cut(const struct incident *incident, const char *member, size_t index);
/* The start of the daemon of `from`, if that follows the fault; else NULL. */
const struct journal_entry *incident_restart(const struct incident *incident);
/* The start of another member's daemon that gave `from` its quorum back, if none had missed `from`
 * itself; else NULL. */
const struct journal_entry *incident_absent_voter(const struct incident *incident);
/* The entry that shows that `from` was frozen until its lease had expired; else NULL. */
const struct journal_entry *incident_pause(const struct incident *incident);
/* Whether the lease of `from` expired although a majority still voted. */
bool incident_votes_were_late(const struct incident *incident);

/* Finds the last outage that began no later than `at_ms` (since 1970); the first start of a role
 * counts as one. False: there is none. */
bool outage_find(const struct journal_entry *entries, size_t count, const char *role, int64_t at_ms,
                 struct incident *incident);

/* Passes each outage of the role to `take`, oldest first. Measuring one takes long, so its `loss`,
 * `silence`, `onset` and windows are not set until outage_measure. */
void outage_each(const struct journal_entry *entries, size_t count, const char *role,
                 void (*take)(void *context, const struct incident *incident), void *context);
void outage_measure(struct incident *incident);

/* --- cause.c: the cause in words, as far as the available journals show it */

enum { CAUSE_BYTES = 512 };

/* All pointers are borrowed. */
struct cause {
	char text[CAUSE_BYTES];
	const struct journal_entry *command; /* that led to it; NULL: none is known */
	const char *asked_on;                /* where one was run; "": nowhere */
	/* An operator or a failback began the outage, and nothing has failed during it. */
	bool is_planned;
	const char *successor; /* where planned work is to bring the role up; "": nowhere */
};

void cause_find(const struct incident *incident, struct cause *cause);

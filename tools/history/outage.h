/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds an outage of a role in the merged journals of the members, and its records. An outage lasts
 * from when the role was last up until it is up again, however many owners try in between. The
 * functions do no I/O.
 */
#pragma once

#include <stddef.h>

#include "daemon/journal/cause_entry.h"
#include "daemon/journal/entry.h"

/* Bounds, in ms since 1970, on the time of an event that no member observed. */
struct window {
	int64_t earliest_ms, latest_ms;
};

/* What marks the beginning of an outage. */
enum onset {
	ONSET_UNKNOWN, /* unknown; the outage began no later than the window says */
	ONSET_STOP,    /* the owner stopped a resource, or saw one fail */
	ONSET_CHECK,   /* a probe or a status command found a failure */
	ONSET_SILENCE, /* the others no longer heard the owner */
	ONSET_LEASE,   /* the lease expired, although the host was reachable */
};

/* One outage of a role, located in the merged journals. All pointers are borrowed. */
struct incident {
	const struct journal_entry *entries; /* the entries of all members, oldest first */
	size_t count;
	const char *role;
	const char *from; /* the previous owner; "" if none is known */
	int64_t epoch;    /* the previous owner's epoch */
	size_t first;     /* the index of the first entry after the role was last up */
	size_t sign;      /* the index of the first entry that shows the role down */
	size_t end;       /* the index after the last entry of the outage */
	/* The entry in which the previous owner recorded how it lost the role, or NULL. If that
	 * host was frozen, the entry lies after `end`. */
	const struct journal_entry *loss;
	/* The previous owner's last sign of life, if its silence began the outage; otherwise
	 * NULL. */
	const struct journal_entry *silence;
	/* The entry that shows the last new owner: `acquired`, or `owner-seen` if that owner's
	 * journal is missing. NULL if there was no new owner. */
	const struct journal_entry *next;
	bool is_over; /* false while the role is still down */
	/* false if the last owner's journal is missing, so that only its votes are known */
	bool is_up;
	bool was_unattended; /* the previous owner's daemon was dead when the outage began */
	enum onset onset;
	struct window began, ended;
	/* The records of the interruption with which the outage began, and of why the previous
	 * owner lost the role. An outage may have either, both or neither. */
	struct recorded interruption, ending;
};

/* A search pattern for journal entries; a NULL field matches anything. An entry without a role
 * matches every role. */
struct wanted_entry {
	const char *event, *member, *peer;
};

bool entry_is(const struct journal_entry *entry, const char *event);
/* Returns whether the entry's event is in the NULL-terminated list `events`. */
bool entry_is_any(const struct journal_entry *entry, const char *const *events);
/* The owner that `acquired`, `owner-seen` or an owner's own entry refers to. */
const char *entry_owner(const struct journal_entry *entry);
/* Returns whether the entry records the failure of a critical resource or a hook. */
bool entry_is_failure(const struct journal_entry *entry);

size_t incident_index(const struct incident *incident, const struct journal_entry *entry);
/* Returns the last matching entry from incident->first up to but excluding index `end`, or NULL. */
const struct journal_entry *incident_last(const struct incident *incident, size_t end,
                                          struct wanted_entry wanted);
/* Returns the first matching entry from index `from` to the end of the journals, or NULL. */
const struct journal_entry *incident_next(const struct incident *incident, size_t from,
                                          struct wanted_entry wanted);
/* Returns whether the entry at `index` is a failed start of the role or of a resource that it
 * shares. */
bool incident_is_attempt(const struct incident *incident, size_t index);
/* Returns whether the entry at `index` is a failure of a resource that has not been started since
 * the outage began. */
bool incident_is_old_failure(const struct incident *incident, size_t index);
bool incident_has_journal(const struct incident *incident, const char *member);
/* Returns whether the member's journal lacks its older entries, so that it does not reach back to
 * the entry at `index`. */
bool incident_is_cut(const struct incident *incident, const char *member, size_t index);
/* Returns the entry of the previous owner's daemon start, if that start follows the fault;
 * otherwise NULL. */
const struct journal_entry *incident_restart(const struct incident *incident);
/* Returns the entry that shows that the previous owner was frozen until its lease had expired, or
 * NULL. */
const struct journal_entry *incident_pause(const struct incident *incident);

/* Finds the last outage that began no later than `at_ms` (since 1970); the first start of a role
 * counts as an outage. Returns false if there is none. */
bool outage_find(const struct journal_entry *entries, size_t count, const char *role, int64_t at_ms,
                 struct incident *incident);

/* Passes each outage of the role to `take`, oldest first. Measuring an outage is slow, so `loss`,
 * `silence`, `onset`, the windows and the records are not set until outage_measure is called. */
void outage_each(const struct journal_entry *entries, size_t count, const char *role,
                 void (*take)(void *context, const struct incident *incident), void *context);
void outage_measure(struct incident *incident);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds in a journal what last happened to a role: from whom it went to whom, and which entries
 * have to do with it. Pure.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/journal/entry.h"

enum incident_kind {
	INCIDENT_MOVED,     /* another owner, or the same one again */
	INCIDENT_DOWN,      /* it has no owner since */
	INCIDENT_RESTARTED, /* a resource failed and was started again where it was */
};

struct incident {
	enum incident_kind kind;
	const struct journal_entry *entries; /* borrowed, all of them */
	size_t count;
	const char *role; /* borrowed, as are the next three */
	const char *self; /* the member that wrote the journal */
	const char *from; /* the owner before; "": none is known */
	const char *to;   /* the owner after; "": none */
	size_t first;     /* the first entry after the owner before had it up */
	size_t turn;      /* what ends it: the new owner, or the last sign that there is none */
	size_t last;      /* the new owner is up, or `turn` */
};

/* The last one that began until `at_ms` (since 1970). False: nothing happened to the role. */
bool incident_find(const struct journal_entry *entries, size_t count, const char *role,
                   int64_t at_ms, struct incident *incident);

bool entry_is(const struct journal_entry *entry, const char *event);
/* The word of `list_candidates` for a node, as in "web: nodes: alpha paused, beta ready". */
bool entry_calls_node(const struct journal_entry *candidates, const char *node, const char *word);
/* The last entry of this event between `first` and `end`, which is left out; about the role of the
 * incident or none, and about `peer` unless it is NULL. NULL: there is none. */
const struct journal_entry *incident_last(const struct incident *incident, size_t end,
                                          const char *event, const char *peer);
/* The first one from `from` on. */
const struct journal_entry *incident_next(const struct incident *incident, size_t from,
                                          const char *event, const char *peer);
/* What an owner does that loses the role, and what is said of a role without one. */
bool incident_is_loss(const struct incident *incident, const struct journal_entry *entry);
/* Whether the resource of this `resource-failed` had failed before, since the role was up. */
bool incident_failed_before(const struct incident *incident, const struct journal_entry *failed);
/* Whether the daemon that wrote this entry was started only to hand its roles over. */
bool incident_crash_loop(const struct incident *incident, const struct journal_entry *entry);
/* The first time that the role really had no owner; NULL: never. */
const struct journal_entry *incident_first_unowned(const struct incident *incident);
/* From one entry to a later one: by the clock of the host, and by the time of day across a restart
 * of the daemon. */
int64_t entry_ms_between(const struct journal_entry *from, const struct journal_entry *to);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The latest entries of the journal that report a change, in memory for the status. Pure.
 */
#pragma once

#include "daemon/journal/entry.h"

enum { RECENT_MAX = 32 };

struct recent_entry {
	struct journal_entry entry; /* has no user until recent_name_user sets it */
	bool is_planned;
};

/* A ring of the latest entries. Initialize the struct to zero. */
struct recent {
	uint64_t count;    /* the number of entries that were ever added */
	uint64_t revision; /* grows with each change */
	struct recent_entry entries[RECENT_MAX];
};

/* Adds the entry, unless it is a vote or another protocol step. `is_in_work` means that planned
 * work on the entry's role is under way. */
void recent_add(struct recent *recent, const struct journal_entry *entry, bool is_in_work);
/* Sets the user name of the entry with this sequence number. The name comes later than the entry
 * because looking it up may block. */
void recent_name_user(struct recent *recent, int64_t sequence, const char *user);
/* Returns the entry that is `back` places before the latest, or NULL if it does not exist or is no
 * longer kept. */
const struct recent_entry *recent_get(const struct recent *recent, unsigned back);

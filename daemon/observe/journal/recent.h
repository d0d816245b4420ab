/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The latest entries of the journal that report a change, in memory for the status. Pure.
 */
#pragma once

#include "daemon/observe/journal/entry.h"

enum { RECENT_MAX = 32 };

struct recent_entry {
	struct journal_entry entry; /* without a user until recent_name_user */
	bool is_planned;
};

/* Starts zeroed. */
struct recent {
	uint64_t count;    /* of all that were ever added */
	uint64_t revision; /* grows with each change */
	struct recent_entry entries[RECENT_MAX];
};

/* Leaves out votes and other steps of the protocol. `is_in_work`: planned work on the role of the
 * entry is under way. */
void recent_add(struct recent *recent, const struct journal_entry *entry, bool is_in_work);
/* Looking up a name may block, so it comes later than the entry with that number. */
void recent_name_user(struct recent *recent, int64_t sequence, const char *user);
/* The entry `back` before the latest one; NULL: there is none, or it is no longer kept. */
const struct recent_entry *recent_get(const struct recent *recent, unsigned back);

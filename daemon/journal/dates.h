/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Corrects the times of journal entries for later changes of the wall clock. Within one boot the
 * lease clock, which cannot be set, gives the age of an entry; entries of earlier boots are dated
 * by the wall clock at the end of that boot.
 */
#pragma once

#include <stdint.h>

#include "daemon/journal/entry.h"

/* The number of boots that are tracked. Entries of older boots keep their recorded time. */
enum { DATES_BOOTS_MAX = 64 };

/* The entries of one boot, and both clocks at the last of them. */
struct dates_boot {
	int64_t boot, incarnation;
	int64_t first, last; /* the sequence numbers of the boot's first and last entry */
	int64_t time_ms, clock_ms;
};

/* The boots seen in one journal. Initialize the struct to zero. */
struct dates {
	unsigned count;
	struct dates_boot boots[DATES_BOOTS_MAX];
};

/* Returns an ID for the current boot of this host, or 0 if the system has none. */
int64_t dates_boot(void);
/* Sets the times and the boot of an entry that is made now. */
void dates_stamp(struct journal_entry *entry, int64_t boot);

/* Call this for each entry of a journal, oldest first. If an entry was stamped just now, pass it
 * last. */
void dates_add(struct dates *dates, const struct journal_entry *entry);
/* Adds the current time to `dates`, as if this host had just written a journal entry. */
void dates_add_now(struct dates *dates);
/* Returns the corrected time at which the entry was written, in milliseconds since 1970. */
int64_t dates_find(const struct dates *dates, const struct journal_entry *entry);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Corrects the times of journal entries for later changes of the wall clock. Within one boot the
 * lease clock, which cannot be set, gives the age of an entry; entries of earlier boots are dated
 * by the wall clock at the end of that boot.
 */
#pragma once

#include <stdint.h>

#include "daemon/observe/journal/entry.h"

/* Entries of older boots keep their recorded time. */
enum { DATES_BOOTS_MAX = 64 };

/* The entries of one boot, and both clocks at the last of them. */
struct dates_boot {
	int64_t boot, incarnation;
	int64_t first, last; /* sequence numbers */
	int64_t time_ms, clock_ms;
};

/* Starts zeroed. */
struct dates {
	unsigned count;
	struct dates_boot boots[DATES_BOOTS_MAX];
};

/* Identifies the current boot of this host; 0: the system cannot. */
int64_t dates_boot(void);
/* Sets the times and the boot of an entry that is made now. */
void dates_stamp(struct journal_entry *entry, int64_t boot);

/* Call this for each entry of a journal, oldest first. If an entry was stamped just now, pass it
 * last. */
void dates_add(struct dates *dates, const struct journal_entry *entry);
/* The same for the present moment of this host. */
void dates_add_now(struct dates *dates);
/* When the entry was written, in milliseconds since 1970. */
int64_t dates_find(const struct dates *dates, const struct journal_entry *entry);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The time of day at which each entry of a journal was written, also where the clock of that host
 * was set later. Between two boots of a host the lease clock, which nobody sets, tells how long ago
 * an entry was written; what is older has the time that the host had at the end of that boot.
 * Knows no file.
 */
#pragma once

#include <stdint.h>

#include "daemon/observe/journal/entry.h"

/* Entries of more boots than that have the time that stands in them. */
enum { DATES_BOOTS_MAX = 64 };

/* The entries of one boot, and both clocks at the last of them. */
struct dates_boot {
	int64_t boot, incarnation;
	int64_t first, last; /* sequence numbers */
	int64_t time_ms, clock_ms;
};

/* All zero at first. */
struct dates {
	unsigned count;
	struct dates_boot boots[DATES_BOOTS_MAX];
};

/* A number for the present boot of this host, another after each; 0: the host does not tell. */
int64_t dates_boot(void);
/* Writes down when an entry is made: now. */
void dates_stamp(struct journal_entry *entry, int64_t boot);

/* Call this for each entry of a journal, oldest first. If an entry was stamped just now, pass it
 * last. */
void dates_look(struct dates *dates, const struct journal_entry *entry);
/* The same for the present moment of this host. */
void dates_look_now(struct dates *dates);
/* When the entry was written, in milliseconds since 1970. */
int64_t dates_find(const struct dates *dates, const struct journal_entry *entry);

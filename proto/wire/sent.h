/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A log of this member's recent pages: when each was sent and what it declared. It dates votes and
 * proves freshness. Forgetting old pages is safe, because what is not found does not count.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"

struct sent {
	uint64_t seq; /* the page's sequence number; 0 for an empty entry */
	struct instant at;
	struct span lease; /* the lease that the page declared */
	struct span release;
};

struct sent_log {
	/* A witness dates no votes, and keeps a short log, as one process may run thousands of
	 * witnesses. */
	bool is_short;
	struct sent entries[SENT_MAX];
};

/* Returns how many pages the log remembers. */
unsigned sent_room(const struct sent_log *log);

void sent_add(struct sent_log *log, struct sent sent);

/* Moves all send times back, after the clock was found to have stopped for `missed`. */
void sent_count_as_earlier(struct sent_log *log, struct span missed);

/* Returns the entry of page `seq`, or NULL if the page is unknown or forgotten. */
const struct sent *sent_find(const struct sent_log *log, uint64_t seq);

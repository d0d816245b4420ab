/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The journals of the members in memory, as one and with the right times: from the files of this
 * host, and as other members have sent them. Knows no event.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

#include "daemon/observe/journal/dates.h"
#include "daemon/observe/journal/entry.h"
#include "proto/base/error.h"

/* All zero at first. */
struct entries {
	struct journal_entry *items; /* owned */
	size_t count, room;
};

/* Reads the journal of this host into empty `entries`. Codes of journal_reader_open, CODE_SYSTEM
 * without memory. */
enum code entries_read(struct entries *entries, const char *state_dir, struct error *error);
/* Merges the journal of one of the "members" of `gather` into them, from the entry behind the
 * number `after` on. The result does not depend on which journal came first. CODE_SYSTEM without
 * memory. */
enum code entries_merge(struct entries *entries, const cJSON *member, int64_t after,
                        struct error *error);
void entries_free(struct entries *entries);

/* How far the clock of such a member is ahead; 0 unless the comparison proves a difference, so that
 * all members tell the same times where the clocks agree. */
int64_t entries_ahead_ms(const cJSON *member);
/* Whether one of the "members" has sent a copy of its journal that was made before `ms`, since
 * 1970. A member keeps its copy for a second, and while others read it for longer: see
 * remote/documents.c. */
bool entries_are_older(const cJSON *members, int64_t ms);
/* Before asking again: blocks until the copies can be new. False, at once: it has waited so often
 * that none can be that old; `*waits` is 0 at first. */
bool entries_wait(unsigned *waits);
/* Only the dates of its "document". */
void entries_find_dates(const cJSON *document, struct dates *dates);

/* --- news:
 * Which entries of the merged journals an operator cares about: what was asked for, what failed,
 * and where roles went, each of them once. Pure.
 */

enum { NEWS_MAX = 64 };

/* The last entries that were news. All zero at first. */
struct news {
	size_t count; /* of all so far */
	struct journal_entry entries[NEWS_MAX];
};

/* Call this for each entry, oldest first. True: it is news. */
bool news_take(struct news *news, const struct journal_entry *entry);

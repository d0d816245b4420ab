/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Merges the journals of the members into one list with corrected times, from the files of this
 * host and from the documents that other members send.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

#include "daemon/observe/journal/dates.h"
#include "daemon/observe/journal/entry.h"
#include "proto/base/error.h"

/* Starts zeroed. */
struct entries {
	struct journal_entry *items; /* owned */
	size_t count, room;
};

/* Reads the journal of this host into empty `entries`. Codes of journal_reader_open, CODE_SYSTEM
 * without memory. */
enum code entries_read(struct entries *entries, const char *state_dir, struct error *error);
/* Merges in the journal of one of the "members" of `gather`, from the entry after the sequence
 * number `after`. The result does not depend on which journal came first. CODE_SYSTEM without
 * memory. */
enum code entries_merge(struct entries *entries, const cJSON *member, int64_t after,
                        struct error *error);
void entries_free(struct entries *entries);

/* How far the clock of such a member is ahead; 0 unless the comparison proves a difference, so that
 * all members print the same times if the clocks agree. */
int64_t merge_ahead_ms(const cJSON *member);
/* Whether one of the "members" has sent a copy of its journal that was made before `ms`, since
 * 1970. A member keeps its copy for a second, and longer while others read it; see remote.c. */
bool merge_is_stale(const cJSON *members, int64_t ms);
/* Blocks until the members can have made new copies. Returns false at once after so many waits that
 * no copy can be that old; *waits starts as 0. */
bool merge_wait(unsigned *waits);
/* Collects the dates of a member's "document". */
void merge_find_dates(const cJSON *document, struct dates *dates);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Merges the journals of the members into one list with corrected times, from the files of this
 * host and from the documents that other members send.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

#include "daemon/journal/dates.h"
#include "daemon/journal/entry.h"
#include "proto/base/error.h"
#include "tools/gathered_types.h"

/* A growing list of journal entries. Zero it before use. */
struct entries {
	struct journal_entry *items; /* owned */
	size_t count, room;
};

/* Reads this host's journal into `entries`, which must be empty. Fails as journal_reader_open does,
 * or with CODE_SYSTEM if memory runs out. */
enum code entries_read(struct entries *entries, const char *state_dir, struct error *error);
/* Merges in the journal of a member that gather() has asked, starting
 * after sequence number `after`. The result does not depend on the order in which journals are
 * merged. Returns CODE_SYSTEM if memory runs out. */
enum code entries_merge(struct entries *entries, const struct gathered_member *member,
                        int64_t after, struct error *error);
void entries_free(struct entries *entries);

/* Returns how far the clock of a member from gather() is ahead. Returns 0 unless the comparison
 * proves a difference, so that all members print the same times if the clocks agree. */
int64_t merge_ahead_ms(const struct gathered_member *member);
/* Whether one of the members has sent a copy of its journal that was made before `ms`, since
 * 1970. A member keeps its copy for a second, and longer while others read it; see remote.c. */
bool merge_is_stale(const struct gathered *found, int64_t ms);
/* Sleeps until the members can have made new copies of their journals. Returns false at once after
 * so many waits that no copy can still be stale. *waits counts the calls and starts at 0. */
bool merge_wait(unsigned *waits);
/* Collects from a member's journal `document` the dates that are needed to correct the times of its
 * entries. */
void merge_find_dates(const cJSON *document, struct dates *dates);

/* A member writes the id of a role that its configuration lacks. Replaces each such id with the
 * role's name, if another entry has it. */
void entries_name_roles(struct entries *entries);
/* Returns the array of lines in a document of journal_reader_document. */
const cJSON *merge_lines(const cJSON *document);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fetches the journals of all members that answer, and makes the JSON documents of the outages in
 * them, which failoverd-status(5) describes. Every call that asks the daemon blocks.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/cli/journal/merge.h"
#include "daemon/cli/journal/why.h"

/* The caller sets the directories and zeroes the rest; entries_free follows. */
struct inquiry {
	const char *run_dir;   /* borrowed, as is the next */
	const char *state_dir; /* NULL: the daemon is asked for its own journal, too */
	int64_t asked_ms;      /* since 1970 */
	bool is_stale;         /* a journal was copied before that, */
	bool is_behind;        /* and before the time in question */
	char self[NAME_BYTES]; /* a copy, as entries move when they grow */
	struct why_query query;
	struct entries entries; /* owned */
};

/* `at_ms`: as in why_query. */
void inquiry_begin(struct inquiry *inquiry, int64_t at_ms);
/* Replaces the entries with those that can be had now. */
enum code inquiry_read(struct inquiry *inquiry, struct error *error);
/* The status of a member, which the caller frees; NULL: it does not answer. */
cJSON *inquiry_status(const struct inquiry *inquiry, const char *member);
/* Tells the query where a role of a status is up; it borrows from `role`, which may be NULL. */
void inquiry_note_owner(struct why_query *query, const cJSON *role);

/* The caller frees the result. */
cJSON *inquiry_outage_json(const struct why *why);
/* Reads the journals, and makes the document of the newest outages of all roles that had not ended
 * before `since_ms`. The caller frees *document. */
enum code inquiry_outages(struct inquiry *inquiry, int64_t since_ms, cJSON **document,
                          struct error *error);

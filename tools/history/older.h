/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fetches more of a member's journal than the last lines that it sends at first.
 */
#pragma once

#include "tools/client/gather.h"

struct older_question {
	const char *run_dir;
	int64_t since_ms; /* how far back to fetch, in ms since 1970 on this host's clock */
	bool is_summary;  /* the member leaves out the routine entries */
};

/* Returns the time of the oldest line of the member's document if older lines since `since_ms` may
 * be missing from it, or else 0. */
int64_t older_missing_before(const struct gathered_member *member, int64_t since_ms);
/* Puts older lines in front of those in the member's document, until they reach back far enough or
 * the member has no more. Blocks. A failure leaves what has arrived. */
enum code older_fetch(const struct older_question *question, const struct gathered_member *member,
                      struct error *error);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which entries of the merged journals an operator cares about: what was asked for, what failed,
 * and where roles went, each of them once. Pure.
 */
#pragma once

#include "daemon/journal/entry.h"

enum { NEWS_MAX = 64 };

/* The last entries that were news. All zero at first. */
struct news {
	size_t count; /* of all so far */
	struct journal_entry entries[NEWS_MAX];
};

/* Call this for each entry, oldest first. True: it is news. */
bool news_take(struct news *news, const struct journal_entry *entry);

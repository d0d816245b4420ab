/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tracks whether all pages of some heartbeat of a peer have arrived. Only then is its state fully
 * known: otherwise a role on a lost page would look like one that the peer does not have.
 */
#pragma once

#include <stdint.h>

#include "proto/wire/heartbeat.h"

struct page_set {
	struct stamp newest;
	uint64_t pages;  /* bit i: the page newest.seq - i was heard */
	uint64_t firsts; /* bit i: the page newest.seq - i was the first of its heartbeat */
};

/* Adds a page; pages may arrive out of order. */
void page_set_add(struct page_set *set, struct stamp stamp, bool is_first);

/* Returns whether some heartbeat among the last LOSS_WINDOW pages is complete. */
bool page_set_is_complete(const struct page_set *set);

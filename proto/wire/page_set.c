/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two sliding bit windows. The pages of a heartbeat have consecutive numbers, so it is complete
 * when none is missing between one first page and the next.
 */
#include "proto/wire/page_set.h"

#include <assert.h>

/* The window must hold a heartbeat, its extra pages for generation and fencing, and the next first
 * page. */
static_assert(LOSS_WINDOW == 64 && PAGES_MAX + 3 <= LOSS_WINDOW,
              "all pages of one heartbeat must fit into the window that tracks packet loss");

void page_set_add(struct page_set *set, struct stamp stamp, bool is_first)
{
	if (stamp.incarnation != set->newest.incarnation)
		*set = (struct page_set){.newest = stamp};
	if (stamp_newer(stamp, set->newest)) {
		uint64_t ahead = stamp.seq - set->newest.seq;
		set->pages = ahead < LOSS_WINDOW ? set->pages << ahead : 0;
		set->firsts = ahead < LOSS_WINDOW ? set->firsts << ahead : 0;
		set->newest = stamp;
	}
	uint64_t behind = set->newest.seq - stamp.seq;
	if (behind >= LOSS_WINDOW)
		return;
	set->pages |= (uint64_t)1 << behind;
	set->firsts |= (uint64_t)is_first << behind;
}

bool page_set_is_complete(const struct page_set *set)
{
	bool has_end = false;
	for (unsigned i = 0; i < LOSS_WINDOW; i++) {
		bool is_first = (set->firsts >> i & 1) != 0;
		if (is_first && has_end)
			return true;
		has_end = (has_end || is_first) && (set->pages >> i & 1) != 0;
	}
	return false;
}

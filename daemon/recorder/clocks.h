/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How far the clocks of hosts were apart, from what their members heard of each other. Half of the
 * difference between the quickest heartbeats in both directions, as NTP does it (RFC 5905, section
 * 8). Pure.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/recorder/player.h"

enum { CLOCKS_OFFSETS_MAX = 256, CLOCKS_LINKS_MAX = 1024 };

/* One incarnation of a daemon, with the difference between UTC on its host and its lease clock. */
struct clocks_offset {
	uint64_t member;
	uint32_t incarnation;
	int64_t utc_less_clock;
	/* On its lease clock: its image, and the last page after that. */
	struct instant since, until;
	const struct player *player; /* borrowed: it has that image, */
	unsigned image;              /* as this one of its images */
};

/* The quickest heartbeat of one incarnation of `from` that `to` heard. */
struct clocks_link {
	uint64_t from, to;
	uint32_t incarnation;
	int64_t utc_less_clock; /* of the receiver at its arrival, and of the sender */
};

/* All zero at first. What does not fit is left out. */
struct clocks {
	unsigned offset_count, link_count;
	bool is_full; /* the image that was seen last is not among them */
	struct clocks_offset offsets[CLOCKS_OFFSETS_MAX];
	struct clocks_link links[CLOCKS_LINKS_MAX];
};

/* After each turn of each player. */
void clocks_look(struct clocks *clocks, const struct player *player);
/* What has to be added to a time of `member` to compare it with those of `reference`; 0 where they
 * did not hear each other. */
int64_t clocks_shift(const struct clocks *clocks, uint64_t member, uint64_t reference);
/* Whether a player has yet to play the making of the page, or the end of a recording that stops
 * shortly before it. */
bool clocks_is_unsent(const struct clocks *clocks, const struct heartbeat *page);

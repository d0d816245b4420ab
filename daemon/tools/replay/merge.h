/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replays several recordings, of one member or of many, in the order in which things happened.
 * Heartbeats reveal the offsets between the hosts' clocks, and none arrives before it was sent.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/tools/replay/player.h"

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

enum { MERGE_FILES_MAX = 2 * MEMBERS_MAX };

struct merge {
	struct player *players[MERGE_FILES_MAX]; /* owned */
	int64_t shifts_ns[MERGE_FILES_MAX];      /* added to the times of each, to compare them */
	uint64_t members[MERGE_FILES_MAX];       /* who recorded each */
	unsigned count;
	int64_t now_ns;        /* merge_time of the last turn */
	struct clocks *clocks; /* owned */
};

/* Blocks on the disk. On failure nothing is open. */
enum code merge_open(struct merge *merge, const char *const *paths, unsigned count,
                     struct error *error);
/* Plays the earliest entry that was not played, and returns its player; NULL at the end, or after
 * an error, which is then in *error. */
const struct player *merge_turn(struct merge *merge, struct error *error);
/* When the last entry of `player` was recorded, in nanoseconds since 1970, by the clock of the
 * first recording, or of a host whose clock has run faster since. */
int64_t merge_time(const struct merge *merge, const struct player *player);
void merge_close(struct merge *merge);

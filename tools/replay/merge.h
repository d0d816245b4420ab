/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replays several recordings, of one member or of many, in the order in which things happened.
 * Heartbeats reveal the offsets between the hosts' clocks, and no heartbeat arrives before it was
 * sent.
 */
#pragma once

#include <stdint.h>

#include "tools/replay/player.h"

enum { CLOCKS_OFFSETS_MAX = 256, CLOCKS_LINKS_MAX = 1024 };

/* One incarnation of a daemon, with the difference between UTC on its host and its lease clock. */
struct clocks_offset {
	uint64_t member;
	uint32_t incarnation;
	int64_t utc_less_clock;
	/* The lease clock's time at the incarnation's image, and at the last page after the
	 * image. */
	struct instant since, until;
	const struct player *player; /* the player that has the image; borrowed */
	unsigned image;              /* the number of the image in that player */
};

/* The fastest heartbeat that `to` received from one incarnation of `from`. */
struct clocks_link {
	uint64_t from, to;
	uint32_t incarnation;
	int64_t utc_less_clock; /* the receiver's UTC at arrival, minus the sender's lease clock */
};

/* The clock data of all recordings, initially zero. Entries that do not fit are left out. */
struct clocks {
	unsigned offset_count, link_count;
	bool is_full; /* the last image seen did not fit into `offsets` */
	struct clocks_offset offsets[CLOCKS_OFFSETS_MAX];
	struct clocks_link links[CLOCKS_LINKS_MAX];
};

enum { MERGE_FILES_MAX = 2 * MEMBERS_MAX };

struct merge {
	struct player *players[MERGE_FILES_MAX]; /* owned */
	/* added to each recording's times, to make them comparable */
	int64_t shifts_ns[MERGE_FILES_MAX];
	uint64_t members[MERGE_FILES_MAX]; /* the member that made each recording */
	unsigned count;
	int64_t now_ns;        /* merge_time of the last turn */
	struct clocks *clocks; /* owned */
};

/* Opens the recordings, and blocks on the disk. On failure nothing is left open. */
enum code merge_open(struct merge *merge, const char *const *paths, unsigned count,
                     struct error *error);
/* Plays the earliest entry that has not been played, and returns its player. Returns NULL at the
 * end, or after an error, which is then in *error. */
const struct player *merge_turn(struct merge *merge, struct error *error);
/* Returns when the last entry of `player` was recorded, in nanoseconds since 1970. The clock is
 * that of the first recording, or of a host whose clock has run faster since. */
int64_t merge_time(const struct merge *merge, const struct player *player);
void merge_close(struct merge *merge);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Several recordings, of one member or of many, played in the order in which things happened.
 * Heartbeats show how far the clocks of the hosts were apart, and none arrives before it was sent.
 */
#pragma once

#include "daemon/recorder/clocks.h"
#include "daemon/recorder/player.h"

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

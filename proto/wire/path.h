/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The quality of one path from a peer: last arrival, loss and round trip. Used for status, for
 * echoes, and to judge whether a lease can be held over it.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/wire/heartbeat.h"

struct path {
	bool heard;
	struct instant heard_at;
	struct stamp newest;
	uint64_t window;  /* bit i: the page newest.seq - i arrived */
	uint8_t expected; /* the number of valid bits in `window` */
	bool has_rtt;
	struct span rtt; /* the smoothed round-trip time */
	/* the quickest round trip of the current and previous batch */
	struct span least, least_before;
	uint8_t samples;  /* the number of round trips in the current batch */
	uint8_t loss_out; /* percent of our pages that the peer missed on this path */
	/* when this member sent the newest page that the peer reports to have had on this path */
	struct instant delivered_at;
};

/* Records that a page with this stamp arrived on the path. */
void path_arrival(struct path *path, struct stamp stamp, struct instant now);

/* Returns the percentage of the last LOSS_WINDOW pages that did not arrive on this path. `newest`
 * is the peer's newest page on any path. */
uint8_t path_loss(const struct path *path, struct stamp newest);

void path_round_trip(struct path *path, struct span sample);

/* Returns the quickest of the last 16 to 32 round trips, or 0 if too few were measured. */
struct span path_quickest(const struct path *path);

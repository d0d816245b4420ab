/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replays a recording: feeds a member's recorded inputs to a copy of it, under the rules of this
 * program. Does no I/O.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/observe/recorder/format.h"
#include "proto/member.h"

struct player {
	/* Set by the caller at any time: entries are only read, the member stays as its last image
	 * has it. */
	bool only_reads;

	int64_t next_utc_ns; /* since 1970: when the next entry was recorded */
	bool has_ended;      /* there is none */
	/* The page that the next entry hears; NULL: it hears none. */
	const struct heartbeat *next_heard;
	unsigned image_count; /* played so far */

	/* The last entry, and the state after it. */
	struct entry entry;
	int64_t utc_ns;
	struct setup setup;
	struct member member;
	struct effects effects;            /* of ENTRY_STEP */
	char version[ENTRY_VERSION_BYTES]; /* of the program that recorded it */
	bool is_of_this_version;
	/* The first decision since the last image that differs from the recorded one. */
	bool differs;
	bool has_differed;
	bool has_gap;        /* something before this image is missing */
	size_t unread_bytes; /* so far: damaged, or dependent on damaged bytes */

	/* Private. */
	struct entry next;
	bool needs_image, is_after_gap;
	uint8_t *bytes; /* owned */
	size_t length, at;
	struct codec codec;
	struct entry_history history;
	struct heartbeat page;
	struct heartbeat heard[2]; /* of the last entry and the next, in turns */
	unsigned heard_count;
	struct instant next_now;  /* on the lease clock, when the next entry was recorded */
	struct instant image_now; /* which was image_utc_ns since 1970; 0: no image was read yet */
	uint64_t image_utc_ns;
};

/* Copies `bytes`, a whole file. CODE_INVALID: it is not a recording, or none of it is readable. */
enum code player_open(struct player **player, const uint8_t *bytes, size_t length,
                      struct error *error);
/* Plays the next entry. CODE_INVALID: the file is damaged in a way that no
 * checksum shows, or made by hand. */
enum code player_turn(struct player *player, struct error *error);
/* Whether an entry remains that follows image number `image` and was recorded no later than `at`,
 * on the lease clock. */
bool player_is_before(const struct player *player, unsigned image, struct instant at);
/* Back to the beginning. */
enum code player_rewind(struct player *player, struct error *error);
void player_close(struct player *player); /* accepts NULL */

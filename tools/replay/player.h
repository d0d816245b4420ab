/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replays a recording: feeds a member's recorded inputs to a copy of the member, under the rules of
 * this program. Does no I/O.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/journal/recorder/format.h"
#include "proto/member.h"

struct player {
	/* The caller may set this at any time. Entries are then only read, and the member stays as
	 * in its last image. */
	bool only_reads;

	int64_t next_utc_ns; /* when the next entry was recorded, since 1970 */
	bool has_ended;      /* there is no next entry */
	/* The heartbeat page that the next entry receives, or NULL. */
	const struct heartbeat *next_heard;
	unsigned image_count; /* the number of images played so far */

	/* The last entry, and the state after it. */
	struct entry entry;
	int64_t utc_ns;
	struct setup setup;
	struct member member;
	struct effects effects;            /* set for an ENTRY_STEP */
	char version[ENTRY_VERSION_BYTES]; /* the version of the program that made the recording */
	bool is_of_this_version;
	/* Set if the last entry is the first since the last image whose decision differs from the
	 * recorded one. */
	bool differs;
	bool has_differed;
	bool has_gap;        /* part of the recording before this image is missing */
	size_t unread_bytes; /* bytes skipped so far: damaged, or dependent on damaged bytes */
	/* The label of the last part that was skipped because it has another format, or "". */
	char foreign[ENTRY_VERSION_BYTES];

	/* Private. */
	bool is_in_foreign_part;
	struct entry next;
	bool needs_image, is_after_gap;
	uint8_t *bytes; /* owned */
	size_t length, at;
	struct codec codec;
	struct entry_history history;
	struct heartbeat page;
	struct heartbeat heard[2]; /* the pages of the last entry and the next, used alternately */
	unsigned heard_count;
	struct instant next_now; /* when the next entry was recorded, on the lease clock */
	/* the lease clock's time at image_utc_ns; 0 until an image is read */
	struct instant image_now;
	uint64_t image_utc_ns;
};

/* Opens a recording from a copy of `bytes`, a whole file. Returns CODE_INVALID if the file is not a
 * recording, or none of it is readable, and CODE_UNSUPPORTED if all of it has another format. */
enum code player_open(struct player **player, const uint8_t *bytes, size_t length,
                      struct error *error);
/* Plays the next entry. Returns CODE_INVALID if the file is damaged in a way that no checksum
 * shows, or was made by hand. */
enum code player_turn(struct player *player, struct error *error);
/* Whether an entry remains that follows image number `image` and was recorded no later than `at`,
 * on the lease clock. */
bool player_is_before(const struct player *player, unsigned image, struct instant at);
/* Rewinds the player to the beginning of the recording. */
enum code player_rewind(struct player *player, struct error *error);
void player_close(struct player *player); /* accepts NULL */

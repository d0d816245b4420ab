/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The format of a recording. A file is a sequence of checksummed chunks, each written at once;
 * after damage, reading resumes at the next chunk that begins with an image. A chunk holds entries:
 * an image of the member, then every input since, in order. Most values are stored as the
 * difference from the previous entry. Pure.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/record/varint.h"
#include "proto/state/effect.h"
#include "proto/state/event.h"
#include "proto/wire/wire.h"

/* --- chunks */

enum {
	CHUNK_HEAD_BYTES = 24,
	/* A chunk has room for the largest image and some entries. */
	CHUNK_BYTES_MAX = 640 * 1024,
	/* A recording has two files of this length. With three members that is about a day of
	 * `lan`, and three hours of `fast`. */
	RECORDING_BYTES_MAX = 32 * 1024 * 1024,
	/* The largest file: one more chunk may be appended after a file has reached
	 * RECORDING_BYTES_MAX. */
	RECORDING_FILE_BYTES = RECORDING_BYTES_MAX + CHUNK_BYTES_MAX,
};

/* Writes the header at the start of `chunk`, for the `length` bytes of body that follow it. */
void chunk_seal(uint8_t *chunk, size_t length, bool has_image);

struct chunk {
	const uint8_t *bytes; /* the chunk's body, without the header; borrowed */
	size_t length;
	bool has_image; /* the chunk begins with an image */
	bool is_orphan; /* data before this chunk was damaged */
};

/* Finds the next intact chunk from *at on. Returns false if there is none. */
bool chunk_next(const uint8_t *bytes, size_t length, size_t *at, struct chunk *chunk);

/* --- entries */

enum entry_kind {
	ENTRY_IMAGE,   /* the whole member; resets the history */
	ENTRY_PAGE,    /* the member was asked for its next page */
	ENTRY_TIMING,  /* member_set_timing */
	ENTRY_PROLONG, /* member_prolong */
	ENTRY_STEP,    /* member_step */
};

enum { ENTRY_REASON_BYTES = 128, ENTRY_VERSION_BYTES = 32 };

/* Each image is labelled with the release and the format, which is the number after the plus. Raise
 * it when the bytes of an entry change their meaning, as tests/simulated/recorded will show. Chunks
 * and the head of an image never change, so that any release can name the maker of any file. */
#define RECORDING_FORMAT "+3"
#define RECORDING_LABEL  FAILOVERD_VERSION RECORDING_FORMAT

/* The label is within this many bytes from the start of a chunk. */
enum { CHUNK_LABEL_BYTES = 128 };

/* Copies the label of the image with which the chunk at `bytes` begins. Returns false if there is
 * none. Verifies no checksum. */
bool chunk_label(const uint8_t *bytes, size_t length, char label[ENTRY_VERSION_BYTES]);
/* Returns whether this program can read the entries that follow an image with this label. */
bool label_is_readable(const char *label);

struct entry {
	enum entry_kind kind;
	/* An ENTRY_IMAGE has the wall clock at `now` in nanoseconds since 1970, the version that
	 * recorded it, and the bytes described in image.h. */
	struct instant now; /* for ENTRY_IMAGE and ENTRY_PAGE */
	uint64_t utc_ns;
	char version[ENTRY_VERSION_BYTES];
	const uint8_t *image;
	uint64_t image_length;

	struct timing timing; /* for ENTRY_TIMING */
	struct span lease;    /* for ENTRY_PROLONG */

	/* An ENTRY_STEP has the event. For a heartbeat, it has the datagram's body instead of the
	 * page. */
	struct event event;
	const uint8_t *body;
	uint64_t body_length;

	/* PAGE and STEP: a digest of the result, to detect a replay that decides differently. */
	uint8_t outcome;
	/* For ENTRY_STEP: a digest of the step's effects, if it has any. */
	bool has_effects;
	uint64_t effects;
};

struct entry_body {
	uint8_t bytes[WIRE_BODY_BYTES];
};

/* The previous values, against which entries store differences. Zero the struct before the first
 * entry, which is an image. */
struct entry_history {
	struct instant now;
	struct span behind;
	uint16_t minute;
	struct stamp twins[MEMBERS_MAX];
	struct entry_body bodies[MEMBERS_MAX]; /* the last heartbeat body from each member */
	char reason[ENTRY_REASON_BYTES];
	struct copy_status copy;
	struct witness_votes votes;
};

/* Writes the entry, or reads the next one, whose pointers then refer to `history` and to the
 * codec's bytes. Sets codec->has_failed if there is no room, or if the bytes are not an entry. */
void entry_pack(struct codec *codec, struct entry_history *history, struct entry *entry);

uint8_t entry_step_outcome(struct instant deadline, const struct effects *effects);
uint64_t entry_effects_digest(const struct effects *effects);
/* Returns the digest of a page for entry.outcome. `page` is NULL if the member had no further
 * page. */
uint8_t entry_page_outcome(const struct heartbeat *page);

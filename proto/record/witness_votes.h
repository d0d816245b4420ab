/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The votes of a passive witness: a voter that is not a process but a small record in a store with
 * compare-and-swap. A claimant writes the vote that it wants, following the rules in
 * proto/witness/.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/identities.h"
#include "proto/base/limits.h"
#include "proto/record/varint.h"
#include "proto/wire/heartbeat.h"

/* Identifies a write to the witness. A member that only signs the same votes again changes nothing
 * but `writer`. */
struct witness_mark {
	uint64_t version; /* grows with each write; 0: nothing was ever written */
	uint64_t writer;  /* the id of the member that wrote the votes */
	struct stamp by;  /* a stamp of the writer that is used for this write alone */
};

/* The witness's vote in one role, with the values that an active voter would report. */
struct witness_vote {
	uint64_t role;
	uint64_t holder; /* the id of the member that has the vote; 0 if the vote is free */
	uint64_t granted;
	struct stamp by; /* the holder's write that granted or last renewed the vote */
	/* The longest lease and release time that the holder has declared since it got the vote. */
	struct span lease, release;
	bool endless;
	uint64_t top;
	struct record record;
	struct identities identities;
};

struct witness_votes {
	struct witness_mark mark;
	/* says which generations may use the votes (claimants.c); 0 if the witness is unused */
	uint64_t voters;
	uint64_t cluster_id; /* the cluster that uses the witness; meaningless if it is unused */
	uint8_t count;
	bool is_rebuilt; /* since the last reset, the members have entered every role they know */
	struct witness_vote votes[ROLES_MAX];
};

/* A witness that is reset skips this many versions. No member missed that many while it was cut
 * off, so each member accepts the new votes as the newest. */
static const uint64_t WITNESS_VERSION_LEAP = UINT64_C(1) << 32;

/* Returns the vote for the role with this id, borrowed from `votes`, or NULL if there is none. */
const struct witness_vote *witness_votes_find(const struct witness_votes *votes, uint64_t role);
/* Returns whether no entry can have been lost, either in a reset or to make room in a full
 * record. */
bool witness_votes_are_complete(const struct witness_votes *votes);

/* What a member asks the passive witness for. */
struct witness_request {
	uint64_t id; /* the request's id, which EVENT_WITNESS repeats */
	bool writes; /* true to write `votes`; false to read the newest votes */
	/* A write replaces only votes with exactly this mark. Version 0 means that none exist
	 * yet. */
	struct witness_mark follows;
	struct witness_votes votes;
};

enum witness_answer {
	/* The answer has the newest votes: after a write, those written or those of a faster
	 * writer. */
	WITNESS_VOTES,
	/* The witness has no votes: none were ever written, they are gone, or they were signed with
	 * a key that the member no longer has. */
	WITNESS_NONE,
	/* No answer, or another store answered. A write may have succeeded. */
	WITNESS_SILENT,
	/* The content is damaged, of another version, or signed by an unknown member. Only a mark
	 * is returned, which differs for every write. */
	WITNESS_UNREADABLE,
};
enum { WITNESS_ANSWERS = WITNESS_UNREADABLE + 1 };

/* Writes the mark, or reads it into memory that is all zero. */
void witness_mark_pack(struct codec *codec, struct witness_mark *mark);
bool witness_mark_equal(const struct witness_mark *a, const struct witness_mark *b);

enum { WITNESS_VOTES_BYTES = 46 * 1024 }; /* enough for all roles, each with the most identities */

/* Writes the votes, or reads them into memory that is all zero. Reading sets has_failed if they are
 * invalid. */
void witness_votes_pack(struct codec *codec, struct witness_votes *votes);

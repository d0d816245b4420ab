/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The vote of one member in one role: to whom it is promised, at which epoch, until when. The rules
 * that keep a majority from being promised twice are here, and only voter.c writes a vote.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/explain/decision.h"
#include "proto/wire/heartbeat.h"

struct voter {
	uint64_t holder;      /* the id of the member that has the vote, or 0; see voter_is_free */
	uint64_t granted;     /* epoch of the grant to holder */
	struct stamp by;      /* the holder's page that last granted or renewed the vote */
	struct instant until; /* end of the promise, on this member's own clock */
	/* When the page `by` arrived, or when it was sent if it is this member's own. */
	struct instant renewed_at;
	/* The promise does not expire; see voter.c. */
	bool endless;
	uint64_t top;  /* the highest epoch ever granted, or heard from an owner; never decreases */
	uint64_t seen; /* the highest epoch heard at all, >= top; this member's pages report it */
};

/* A claim as a voter hears it, on a page that is fresh (or of this member itself). */
struct bid {
	uint64_t claimant;
	enum claim_state claim; /* never CLAIM_NONE: see voter_free */
	uint64_t epoch;
	struct stamp by;
	struct span promise;       /* for the lease and release that the page `by` declared */
	struct span usual_promise; /* for that lease, and the release of the page's other roles */
	struct instant valid_at;   /* a holding claim had a lease at this time or later */
	bool fences;               /* the next owner has to switch the claimant off first */
	bool is_expired;           /* the claimant's lease has expired irrevocably; see retract.c */
	struct record record;
};

/* What this member's memory and disk allow its votes to do. */
struct voter_terms {
	bool abstaining;
	bool relearning;
	uint64_t reserved_epoch;     /* the highest epoch that is reserved on disk */
	struct span longest_promise; /* the longest promise that is recorded on disk */
	struct record record;        /* the role's record as stored on disk */
};

enum vote {
	VOTE_REFUSED,
	VOTE_RENEWED,
	VOTE_GRANTED,
};

bool voter_is_free(const struct voter *voter, struct instant now);

/* Decides on a bid; on VOTE_REFUSED *reason says why. */
enum vote voter_consider(struct voter *voter, const struct bid *bid,
                         const struct voter_terms *terms, struct instant now,
                         enum refusal_reason *reason);

/* Frees the vote if its holder `claimant` says on the fresh page `sent` that it has no claim.
 * Returns true if the vote was freed. */
bool voter_free(struct voter *voter, uint64_t claimant, struct stamp sent);

/* Shortens the promise when `claimant` says on the page `sent` that its lease at `epoch` has
 * expired. The renewals that the claimant has heard of end at `needed`; see retract.c. Returns true
 * if the promise was shortened. */
bool voter_retract(struct voter *voter, uint64_t claimant, uint64_t epoch, struct stamp sent,
                   struct instant needed);

/* Handles the news that `claimant` was off at some moment after `off_after`, in `incarnation` or a
 * later one. Returns true if that freed the vote. */
bool voter_hear_off(struct voter *voter, uint64_t claimant, uint32_t incarnation,
                    struct instant off_after);

/* Handles the page `sent` from `claimant`, which has shown no claim so far. A non-expiring promise
 * to an earlier incarnation of the claimant now ends at `until`. */
void voter_hear_incarnation(struct voter *voter, uint64_t claimant, struct stamp sent,
                            struct instant until);

/* Handles the page `sent`, on which `claimant` has no claim: a promise to its earlier incarnations
 * now ends at `needed` (see retract.c). Returns true if the promise was shortened. */
bool voter_hear_return(struct voter *voter, uint64_t claimant, struct stamp sent,
                       struct instant needed);

/* These record that epochs up to `epoch` were used by owners (top), or at least heard of (seen). */
void voter_raise_top(struct voter *voter, uint64_t epoch);
void voter_raise_seen(struct voter *voter, uint64_t epoch);

/* A vote that an earlier process of this member gave to itself now belongs to the page `by`. */
void voter_inherit(struct voter *voter, uint64_t self, struct stamp by);
/* Lets a non-expiring promise to `claimant` expire. Call it when an operator or the other node of a
 * pair vouches that the claimant is off, or a node has heard the claimant release the role. */
void voter_expect_off(struct voter *voter, uint64_t claimant);
/* The clock has gained `by`, so the promise ends that much later. */
void voter_prolong(struct voter *voter, struct span by);
/* Makes the promise last until `until` at least. */
void voter_bind(struct voter *voter, struct instant until);
/* Takes over the vote of the previous process on this boot. */
void voter_restore(struct voter *voter, const struct voter *kept);

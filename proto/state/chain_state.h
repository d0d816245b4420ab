/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member remembers of generations; a part of member_state.h, and as private. All zero is a
 * member whose voters never changed.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/generation.h"
#include "proto/wire/heartbeat.h"

/* What a peer said last, in the generation that its newest page names. */
struct chain_peer {
	enum chain_word word;
	struct stamp since; /* it entered that generation, or settled there, before this page */
	bool has_parted;    /* from the generation of this member */
	struct instant parted_at;
	/* Its last section, while the word is CHAIN_SAID; stamp 0: none has arrived. */
	struct stamp stamp;
	struct instant fresh_until;
	struct generation_id id;
	bool is_unsettled, is_joining;
	uint64_t promised, accepted;
	struct change change;
	struct stance stance;
	bool is_ahead, is_refused; /* that section names a generation that was not entered */
	struct instant ahead_since;
	bool is_told; /* so much was noted */
};

struct chain {
	struct succession stored; /* on disk: what the pages say, and the rules go by */
	/* The same, or what is being written in its place ... */
	struct succession next;
	struct voters next_voters;
	uint64_t next_generation; /* ... by this snapshot; 0: nothing is */
	uint64_t previous; /* digest of the generation that this one succeeds; 0: not known */
	bool has_known;    /* its voters, before it came to doubt its memory */
	bool speaks;       /* heartbeats have the section */
	bool page_due;     /* which is still to be made */
	uint16_t stirs;    /* peers that send it, or are in another generation, as a set */
	/* See handover.c. */
	struct span longest; /* promise that a peer has declared meanwhile */
	bool is_informed;
	uint16_t informed_by;      /* as a set */
	struct instant settles_at; /* once it is informed */
	/* See follow.c. */
	bool is_stranded;
	struct instant stranded_since;
	struct instant company_until; /* a promise after it last heard a majority of its chain */
	/* See paxos.c. */
	struct stance stance;
	struct instant ballot_until; /* its own is given up then, or the next one begun */
	struct instant promised_at;
	struct chain_peer peers[MEMBERS_MAX];
};

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member remembers of the passive witness; a part of member_state.h, and as private.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/record/witness_votes.h"

/* What this member knows of the passive witness, and asks it for; see passive.c. */
struct passive {
	struct witness_votes votes; /* the newest that were read */
	uint64_t highest;           /* the highest version that was read */
	bool is_known;              /* they are the newest that there were */
	/* Else something older is there, or nothing, and was since then; INSTANT_NEVER: it was not
	 * read yet. */
	struct instant older_since;
	struct witness_mark older;
	bool is_told;     /* what is_known was when people last read of it */
	uint64_t missing; /* roles of which they say nothing that can be meant, as a set ... */
	struct instant missing_since[ROLES_MAX]; /* ... since then */
	uint64_t requests;                       /* made so far */
	bool is_asked;                           /* the last of them is under way */
	bool is_silent;                          /* the last that ended had no answer */
	struct instant asked_at;
	uint64_t writes; /* roles whose votes the request writes, as a set; 0: it reads */
	uint64_t needed; /* roles whose lease here rests on its vote */
};

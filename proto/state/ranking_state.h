/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an owner remembers in order to hand a role to a better node; a part of member_state.h.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"

/* A rise of this node's penalty, whose cause other nodes may have yet to notice. */
struct penalty_rise {
	uint16_t weight;           /* 0: the entry is unused */
	struct instant noticed_by; /* a node with the same fault has noticed it by then */
};
enum { PENALTY_RISES_MAX = 3 };

/* See penalty.c. */
struct ranking {
	struct penalty_waits waits; /* as in EVENT_PENALTY, but never 0 while there is a penalty */
	struct penalty_rise rises[PENALTY_RISES_MAX];
	uint16_t better;              /* nodes that have had a lower penalty than this owner ... */
	struct instant better_since;  /* ... all the time since then */
	struct instant left_at;       /* it last handed the role to one; INSTANT_PAST: not yet */
	uint8_t returns;              /* such hand-overs in a row that did not last */
	uint16_t seen[MEMBERS_MAX];   /* while penalties are ignored: each plus 1; 0: not known */
	struct instant awaited_since; /* results, at a cold start; INSTANT_NEVER: not yet */
};

/* The moves of a leader for the sake of its followers; see failback.c. */
struct influence {
	struct instant since;   /* such a move has been due since then; INSTANT_NEVER: it is not */
	struct instant left_at; /* the last one left this node; INSTANT_PAST: there was none */
	uint8_t returns;        /* such moves in a row that did not last */
};

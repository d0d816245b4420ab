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
	uint16_t weight;           /* the size of the rise; 0 if the entry is unused */
	struct instant noticed_by; /* the time by which a node with the same fault has noticed it */
};
enum { PENALTY_RISES_MAX = 3 };

/* An owner's state for comparing its penalty with those of other nodes; see penalty.c. */
struct ranking {
	/* The least and the greatest penalty_wait of the resources whose probes fail here; never 0
	 * while there is a penalty. */
	struct penalty_waits waits;
	struct penalty_rise rises[PENALTY_RISES_MAX];
	/* the nodes that have had a lower penalty than this owner since better_since */
	uint16_t better;
	/* since when the `better` nodes have been better without a break */
	struct instant better_since;
	/* when this node last handed the role to a better node, or INSTANT_PAST */
	struct instant left_at;
	uint8_t returns; /* hand-overs to a better node in a row that did not last */
	/* While penalties are ignored: each node's penalty plus 1, or 0 if unknown. */
	uint16_t seen[MEMBERS_MAX];
	/* Since when a cold start has waited for probe results, or INSTANT_NEVER. */
	struct instant awaited_since;
};

/* The moves of a leader for the sake of its followers; see failback.c. */
struct influence {
	/* since when a move for the followers has been due, or INSTANT_NEVER */
	struct instant since;
	struct instant left_at; /* when such a move last left this node, or INSTANT_PAST */
	uint8_t returns;        /* moves for the followers in a row that did not last */
};

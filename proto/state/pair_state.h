/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What one of two nodes without a third vote remembers; a part of member_state.h, and as private.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/stamp.h"

/* See pair.c. */
struct pair {
	bool is_current; /* the partner has not continued without this node */
	bool is_missing; /* the partner is to be fenced, */
	bool is_due;     /* and the delay is over */
	bool is_off;     /* it was, and no new process of it has been heard */
	bool is_told;    /* that this node may not fence it */
	bool is_gone; /* it was off or had left when the generation that is being stored was made */
	bool is_stuck;    /* a write has taken a lease, and that was told */
	bool has_skipped; /* the epochs that the partner may have used alone */
	uint64_t trial;   /* the snapshot that shows whether the disk works; 0: none */
	struct instant stuck_at;
	struct stamp heard;          /* of the partner, as of the last step */
	struct instant spared_since; /* its process or this one is new */
	struct instant due_at;
	struct instant own_until; /* what was renewed by its own vote alone is down by then */
};

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member remembers of its own clock; a part of member_state.h, and as private.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"

/* How the lease clock goes beside the oscillator of the host; see slew.c. */
struct slew {
	bool known;
	struct span least; /* behind by this when it was last put right, or by less since */
	struct span most;  /* the same of what was gained, or by more since */
	struct instant marked_at;
	struct span marked; /* behind by this then */
	int64_t ppm;        /* over the last window: slow by this; negative: fast */
	unsigned windows;   /* in a row that contradict `told` */
	bool told;          /* that it is beyond what promises allow for */
};

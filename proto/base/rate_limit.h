/* SPDX-License-Identifier: Apache-2.0 */
/*
 * So many at once, and then one after each while: a bucket that fills up, as the one moment when it
 * will be full (the generic cell rate algorithm, ITU-T I.371). Begins full with INSTANT_PAST.
 */
#pragma once

#include <stdbool.h>

#include "proto/base/clock.h"

/* Takes one out of a bucket that holds `most` and gets one each `each`; false: it is empty. */
static inline bool rate_limit_take(struct instant *full_at, struct instant now, struct span each,
                                   int64_t most)
{
	struct instant full = instant_later(*full_at, now);
	if (instant_since(full, now).ns > (most - 1) * each.ns)
		return false;
	*full_at = instant_plus(full, each);
	return true;
}

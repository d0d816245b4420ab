/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A token bucket, which allows a burst and then one action per interval. The only state is the
 * instant when the bucket will be full (the generic cell rate algorithm, ITU-T I.371). Set that
 * instant to INSTANT_PAST to begin with a full bucket.
 */
#pragma once

#include "proto/base/clock.h"

/* Takes a token from a bucket that holds `most` tokens and gains one in every interval `each`.
 * Returns false if the bucket is empty. */
static inline bool rate_limit_take(struct instant *full_at, struct instant now, struct span each,
                                   int64_t most)
{
	struct instant full = instant_later(*full_at, now);
	if (instant_since(full, now).ns > (most - 1) * each.ns)
		return false;
	*full_at = instant_plus(full, each);
	return true;
}

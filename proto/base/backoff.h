/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Delays that double up to a limit: truncated exponential back-off.
 */
#pragma once

#include "proto/base/clock.h"

/* Returns `first` doubled `doublings` times, but at most `limit`. */
static inline struct span backoff(struct span first, struct span limit, unsigned doublings)
{
	for (; doublings > 0 && first.ns < limit.ns; doublings--)
		first.ns *= 2;
	return first.ns < limit.ns ? first : limit;
}

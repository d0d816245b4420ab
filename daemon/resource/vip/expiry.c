/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The kernel counts whole seconds, and its timers are coarser the farther they are set.
 */
#include "daemon/resource/vip/expiry.h"

enum {
	SECOND_MS = 1000,
	EXACT_SECONDS = 2,
	COARSER = 8, /* what is more than that may be late by an eighth */
};

static uint32_t whole_seconds(int64_t ns)
{
	return ns < 0 ? 0 : (uint32_t)(ns / span_ms(SECOND_MS).ns);
}

uint32_t expiry_before(struct span left)
{
	int64_t exact = span_ms(EXACT_SECONDS * SECOND_MS).ns;
	int64_t ns = left.ns - span_ms(EXPIRY_LATE_MS).ns;
	if (ns <= exact)
		return whole_seconds(ns);
	return whole_seconds(exact + (ns - exact) * COARSER / (COARSER + 1));
}

uint32_t expiry_reaching(struct span left)
{
	int64_t ns = left.ns - span_ms(EXPIRY_SHORT_MS).ns;
	return ns <= 0 ? 0 : whole_seconds(ns - 1) + 1;
}

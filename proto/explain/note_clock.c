/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is said of a clock that a time daemon slews, or that stood still. Decides nothing.
 */
#include "proto/explain/note_clock.h"

#include <stdio.h>

#include "proto/base/limits.h"

void note_clock_slewed(const struct words *w, char *out, size_t size)
{
	const uint32_t ppm = w->note->count;

	snprintf(out, size,
	         "the clock of this host runs %u.%u %% %s, more than the %d %% that promises allow "
	         "for: a time daemon slews it (chrony: maxslewrate); %s meanwhile",
	         ppm / 10000, ppm / 1000 % 10, w->note->detail == 1 ? "fast" : "slow",
	         DRIFT_PER_MILLE / 10,
	         w->note->detail == 1 ? "promises are longer" : "leases are shorter");
}

void note_clock_steady(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size, "the clock of this host runs at its own rate again");
}

void note_clock_stood(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "the clock of this host stopped for %s, as in a paused virtual machine; every "
	         "lease expires that much earlier",
	         w->span);
}

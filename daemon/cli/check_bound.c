/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The last paragraph of `failoverd check`: how long a takeover may take, and what that is made of.
 */
#include <stdio.h>

#include "daemon/cli/check.h"
#include "proto/base/setup.h"

static void print_pair_time(const struct setup *setup)
{
	(void)printf(
	    "\nA failed owner is replaced within %.3f s, plus one write to the disk and the "
	    "time the resources need to start:\n  the promise, a heartbeat, a delay of "
	    "%.0f s, and the timeouts of its fence agents\n  Nothing fails over while "
	    "fencing fails, and a node that boots alone may have to wait for the other.\n"
	    "  A witness avoids both, and is faster.\n",
	    (double)setup_pair_takeover(setup).ns / 1e9, (double)setup->fence_delay.ns / 1e9);
}

/* lease + release, stretched by what clocks may differ, plus the way to a new owner. */
void check_print_bound(const struct setup *setup)
{
	const struct timing *timing = &setup->timing;
	const struct span promise = timing_promise(*timing);
	const struct span gated = setup_gated_promise(setup);
	const struct span round_trips = timing->heartbeat;

	if (setup->is_pair) {
		print_pair_time(setup);
		return;
	}
	(void)printf("\nA failed owner is replaced within %.3f s, plus the time the resources need "
	             "to start:\n  promise %.3f s = (lease %.3f s + release %.3f s) x 1.01 / 0.99 "
	             "for clocks that differ by up to 1 %%\n  + %.3f s for the order of candidates "
	             "and two round trips (one heartbeat)\n",
	             (double)span_plus(promise, round_trips).ns / 1e9, (double)promise.ns / 1e9,
	             (double)timing->lease.ns / 1e9, (double)timing->release.ns / 1e9,
	             (double)round_trips.ns / 1e9);
	for (uint8_t r = 0; r < setup->role_count; r++)
		if (setup->roles[r].is_gated)
			(void)printf("  %s: within %.3f s where its owner has a packet gate "
			             "(release = gate)\n",
			             setup->roles[r].name,
			             (double)span_plus(gated, round_trips).ns / 1e9);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a node knows about the file systems of a role, and the times that all nodes agree on.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"

/* The time from the start of one probe of a file system to the start of the next. */
constexpr int DISK_PROBE_MS = 2'000;
/* A file system counts as good for this long after the start of a probe that has succeeded. */
constexpr int DISK_FRESH_MS = 3'500;
/* A fault has to last this long before it moves a role. A snapshot takes less. */
constexpr int DISK_PATIENCE_MS = 7'000;

/* These numbers are stored in recordings. */
enum disk_state {
	DISKS_UNKNOWN, /* nothing is watched, or there is no recent result */
	DISKS_TIGHT,   /* they work, but may have too little space */
	DISKS_GOOD,
	/* In the remaining states a file system is sick. */
	DISKS_FULL,
	DISKS_BROKEN, /* it is read-only, or reports errors */
	DISKS_HUNG,
};

struct role_disks {
	enum disk_state state;
	/* For a sick file system: the fault began at this time or earlier. Otherwise zero. */
	struct instant since;
};

static inline bool disks_are_sick(enum disk_state state)
{
	return state >= DISKS_FULL;
}

/* What a node tells the others, as sets of positions in its list of roles. */
struct disk_report {
	uint64_t working; /* DISKS_TIGHT or DISKS_GOOD */
	uint64_t roomy;   /* DISKS_GOOD */
};

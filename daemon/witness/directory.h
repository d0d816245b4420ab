/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A directory that several hosts share as a store. Takes no locks, and trusts in one thing alone:
 * that of several hosts that claim a name, one gets it. Everything here changes the working
 * directory of the process.
 *
 * Each value is a file of its own that never changes, "votes.N", N being one more than that of the
 * value it replaces. So two writers that follow the same value want the same name. Values that are
 * older than ten minutes are swept away, the oldest first.
 */
#pragma once

#include "daemon/witness/vote_store.h"

struct directory {
	struct vote_store store;
	char prefix[VALUE_NAME_BYTES]; /* of the names of its values */
	uint64_t newest;               /* 0: there is none, or it is not known */
	uint64_t oldest;               /* the first that may be old enough to be removed */
	/* The newest was the newest then, by the clock of this host. */
	struct instant looked_at, swept_at;
};

enum code directory_open(struct vote_store **store, const struct store_place *place,
                         struct error *error);

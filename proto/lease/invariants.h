/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What holds between two steps, and of the memory that one process leaves to the next. Names the
 * first invariant that is broken, and repairs nothing.
 */
#pragma once

#include "proto/lease/voter.h"
#include "proto/state/member_state.h"
#include "proto/state/snapshot_state.h"

/* The name of the first rule that does not hold at `now`; NULL: all of them do. */
const char *voter_check(const struct voter *voter, struct instant now);

/* After a step. The name of the first rule that does not hold; NULL: all of them do. */
const char *member_check(const struct member *m);

/* Memory that was read back, before it is given to member_init at `now`. Likewise. */
const char *kept_check(const struct kept *kept, struct instant now);

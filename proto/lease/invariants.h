/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is true of a member between two steps, with its votes and claims, and of the memory that one
 * incarnation leaves to the next. Finds the first rule that is broken and says its name; changes
 * nothing and repairs nothing: a state that cannot be right shows a fault of this program, and
 * nothing that is decided on it can be trusted.
 */
#pragma once

#include "proto/lease/voter.h"
#include "proto/state/member_state.h"
#include "proto/state/snapshot_state.h"

/* --- voter_check:
 * What is true of every vote between two steps. Finds the first rule that is broken and says its
 * name; changes nothing and repairs nothing.
 */

/* The name of the first rule that does not hold at `now`; NULL: all of them do. */
const char *voter_check(const struct voter *voter, struct instant now);

/* --- claim_check:
 * What is true of every claim of this member, and of what is up under it, between two steps. Finds
 * the first rule that is broken and says its name; changes nothing and repairs nothing.
 */

/* After a step. The name of the first rule that does not hold; NULL: all of them do. */
const char *member_check(const struct member *m);

/* Memory that was read back, before it is given to member_init at `now`. Likewise. */
const char *kept_check(const struct kept *kept, struct instant now);

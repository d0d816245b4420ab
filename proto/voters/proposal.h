/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which change of the voters this member would agree to.
 */
#pragma once

#include <stdint.h>

#include "proto/explain/voters_view.h"
#include "proto/state/step.h"

struct proposal {
	struct change change; /* the desired change; none unless this member is a settled voter */
	enum hindrance hindrance; /* why there is no change although the file has other voters */
	uint8_t who;
};

/* Returns how long a member has to be reachable before it gets its vote. */
struct span proposal_probation(const struct setup *setup);
/* Returns the change that this member would agree to. `accepted` comes from paxos_accepted. */
struct proposal proposal_of(const struct member *m, struct change accepted, struct instant now);
/* Returns a reachable member that is not known to have the same voters in its file, or
 * NO_MEMBER. */
uint8_t proposal_dissenter(const struct member *m, struct instant now);
/* Returns whether an acknowledged command may have been lost with the states of voters. */
bool proposal_may_forget(const struct member *m, struct instant now);

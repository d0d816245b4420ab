/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which change of the voters this member would agree to.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/explain/voters_view.h"
#include "proto/state/step.h"

struct proposal {
	struct change change;     /* none, unless this member is a settled voter */
	enum hindrance hindrance; /* why there is none, if the file has other voters */
	uint8_t who;
};

/* How long a member has to be reachable before it gets its vote. */
struct span proposal_probation(const struct setup *setup);
/* `accepted`: as from paxos_accepted. */
struct proposal proposal_of(const struct member *m, struct change accepted, struct instant now);
/* A member that is there, and is not known to have the same voters in its file; NO_MEMBER: none. */
uint8_t proposal_dissenter(const struct member *m, struct instant now);

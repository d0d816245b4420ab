/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Most findings of the status follow from the heartbeats, so all members have them at the same
 * time. In case they do not, each member posts its first such finding as CONDITION_FINDING. Another
 * member shows it only if the two disagree for longer than a posting takes to arrive.
 */
#pragma once

#include "proto/base/clock.h"
#include "proto/base/condition.h"

/* The status is evaluated this often. */
constexpr int FINDING_INTERVAL_MS = 1000;

/* Initialize the struct to zero. */
struct first_finding {
	char text[CONDITION_TEXT_BYTES]; /* the first finding of this member's status, or "" */
	/* When the status last changed between having findings and having none; 0 if that is not
	 * known, as while the status is not evaluated. */
	struct instant since;
};

void first_finding_set(struct first_finding *finding, const char *text, struct instant now);
/* Returns the finding if the status has had findings for long enough to post one, or else "". */
const char *first_finding_lasting(const struct first_finding *finding, struct instant now);
/* Returns whether the status has had no finding for so long that the others must have caught up. */
bool first_finding_is_long_absent(const struct first_finding *finding, struct span lease,
                                  struct instant now);

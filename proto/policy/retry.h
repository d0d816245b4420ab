/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When and where a role that has failed is tried again.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

enum {
	/* No node waits longer than this after a failure of its own. */
	RETRY_LIMIT_S = 300,
	/* One failure on each of two nodes may be chance. This many suggest a shared cause. */
	RETRY_SHARED_FAILURES = 2,
	/* A role that follows another system waits the shortest time after this many failures,
	 * which covers at least RETRY_LIMIT_S. */
	RETRY_FOLLOWING_FAILURES = 60,
};

/* How long a node waits after that many failures. */
struct span retry_after(const struct setup_role *role, uint8_t failures);
/* This node has become fit for the role. If the role follows another system, that system has just
 * arrived or become ready, so the earlier failures and their wait are forgotten. */
void retry_on_arrival(struct step *step, uint8_t role);
/* Whether the role keeps failing both here and on `peer`, so that a move would not help. */
bool retry_is_shared(const struct member *m, uint8_t role, uint8_t peer);
/* Whether this node leaves the next attempt to the last owner. */
bool retry_holds_back(struct step *step, uint8_t role);
/* For display: until when `node`, which last failed at `failed_at`, leaves the attempts to the last
 * owner. INSTANT_PAST: it does not, or that is not known. */
struct instant retry_left_until(const struct member *m, uint8_t role, uint8_t node,
                                struct instant failed_at, struct instant now);

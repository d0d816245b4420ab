/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When and where a role that has failed is tried again.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

enum {
	/* No node waits longer than this after a failure of its own. */
	RETRY_LIMIT_S = 300,
	/* This many failures on each of two nodes suggest a shared cause. One on each may be
	 * chance. */
	RETRY_SHARED_FAILURES = 2,
	/* A role that follows another system keeps the shortest retry wait for this many failures,
	 * which together cover at least RETRY_LIMIT_S. */
	RETRY_FOLLOWING_FAILURES = 60,
};

/* Returns how long a node waits before it retries the role after this many failures. */
struct span retry_after(const struct setup_role *role, uint8_t failures);
/* Called when this node has become fit for the role. If the role follows another system, that
 * system has just arrived or become ready, so the earlier failures and their wait are forgotten. */
void retry_on_arrival(struct step *step, uint8_t role);
/* Whether the role keeps failing both here and on `peer`, so that a move would not help. */
bool retry_is_shared(const struct member *m, uint8_t role, uint8_t peer);
/* Whether this node leaves the next attempt to the last owner. */
bool retry_holds_back(struct step *step, uint8_t role);
/* For display: returns until when `node`, which last failed at `failed_at`, leaves the attempts to
 * the last owner. Returns INSTANT_PAST if the node does not, or if that is unknown. */
struct instant retry_left_until(const struct member *m, uint8_t role, uint8_t node,
                                struct instant failed_at, struct instant now);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Renewals: pages that repeat what their sender has signed, at a later time. Most pages are, and
 * the tag of the pair is proof enough for them. Knows no keys, and not what a page means.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/auth.h"
#include "proto/clock.h"
#include "proto/heartbeat.h"

/* The last page of one member whose signature was checked. All zero: there is none. */
struct renewal {
	struct auth_digest statement; /* what it says, without times and sequence numbers */
	uint64_t seq;
	struct instant until;
};

/* The signature of `page` was right at `now`; `lease` is that of the receiver. */
void renewal_begin(struct renewal *renewal, const struct heartbeat *page, struct span lease,
                   struct instant now);

/* Whether `page`, which wire_decode has made, only renews that one. */
bool renewal_covers(const struct renewal *renewal, const struct heartbeat *page,
                    struct instant now);

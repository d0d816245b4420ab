/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Renewals: pages that repeat what their sender has signed, at a later time. Most pages are, and
 * the tag of the pair is proof enough for them. Knows no keys, and not what a page means.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"

/* The real pages below a forged number look like replays: this is how many. */
enum { RENEWAL_AHEAD_MAX = 64 };

/* The last page of one member whose signature was checked. All zero: there is none. */
struct renewal {
	struct auth_digest statement; /* what it says, without times and sequence numbers */
	struct stamp stamp;
	struct span covers;
	struct instant until;
	bool saw_bare; /* a page without a signature came since */
};

/* What the page says, without times and sequence numbers. False: it is too large. */
bool renewal_statement(const struct heartbeat *page, struct auth_digest *statement);

/* The signature of `page` was right at `now`; `lease` is that of the receiver. A page that comes
 * after a later one changes nothing. */
void renewal_begin(struct renewal *renewal, const struct heartbeat *page, struct span lease,
                   struct instant now);

/* Whether `page`, which wire_decode has made, only renews that one. */
bool renewal_covers(const struct renewal *renewal, const struct heartbeat *page,
                    struct instant now);

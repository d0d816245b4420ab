/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Renewals are pages that repeat what their sender last signed, at a later time. Most pages are
 * renewals, and the pair tag is proof enough for them.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/session_keys.h"

/* A forged sequence number makes at most this many real pages look like replays. */
enum { RENEWAL_AHEAD_MAX = 64 };

/* The last page of one member whose signature was checked. All zero: there is none. */
struct renewal {
	struct auth_digest statement; /* what it says, without times and sequence numbers */
	struct stamp stamp;
	struct span covers;
	struct instant until;
	bool saw_bare; /* a page without a signature came since */
};

/* Records that the signature of `page` was valid at `now`; `lease` is the receiver's. A page that
 * was overtaken changes nothing. */
void renewal_begin(struct renewal *renewal, const struct heartbeat *page, struct span lease,
                   struct instant now);

/* Whether `page`, which wire_decode has made, only renews that one. */
bool renewal_covers(const struct renewal *renewal, const struct heartbeat *page,
                    struct instant now);

/* With receipts, nodes report which signature of a witness they checked last, so that a witness of
 * many clusters knows which pages it need not sign. */

struct admission;
struct member;

/* A witness's last statement, and who has checked it. Initially all zero. */
struct receipts {
	struct auth_digest statement; /* of its last page */
	uint64_t since_seq;           /* the first page of those in a row that said this */
	struct {
		uint64_t seq;         /* 0: none */
		struct instant until; /* renewals that leave before then arrive in time */
	} of[MEMBERS_MAX];
};

/* Adds the receipt for the first witness to a page of this member, if there is one, and room. */
void receipt_fill_page(const struct admission *admission, const struct setup *setup,
                       struct heartbeat *page, struct instant now);

/* Call for each admitted page, before the member steps on it. */
void receipts_hear(struct receipts *receipts, const struct member *m, uint8_t sender,
                   const struct heartbeat *page);

/* Whether all others will admit this page unsigned. Call for every page. */
bool receipts_cover(struct receipts *receipts, const struct member *m,
                    const struct session_keys pairs[MEMBERS_MAX], const struct heartbeat *page,
                    struct instant now);

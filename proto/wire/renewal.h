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
#include "proto/wire/session_keys.h"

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

/* --- receipt:
 * Receipts: a node tells a witness which of its signatures it has checked last. From them a witness
 * of many clusters knows which pages it need not sign. Knows no keys, and not what a page means.
 */

struct admission;
struct member;

/* What a witness has said, and who has checked it. All zero at first. */
struct receipts {
	struct auth_digest statement; /* of its last page */
	uint64_t since_seq;           /* the first page of those in a row that said this */
	struct {
		uint64_t seq;         /* 0: none */
		struct instant until; /* renewals that leave before then arrive in time */
	} of[MEMBERS_MAX];
};

/* Adds the receipt for the first witness to a page of this member, if there is one, and room. */
void receipt_say(const struct admission *admission, const struct setup *setup,
                 struct heartbeat *page, struct instant now);

/* A page of `sender` was let in, and the member has not heard it yet. */
void receipts_hear(struct receipts *receipts, const struct member *m, uint8_t sender,
                   const struct heartbeat *page);

/* Whether all others let this page of the member in without a signature. Asked of every page. */
bool receipts_cover(struct receipts *receipts, const struct member *m,
                    const struct pairing pairs[MEMBERS_MAX], const struct heartbeat *page,
                    struct instant now);

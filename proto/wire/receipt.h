/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Receipts: a node tells a witness which of its signatures it has checked last. From them a witness
 * of many clusters knows which pages it need not sign. Knows no keys, and not what a page means.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/member.h"
#include "proto/wire/admission.h"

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

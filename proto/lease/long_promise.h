/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a voter's disk knows of promises for roles with a long release, and what follows from that
 * after a reboot.
 */
#pragma once

#include <stdint.h>

#include "proto/lease/voter.h"
#include "proto/state/step.h"

/* Returns the longest promise that this member may have given for any role. */
struct span long_promise_longest(const struct member *m);
/* Returns the longest of these bounds. */
struct span long_promise_span(const struct long_promise *bounds);
/* Has what the bid needs written, and returns the longest promise that the disk allows for it now.
 * `what` is what the bid covers. */
struct span long_promise_request(struct step *step, uint8_t role, const struct bid *bid,
                                 const struct identities *what);
/* Returns whether the disk allows this member to vote for its own claim with this release. */
bool long_promise_is_stored(const struct member *m, uint8_t role, struct span release);
void long_promise_persisted(struct member *m, uint64_t write_seq);
/* Stores ahead what this member's own claims would need, and lets go of what is over. */
void long_promise_update(struct step *step);

/* Begins with what the disk and the earlier process know; either may be NULL. Call this once
 * abstain_until is set. */
void long_promise_begin(struct member *m, const struct durable *durable, const struct kept *kept);
/* Returns whether a promise for the role may be in force that this member does not remember. */
bool long_promise_is_forgotten(const struct member *m, uint8_t role);
/* Returns whether a promise that this member has forgotten may forbid a vote for the bid. */
bool long_promise_forbids(const struct member *m, uint8_t role, const struct bid *bid,
                          const struct identities *what);
/* Records that the bid has got this member's vote. */
void long_promise_voted(struct step *step, uint8_t role, const struct bid *bid);

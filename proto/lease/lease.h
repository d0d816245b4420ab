/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Until when a majority supports a claim, and its resources are proven to work.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Only the next four functions change claim.lease_end. It grows only by votes, or in hold.c. */

/* Renews the lease from the votes heard. Returns false if the lease has expired, which is final. */
bool lease_update(struct step *step, uint8_t role);
/* Makes the lease end at `end` at the latest. Shortening a lease is always safe. */
void lease_shorten(struct claim *claim, struct instant end);
/* Restores the lease end of the previous process on this boot, before the first step. */
void lease_restore(struct claim *claim, struct instant end);
/* Extends the lease to `end` without any votes. Only hold.c may call this. */
void lease_extend_alone(struct claim *claim, struct instant end);

/* Returns whether the lease also depends on proofs that the resources work (EVENT_WORKS). */
bool lease_needs_proofs(const struct claim *claim);
/* Returns until when a majority supports the claim without the vote of `voter`. */
struct instant lease_without(const struct step *step, uint8_t role, uint8_t voter);
uint32_t lease_votes(const struct step *step, uint8_t role);
/* Returns whether a majority supports the claim by votes for page `seq` of this incarnation or
 * later pages. If so, the lease rests only on such votes from now on. */
bool lease_rests_on(struct step *step, uint8_t role, uint64_t seq);
/* Handles EVENT_WORKS, a proof that the resources work. Proofs can end the lease earlier than a
 * majority allows, but never later. */
void lease_prove(struct step *step, uint8_t role, uint64_t epoch, struct instant at);
/* Logs why the lease has ended. */
void lease_log_over(struct step *step, uint8_t role);

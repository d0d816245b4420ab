/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A claim to a role of the setup that lists this member. Policy may call the functions of the first
 * group at any time; they return false, and change nothing, if the claim is in no state for it.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

void overdue_update(struct step *step, uint8_t role);
/* Handles EVENT_STOP_FAILED: reports that the role may still be running. */
void overdue_stop_failed(struct step *step, uint8_t role, uint64_t epoch);
/* Marks a role under release as possibly still running, as when the process that could prove it
 * down is about to exit. */
void overdue_give_up(struct step *step, uint8_t role);
/* Logs when `sender` begins or ceases to report that the role may still run there. `before` is the
 * sender's previous report. */
void overdue_hear(struct step *step, uint8_t sender, const struct peer_role_report *before,
                  const struct role_report *report);

/* Requests votes at a new epoch; a seeker starts over. Requires claim_is_stored. */
bool claim_seek(struct step *step, uint8_t role);
bool claim_withdraw(struct step *step, uint8_t role);
/* Makes a seeker the owner. The seeker must have a lease. */
bool claim_acquire(struct step *step, uint8_t role);
/* Starts the role's resources. Requires member_may_act, and that no operator has stopped the role
 * or paused the node. */
bool claim_start(struct step *step, uint8_t role);
/* Makes the owner give the role up; `successor` is a member id, or 0. The lease is renewed until
 * the resources are down. The resources stop at claim_stop, or when the lease expires. */
bool claim_release(struct step *step, uint8_t role, enum release_reason reason, uint64_t successor);
bool claim_stop(struct step *step, uint8_t role);
/* Returns whether the disk has the next epoch, the record and the promise that a claim would
 * state. */
bool claim_is_stored(const struct member *m, uint8_t role);

/* --- for member.c and the other trusted files */

void claim_begin(struct role *role, struct instant now);
/* Restores the claim of the previous process on this boot. The lease must be restored first. */
void claim_restore(struct role *role, bool holds, enum role_phase phase, struct instant now);
/* Renews the claim's lease. Call it in every step with a claim, before policy reads the claim. */
void claim_renew(struct step *step, uint8_t role);
/* Returns true if the lease has ended, and claim_expire must force the resources down. Call it
 * after policy has run. */
bool claim_is_expiring(struct step *step, uint8_t role);
void claim_expire(struct step *step, uint8_t role);
/* Reacts to a change of the voters: a seeker withdraws, and with `ends_lease` an owner loses its
 * lease. */
void claim_give_way(struct step *step, uint8_t role, bool ends_lease);
/* These handle EVENT_STARTED and EVENT_RELEASED. claim_released returns false if the event is for
 * another claim. */
void claim_started(struct step *step, uint8_t role, uint64_t epoch);
bool claim_released(struct step *step, uint8_t role, uint64_t epoch);

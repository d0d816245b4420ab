/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A claim to a role of the setup that lists this member. Policy may call the functions of the first
 * group at any time; they return false, and change nothing, if the claim is in no state for it.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void overdue_update(struct step *step, uint8_t role);
/* EVENT_STOP_FAILED. */
void overdue_stop_failed(struct step *step, uint8_t role, uint64_t epoch);
/* The process that could prove it ends now. */
void overdue_give_up(struct step *step, uint8_t role);
/* `before`: what was last heard of the role from `sender`. */
void overdue_hear(struct step *step, uint8_t sender, const struct peer_role_report *before,
                  const struct role_report *report);

/* Requests votes at a new epoch; a seeker starts over. Needs claim_is_stored. */
bool claim_seek(struct step *step, uint8_t role);
bool claim_withdraw(struct step *step, uint8_t role);
/* A seeker becomes the owner. Needs a lease. */
bool claim_acquire(struct step *step, uint8_t role);
/* Starts the resources. Needs member_may_act, and that no operator has stopped the role or paused
 * the node. */
bool claim_start(struct step *step, uint8_t role);
/* An owner gives the role up; `successor` is a member id, or 0. The lease is renewed until the
 * resources are down. They stop at claim_stop, or when the lease expires. */
bool claim_release(struct step *step, uint8_t role, enum release_reason reason, uint64_t successor);
bool claim_stop(struct step *step, uint8_t role);
/* Whether the disk has the next epoch, the record and the promise that a claim would state. */
bool claim_is_stored(const struct member *m, uint8_t role);

/* --- for member.c and the other trusted files */

void claim_begin(struct role *role, struct instant now);
/* The claim of the previous process on this boot, after its lease was restored. */
void claim_restore(struct role *role, bool holds, enum role_phase phase, struct instant now);
/* In every step with a claim, before policy looks at it. */
void claim_renew(struct step *step, uint8_t role);
/* After policy. True: the lease has ended, and claim_expire must force the resources down. */
bool claim_is_expiring(struct step *step, uint8_t role);
void claim_expire(struct step *step, uint8_t role);
/* The voters have changed: a seeker withdraws; with `ends_lease` an owner loses its lease. */
void claim_give_way(struct step *step, uint8_t role, bool ends_lease);
/* EVENT_STARTED and EVENT_RELEASED. False: the event is for another claim. */
void claim_started(struct step *step, uint8_t role, uint64_t epoch);
bool claim_released(struct step *step, uint8_t role, uint64_t epoch);

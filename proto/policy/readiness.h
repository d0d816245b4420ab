/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether a node could acquire or keep a role, by its own report. Constraints, enum unfit and
 * `disarm` are left to the caller. Roles are indexes in setup.roles, and sets of members have a bit
 * for each index in setup.members. The queries change nothing.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/*
 * Whether `node`, which may be this member, could acquire the role if the members in `down` failed
 * now. `owner` may be NO_MEMBER. With down == 0 and another owner it is a planned move: that owner
 * votes and is not fenced, and a node whose disk fails is refused although it might succeed.
 */
enum readiness readiness_to_acquire(const struct member *m, uint8_t role, uint8_t node,
                                    uint8_t owner, uint16_t down, struct instant now);
/* Whether `owner` would keep its lease. */
enum readiness readiness_to_keep(const struct member *m, uint8_t role, uint8_t owner, uint16_t down,
                                 struct instant now);
/* Whether a fenced role cannot go to `node` because another voter cannot store its vote. */
bool readiness_lacks_stored_votes(const struct member *m, uint8_t role, uint8_t node);
/* The members whose failing disks would keep `owner` from committing a new in-sync set then. */
uint16_t readiness_blocking_disks(const struct member *m, uint8_t owner, uint16_t down);
/* How many votes `node` could get then, its own included. */
uint8_t readiness_votes(const struct member *m, uint8_t node, uint16_t down);
/* UNFIT_DISK or UNFIT_QUORUM if `node` cannot acquire the role whatever the others do; otherwise
 * UNFIT_NOT. Never UNFIT_QUORUM for this member, whose candidacy counts the votes itself. */
enum unfit readiness_unfit(const struct member *m, uint8_t role, uint8_t node);
/* Whether `node` is unfit only because of a [match], its clock or its version. It acquires the role
 * when no other node can, but accepts no planned move. */
bool readiness_yields(const struct member *m, uint8_t role, uint8_t node, struct instant now);
/* The agents for `target` failed their last test or their last run, or there is none. */
bool readiness_cannot_fence(const struct member *m, uint8_t target);

/* For the other steps of a member: */

/* EVENT_WRITES. */
void readiness_hear_writes(struct step *step, const struct event *event);
/* The newest page of `sender`. */
void readiness_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Renews this member's own report, which the next heartbeat carries. */
void readiness_update(struct step *step);
/* For role_report.readiness. */
enum readiness readiness_of_role(const struct member *m, uint8_t role, struct instant now);

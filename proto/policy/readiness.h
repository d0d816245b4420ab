/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges whether a node could acquire or keep a role, by the node's own report. Constraints, enum
 * unfit and `disarm` are left to the caller. Roles are indexes in setup.roles, and sets of members
 * have a bit for each index in setup.members. The queries change nothing.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/*
 * Returns whether `node`, which may be this member, could acquire the role if the members in `down`
 * failed now. `owner` may be NO_MEMBER. With down == 0 and another owner, the question is about a
 * planned move: that owner votes and is not fenced, and a node whose disk fails is refused although
 * it might succeed.
 */
enum condition_code readiness_to_acquire(const struct member *m, uint8_t role, uint8_t node,
                                         uint8_t owner, uint16_t down, struct instant now);
/* Returns whether `owner` would keep its lease if the members in `down` failed now. */
enum condition_code readiness_to_keep(const struct member *m, uint8_t role, uint8_t owner,
                                      uint16_t down, struct instant now);
/* Returns whether `node` could get the votes now that the owner `lost`, if any, is gone. */
bool readiness_is_electable(const struct member *m, uint8_t role, uint8_t node, uint8_t lost,
                            struct instant now);
/* Returns the members whose failing disks would keep `owner` from committing a new in-sync set if
 * the members in `down` failed. */
uint16_t readiness_blocking_disks(const struct member *m, uint8_t owner, uint16_t down);
/* Returns how many votes `node` could get, including its own, if the members in `down` failed. */
uint8_t readiness_votes(const struct member *m, uint8_t node, uint16_t down);
/* Returns why `node` cannot acquire the role whatever the others do, or CONDITION_NONE. This member
 * never lacks a quorum here, because its candidacy counts the votes itself. */
enum condition_code readiness_bar(const struct member *m, uint8_t role, uint8_t node);
/* Returns true if `node` is unfit only because of a [match], its clock or its version. Such a node
 * acquires the role when no other node can, but accepts no planned move. */
bool readiness_yields(const struct member *m, uint8_t role, uint8_t node, struct instant now);
/* Returns true if `target` has no fence agent, or if its agents failed their last test or run. */
bool readiness_cannot_fence(const struct member *m, uint8_t target);

/* The remaining functions keep the readiness reports up to date during a member's step. */

/* Handles EVENT_WRITES, which reports whether this member's writes succeed. */
void readiness_hear_writes(struct step *step, const struct event *event);
/* Records the readiness that `sender` reports in its newest page. */
void readiness_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Renews this member's own report, which the next heartbeat carries. */
void readiness_update(struct step *step);
/* Returns this member's readiness for the role, for role_report.no_takeover. */
enum condition_code readiness_of_role(const struct member *m, uint8_t role, struct instant now);

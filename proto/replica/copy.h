/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The local copy of a replicated role: whether it is current, and which primary it follows. `role`
 * is always an index into setup.roles.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns whether the role has replicated data, and this node a copy of it. */
bool copy_is_here(const struct member *m, uint8_t role);
/* Returns the members of the newest known in-sync set. Returns 0 if there is no set, or if a forced
 * quorum may have lost a later set. */
uint16_t copy_set_members(const struct member *m, uint8_t role);
/* Returns the last report of `peer` on the role, or NULL if the peer is unreachable. The result is
 * valid until the next step. */
const struct role_report *copy_report_of(const struct member *m, uint8_t role, uint8_t peer,
                                         struct instant now);
/* Returns the other node whose copy is the primary at the newest known epoch, or NO_MEMBER. */
uint8_t copy_primary(const struct member *m, uint8_t role, struct instant now);
/* Returns what `primary` last reported about the local copy, or NULL. The result is valid until the
 * next step. */
const struct replica_report *copy_seen_by(const struct member *m, uint8_t role, uint8_t primary);

/* The other nodes whose copies stand in the way of seeding the local copy, as sets of members. */
struct seed_obstacles {
	uint16_t pending; /* the nodes whose drivers are about to report */
	/* the nodes that are unreachable, or whose drivers cannot tell what data they have */
	uint16_t unseen;
	uint16_t seeded; /* the nodes that have data with an id */
	uint16_t used;   /* the nodes that have data without an id, which may be user data */
};
struct seed_obstacles copy_seed_obstacles(const struct member *m, uint8_t role, struct instant now);

/* Returns whether another node reports a maintenance of the role. */
bool copy_is_in_maintenance(const struct member *m, uint8_t role, struct instant now);
/* Returns whether an operator's command needs the local copy to be outside the in-sync set. */
bool copy_is_withdrawing(const struct member *m, uint8_t role);
bool copy_is_rolled_back(const struct member *m, uint8_t role);
bool copy_needs_rebuild(const struct member *m, uint8_t role);
/* Returns whether the copy needs a rebuild, but has user data that no operator has given up. */
bool copy_is_spared(const struct member *m, uint8_t role);
/* Records that an operator asks to accept a loss of the role's data. If that leads to a new data
 * id, the loss includes the present data of this copy. */
void copy_ask_waiver(struct member *m, uint8_t role);
/* Returns whether the copy is stopped, and its driver asks for permission to rewind it at start. */
bool copy_rewinds_at_start(const struct member *m, uint8_t role);
/* Returns whether the local copy is in the in-sync set, and is still the copy that was put there
 * (rule R1 in in_sync.c). */
bool copy_is_current(const struct member *m, uint8_t role);
/* Returns whether the local copy is current, and runs as a replica or is a stopped primary. */
bool copy_is_promotable(const struct member *m, uint8_t role);
/* Returns whether another asynchronous copy has, or may have, writes that this one lacks. */
bool copy_may_be_behind(const struct member *m, uint8_t role, struct instant now);
/* Returns whether the local copy's last status is older than the last writes of another primary. */
bool copy_status_is_old(const struct member *m, uint8_t role);
/* Returns whether the local copy keeps this node from owning the role. The result is false for a
 * role without replicated data. */
bool copy_is_unfit(const struct member *m, uint8_t role, struct instant now);

/* Handles EVENT_COPY, the driver's status of the local copy. */
void copy_hear(struct step *step, uint8_t role, const struct copy_status *status);
/* Records that the role's resources are down, so the copy no longer counts as a primary. */
void copy_released(struct member *m, uint8_t role);
/* Records that an operator has acknowledged the data that the driver kept aside. Returns false if
 * no such data is reported. */
bool copy_clear(struct member *m, uint8_t role);
/* Updates the state of the local copy. Call it in every step. */
void copy_update(struct step *step, uint8_t role);
/* Returns a random number that is neither 0 nor `old`. */
uint32_t copy_draw(struct step *step, uint32_t old);
/* Fills in the report on the local copy, except for `replicas`. */
void copy_fill_report(const struct member *m, uint8_t role, struct copy_report *report);

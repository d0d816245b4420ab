/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The local copy of a replicated role: what it is worth, and whom it follows. `role` is one of the
 * setup.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* Whether the role has replicated data, and this node a copy of it. */
bool copy_is_here(const struct member *m, uint8_t role);
/* The newest known set; 0 if there is none, or a forced quorum may have lost a later one. */
uint16_t copy_set_members(const struct member *m, uint8_t role);
/* What `peer` last said of the role, if it is reachable; else NULL. Valid until the next step. */
const struct role_report *copy_report_of(const struct member *m, uint8_t role, uint8_t peer,
                                         struct instant now);
/* The other node whose copy is the primary at the newest known epoch; NO_MEMBER: none. */
uint8_t copy_primary(const struct member *m, uint8_t role, struct instant now);
/* What `primary` last said of the local copy; NULL: nothing. Valid until the next step. */
const struct replica_report *copy_seen_by(const struct member *m, uint8_t role, uint8_t primary);

/* What the copies on the other nodes mean for a seed of the local one, as sets of members. */
struct seed_obstacles {
	uint16_t pending; /* their drivers are about to report */
	uint16_t unseen;  /* they are unreachable, or their drivers cannot tell what they have */
	uint16_t seeded;  /* they have data with an id */
};
struct seed_obstacles copy_seed_obstacles(const struct member *m, uint8_t role, struct instant now);

/* Whether another node reports a maintenance of the role. */
bool copy_is_in_maintenance(const struct member *m, uint8_t role, struct instant now);
/* Whether an operator's command needs the copy to be outside the set. */
bool copy_is_withdrawing(const struct member *m, uint8_t role);
bool copy_is_rolled_back(const struct member *m, uint8_t role);
bool copy_needs_rebuild(const struct member *m, uint8_t role);
/* Whether the copy is stopped, and its driver asks for leave to rewind it as it starts. */
bool copy_rewinds_at_start(const struct member *m, uint8_t role);
/* R1: it is in the set, and is the copy that was put there. */
bool copy_is_current(const struct member *m, uint8_t role);
/* It is current, and runs as a replica or is a stopped primary. */
bool copy_is_promotable(const struct member *m, uint8_t role);
/* Whether another asynchronous copy has, or may have, writes that this one lacks. */
bool copy_may_be_behind(const struct member *m, uint8_t role, struct instant now);
/* Whether its last status is older than the last writes of another primary. */
bool copy_status_is_old(const struct member *m, uint8_t role);
/* Whether the data keeps this node from owning the role; false for a role without any. */
bool copy_is_unfit(const struct member *m, uint8_t role, struct instant now);

/* EVENT_COPY. */
void copy_hear(struct step *step, uint8_t role, const struct copy_status *status);
/* The resources of the role are down. */
void copy_released(struct member *m, uint8_t role);
/* An operator has taken note of what was kept aside. Returns false if nothing is reported. */
bool copy_clear(struct member *m, uint8_t role);
/* In every step. */
void copy_update(struct step *step, uint8_t role);
/* A random number that is neither 0 nor `old`. */
uint32_t copy_draw(struct step *step, uint32_t old);
/* All but `replicas`. */
void copy_fill_report(const struct member *m, uint8_t role, struct copy_report *report);

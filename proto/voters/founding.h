/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The founding (bootstrap) of a cluster. Sets of members have a bit for each index in
 * setup.members.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Founds the cluster if this member is the founder and no member is missing. */
void founding_update(struct step *step);
/* Returns the members that a member without a cluster waits for: those that it does not know to be
 * without a cluster too, or else the founder. The set is empty only on the founder. */
uint16_t founding_awaited(const struct member *m, struct instant now);
/* Returns the cluster that a forced quorum continues: the one that this member belongs to or has
 * heard of. If there is none, the force founds a cluster, and the id is newly drawn. */
uint64_t founding_cluster_id(struct step *step);

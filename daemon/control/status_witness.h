/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document says of the store of a passive witness.
 */
#pragma once

#include "daemon/control/status_role.h"

/* Adds "witness" to the object of a member: null unless it is a passive one. */
void status_witness(cJSON *member, cJSON *causes, const struct status_sources *from, uint8_t index,
                    struct instant now);
/* Adds a sentence to the list if a passive witness has no vote: what brings it back. */
void status_witness_no_vote(cJSON *list, const struct status_sources *from, struct instant now);

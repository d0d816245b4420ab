/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Suspended failover, and leases that rest on the configuration in place of a majority.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

bool disarm_is_on(const struct member *m, struct instant now);
/* Whether a hold that was ended or replaced still keeps this node from the roles of others, because
 * some node has not confirmed that. */
bool disarm_binds(const struct member *m, struct instant now);
/* Whether an owner may keep a role of this member without a majority. */
bool disarm_keeps(const struct member *m, struct instant now);
/* An operator typed disarm or arm on this member. */
void disarm_requested(struct step *step, const struct event *event);
/* Adopts what a fresh page reports if it is newer. */
void disarm_hear(struct step *step, const struct heartbeat *page);
void disarm_say(const struct member *m, struct instant now, struct heartbeat *page);
void disarm_update(struct step *step);
/* Whether no later owner than this member is known. */
bool disarm_owned_last(const struct role *role);

/* After lease_update has returned true. */
void hold_alone(struct step *step, uint8_t role);

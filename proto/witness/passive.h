/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The vote of a passive witness: a record in a store with compare-and-swap.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Initializes the witness's state. `version` is the highest version that an earlier incarnation of
 * this member read, as stored on disk. */
void passive_begin(struct member *m, uint64_t version);
/* Returns the unheard node that renews the witness's vote for the role, or NO_MEMBER. That node is
 * usually the owner. */
uint8_t passive_owner(const struct member *m, uint8_t role, struct instant now);
/* Returns whether the witness's newest votes have no plausible entry for the role. */
bool passive_is_missing(const struct member *m, uint8_t role);
/* Returns whether another machine keeps writing to the store with this member's key. */
bool passive_suspects_clone(const struct member *m, struct instant now);
/* Handles EVENT_WITNESS, the answer of the witness's store. */
void passive_hear(struct step *step, const struct event *event);
/* Notes that the sender of `page` has no claim to the role, and so runs none of its resources. */
void passive_hear_none(struct step *step, uint8_t role, const struct heartbeat *page);
void passive_hear_off(struct step *step, uint8_t role, const struct fence_news *news);
/* Asks the witness when a request is due. Call it after heartbeat_update, whose pages a request
 * refers to. */
void passive_update(struct step *step);

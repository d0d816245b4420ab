/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The vote of a passive witness: a record in a store with compare-and-swap.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* `version`: the highest that an earlier incarnation of this member read, as its disk has it. */
void passive_begin(struct member *m, uint64_t version);
/* The unheard node that renews the witness's vote for the role; NO_MEMBER: none. As a rule that is
 * the owner. */
uint8_t passive_owner(const struct member *m, uint8_t role, struct instant now);
/* Whether the newest votes say nothing of the role that can be meant. */
bool passive_is_missing(const struct member *m, uint8_t role);
/* Whether another machine keeps writing to the store with this member's key. */
bool passive_suspects_clone(const struct member *m, struct instant now);
/* EVENT_WITNESS. */
void passive_hear(struct step *step, const struct event *event);
/* The sender of `page` has no claim to the role, so that nothing of it is up there. */
void passive_hear_none(struct step *step, uint8_t role, const struct heartbeat *page);
void passive_hear_off(struct step *step, uint8_t role, const struct fence_news *news);
/* Asks the witness when that is due; after heartbeat_update, whose pages a request refers to. */
void passive_update(struct step *step);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asks a fence agent whether a silent owner is off already.
 */
#pragma once

#include "proto/state/step.h"

/* Returns the node that policy expects to get the role if `owner` lost it. The result only decides
 * which node queries the fence agent. */
typedef uint8_t next_owner_fn(const struct member *m, uint8_t role, uint8_t owner,
                              struct instant now);

/* Starts the power status queries that are due. Call it after fence_update. */
void power_status_update(struct step *step, next_owner_fn *next_owner);
/* Handles EVENT_STATUS, the answer to a power status query. */
void power_status_hear(struct step *step, const struct event *event);
/* Notes a page from `sender` in `incarnation` that echoes what this member sent at `echoed_at`. A
 * fence agent that had reported the sender off before that time is not queried again. */
void power_status_hear_page(struct step *step, uint8_t sender, uint32_t incarnation,
                            struct instant echoed_at);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether failover is suspended in the whole cluster, by `maintenance --cluster`.
 */
#pragma once

#include <stdbool.h>

#include "proto/state/step.h"

bool disarm_is_on(const struct member *m, struct instant now);
/* An operator began or ended it on this member. */
void disarm_requested(struct step *step, const struct event *event);
/* Adopts what a fresh page reports if it is newer. */
void disarm_hear(struct step *step, const struct heartbeat *page);
void disarm_fill_page(const struct member *m, struct instant now, struct heartbeat *page);
/* Logs its expiry. */
void disarm_update(struct step *step);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether failover is suspended in the whole cluster, by `maintenance --cluster`.
 */
#pragma once

#include "proto/state/step.h"

bool disarm_is_on(const struct member *m, struct instant now);
/* Handles an operator's command on this member to suspend or resume failover. */
void disarm_requested(struct step *step, const struct event *event);
/* Adopts the suspension of failover that a fresh page reports, if it is newer. */
void disarm_hear(struct step *step, const struct heartbeat *page);
void disarm_fill_page(const struct member *m, struct instant now, struct heartbeat *page);
/* Logs when the suspension of failover expires. */
void disarm_update(struct step *step);

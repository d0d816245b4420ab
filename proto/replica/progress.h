/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How far a replica is behind its primary, from the statuses of the primary alone.
 */
#pragma once

#include <stdint.h>

#include "proto/state/copy_state.h"

/* Begins to track a replica with the first status of a primary. In all these functions, `member` is
 * the index of the replica. */
void progress_begin(struct progress *progress, const struct copy_status *status, uint8_t member);
/* Updates a replica's progress. Call it with each status of the primary, including the first. */
void progress_hear(struct progress *progress, const struct copy_status *status, uint8_t member);
/* Forgets that the primary was seen waiting for the replica, because an order that omits the
 * replica may be in progress. */
void progress_doubt(struct progress *progress);
/* Returns the replica's lag as of the primary's last status. */
struct span progress_lag(const struct progress *progress, const struct copy_status *status);

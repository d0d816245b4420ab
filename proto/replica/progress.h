/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How far a replica is behind its primary, from the statuses of the primary alone.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/copy_state.h"

/* The first status of a primary. `member` is the index of the replica, here and below. */
void progress_begin(struct progress *progress, const struct copy_status *status, uint8_t member);
/* Each status, including the first. */
void progress_hear(struct progress *progress, const struct copy_status *status, uint8_t member);
/* What the primary was seen to wait for counts no longer: an order without the replica may be
 * under way. */
void progress_doubt(struct progress *progress);
/* As of the last status. */
struct span progress_lag(const struct progress *progress, const struct copy_status *status);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How long a replica that was too slow has to keep up before the primary waits for it again.
 */
#pragma once

#include "proto/state/copy_state.h"

/* Records that writes have waited for the replica for longer than max_lag. */
void probation_note_stall(struct probation *probation, struct instant now);
/* Records whether a status of the primary shows the replica within max_lag. */
void probation_hear(struct probation *probation, bool keeps_up, struct span max_lag,
                    struct instant now);
/* Ends the present wait. The stalls so far still lengthen the next one. */
void probation_end(struct probation *probation);
/* Returns how much longer the replica has to keep up; 0 if it may join the in-sync set. */
struct span probation_left(const struct probation *probation, struct span max_lag,
                           struct instant now);

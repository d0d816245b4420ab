/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a node from starting a role while a member that cannot own the role may still run a part of
 * it. Such a member holds no votes, so only its reports can make the other nodes wait.
 */
#pragma once

#include "proto/state/step.h"

/* Returns true if this node has to wait for another member's orphaned resources before it requests
 * votes for role `r` of its setup. If so, the step wakes up when the report expires. */
bool orphan_blocks_start(struct step *step, uint8_t r);

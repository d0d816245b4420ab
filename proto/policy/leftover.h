/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a node from starting a role while a member that cannot own it may still run a part of it.
 * Such a member holds no votes, so only its reports can make the others wait.
 */
#pragma once

#include "proto/state/step.h"

/* Whether this node has to wait before it asks for role `r` of its setup. If so, the step wakes up
 * when the report expires. */
bool leftover_hinders(struct step *step, uint8_t r);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this member may own: what retire.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* Holds a role that is retired, under a lease: gives it up as soon as it is known to whom. */
void retire_update(struct step *step, uint8_t role);
/* Whether a role that was up before this daemon began can be released to a known successor that can
 * have it at once; after a lease it is in any case. */
bool retire_may_begin(struct step *step, uint8_t role);

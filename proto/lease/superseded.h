/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Later owners: what superseded.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Ends the lease of a claim when a later owner is known. */
void superseded_update(struct step *step, uint8_t role);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Leases that rest on the configuration in place of a majority.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* After lease_update has returned true. */
void hold_alone(struct step *step, uint8_t role);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Leases that rest on the configuration in place of a majority.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Renews the lease of an owner without a majority, for `no_quorum = hold`. Call it after
 * lease_update has returned true. */
void hold_alone(struct step *step, uint8_t role);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The [fence NODE] sections: their rules, and what they imply for a node.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "config/rules.h"

/* The agent that is asked whether the member is already off, or NULL. */
const struct config_fence *fences_for_status(const struct config *config, uint8_t member);
/* Fills in the fencing fields of the setup. */
void fences_complete(struct config *config);

extern const struct rule fence_rules[];

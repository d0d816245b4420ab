/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What follows from the sections [fence NODE] of a node taken together.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "config/rules.h"

/* The one agent that is asked whether the member is off already; NULL: none may be. */
const struct config_fence *fences_for_status(const struct config *config, uint8_t member);
/* Fills in what the protocol needs to know of them. */
void fences_complete(struct config *config);

extern const struct rule fence_rules[];

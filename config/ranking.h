/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives what the protocol needs to know about the probes that rank or bar nodes.
 */
#pragma once

#include "config/config.h"

/* Sets probes_nodes and penalty_wait of each role, and penalty_wait of each resource. */
void ranking_find(struct config *config);

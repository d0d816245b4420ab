/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the protocol needs to know of the probes of the node.
 */
#pragma once

#include "config/config.h"

/* Sets probes_nodes and penalty_wait of each role, and penalty_wait of each resource. */
void ranking_find(struct config *config);

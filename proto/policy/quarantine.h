/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Nodes that keep dropping out of the cluster.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns how much longer `node`, which may be this member, is in quarantine, or 0 if it is not. */
struct span quarantine_left(const struct member *m, uint8_t node, struct instant now);
/* Adopts the dropout count in a fresh page if that count is newer. Call it after peers_receive. */
void quarantine_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Counts a dropout for each node that has returned. Call it after peers_update. */
void quarantine_update(struct step *step);
/* Forgets this node's dropouts at an operator's request. Returns true if the node was in
 * quarantine. */
bool quarantine_clear(struct step *step);
/* Adds the dropout report about one node to the page, if there is room. The nodes take turns. */
void quarantine_fill_page(struct member *m, struct instant now, struct heartbeat *page);

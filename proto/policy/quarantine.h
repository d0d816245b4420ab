/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Nodes that keep dropping out of the cluster.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* How much longer `node`, which may be this member, is in quarantine; 0: it is not. */
struct span quarantine_left(const struct member *m, uint8_t node, struct instant now);
/* Adopts what a fresh page reports if it is newer; after peers_receive. */
void quarantine_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Counts the nodes that have returned; after peers_update. */
void quarantine_update(struct step *step);
/* An operator trusts this node: its dropouts are forgotten. True: it was in quarantine. */
bool quarantine_clear(struct step *step);
/* Adds the report about one node, each in turn, if the page has room. */
void quarantine_fill_page(struct member *m, struct instant now, struct heartbeat *page);

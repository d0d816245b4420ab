/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Questions about the set of voters. Sets of members have a bit for each index in setup.members.
 */
#pragma once

#include "proto/state/step.h"
bool voters_include(const struct member *m, uint8_t member);
/* How many of these members are among the voters. */
uint8_t voters_among(const struct member *m, uint16_t members, const struct voters *voters);
/* It neither grants nor renews a vote: it is a voter of a forced generation that it has
 * not opened. */
bool membership_is_closed(const struct member *m);
/* Whether this member has founded or joined a cluster, and has stored that. */
bool membership_has_cluster(const struct member *m);
/* The peer is in this generation, and its section has arrived if it sends one. */
bool membership_knows(const struct member *m, uint8_t peer);
bool membership_is_storing(const struct member *m);

/* Of two nodes without a third vote; see two_node.c. */
bool two_node_can_be_current(const struct member *m);
/* This node is one of two voters, and may continue without the other. */
bool two_node_may_continue(const struct member *m);
/* No page may be sent. */
bool two_node_is_mute(const struct member *m);

/* Whether this member has learned from a peer that knows all of earlier generations. */
bool handover_is_vouched(const struct member *m);

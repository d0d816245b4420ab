/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Questions about the set of voters. Sets of members have a bit for each index in setup.members.
 */
#pragma once

#include "proto/state/step.h"
bool voters_include(const struct member *m, uint8_t member);
/* Returns how many of `members` are among the voters. */
uint8_t voters_among(const struct member *m, uint16_t members, const struct voters *voters);
/* Returns whether this member neither grants nor renews votes, because it is a voter of a forced
 * generation that it has not opened yet. */
bool membership_is_closed(const struct member *m);
/* Returns whether this member has founded or joined a cluster, and has stored that. */
bool membership_has_cluster(const struct member *m);
/* Returns whether the peer is in this generation, and its generation section has arrived if it
 * sends one. */
bool membership_knows(const struct member *m, uint8_t peer);
bool membership_is_storing(const struct member *m);

/* Returns whether this node can be current in a two-node cluster without a third vote; see
 * two_node.c. */
bool two_node_can_be_current(const struct member *m);
/* Returns whether this node is one of two voters, and may continue without the other. */
bool two_node_may_continue(const struct member *m);
/* Returns whether this node of a pair must send no page, because it is storing the generation in
 * which it continues alone. */
bool two_node_is_mute(const struct member *m);

/* Returns whether this member has learned from a peer that knows everything about earlier
 * generations. */
bool handover_is_vouched(const struct member *m);

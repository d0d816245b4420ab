/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Predicates of rules about votes. For the table of rules.c.
 */
#pragma once

#include "config/rules.h"

bool has_no_voter(const struct subject *on, struct evidence *evidence);
bool voters_are_even(const struct subject *on, struct evidence *evidence);
bool voter_is_single(const struct subject *on, struct evidence *evidence);
/* Of two_node = yes. */
bool nodes_are_not_two(const struct subject *on, struct evidence *evidence);
bool pair_lacks_vote(const struct subject *on, struct evidence *evidence);
bool pair_lacks_fence(const struct subject *on, struct evidence *evidence);
/* Of dynamic quorum. */
bool dynamic_is_hasty(const struct subject *on, struct evidence *evidence);
bool dynamic_is_idle(const struct subject *on, struct evidence *evidence);
bool floor_is_idle(const struct subject *on, struct evidence *evidence);
bool floor_is_out_of_reach(const struct subject *on, struct evidence *evidence);
bool floor_is_one(const struct subject *on, struct evidence *evidence);

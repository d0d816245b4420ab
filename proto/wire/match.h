/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which nodes of a role differ from the others in something that should be the same on all of them,
 * or be another on each. Every member comes to the same answer from the same reports. Knows no
 * files and no names.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/wire/reports.h"

struct match_node {
	uint64_t id;
	const struct match_report *report; /* NULL: it says nothing, and is not judged */
	bool is_fit;                       /* it could own the role now, or does */
};

/* Sets of nodes: bit i is node i. */
struct match_verdict {
	uint16_t good;       /* those the others are compared with, and what agrees with them */
	uint16_t odd;        /* what they have does not agree with that */
	uint16_t missing;    /* they have nothing there */
	uint16_t unreadable; /* they cannot say */
};

/* `nodes` are those of the role, best first; `owner` is the index of the one that owns it, or
 * `count`. The owner is good if it has the thing at all; where nobody owns the role, it is the
 * largest group of nodes that agree, of two as large the one of the better node. `differ`: two that
 * are equal do not agree. */
struct match_verdict match_judge(const struct match_node *nodes, uint8_t count, uint8_t owner,
                                 bool differ);

/* Whether node `self` has to leave the role to another: it does not agree, and one that is good
 * could own the role. So there is always a node left that may. */
bool match_yields(const struct match_verdict *verdict, const struct match_node *nodes,
                  uint8_t count, uint8_t self);

/* How far the clocks of members are from the one in the middle, by which the majority goes.
 * `offsets` are in ms against the same clock, and are replaced. With an even number, the slower of
 * the two in the middle counts. */
void match_clocks(int64_t offsets[MEMBERS_MAX], uint8_t count);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges the reports of a [match]: which nodes of a role deviate in something that should be equal,
 * or different, on all of them. Every member gets the same result from the same reports.
 */
#pragma once

#include <stdint.h>

#include "proto/wire/reports.h"

struct match_node {
	uint64_t id;
	/* NULL if the node has not reported, and is not judged */
	const struct match_report *report;
	bool is_fit; /* the node owns the role, or could own it now */
};

/* The result of comparing a [match], as sets of nodes: bit i is node i. */
struct match_verdict {
	uint16_t good;       /* the reference node, and the nodes that agree with it */
	uint16_t odd;        /* the nodes that disagree with the reference */
	uint16_t missing;    /* the nodes that lack the compared item */
	uint16_t unreadable; /* the nodes that cannot read the compared item */
};

/* Compares the reports of a role's `nodes`, which are listed best first. `owner` is an index, or
 * `count` for none. The owner is the reference if it has the compared item at all; without an owner
 * the reference is the largest group that agrees, with ties going to the better node. With
 * `differ`, equal nodes disagree. */
struct match_verdict match_judge(const struct match_node *nodes, uint8_t count, uint8_t owner,
                                 bool differ);

/* Returns whether `self` must leave the role to another node: it disagrees, and a good node could
 * own the role. So one candidate always remains. */
bool match_yields(const struct match_verdict *verdict, const struct match_node *nodes,
                  uint8_t count, uint8_t self);

/* Replaces `offsets`, in ms against a common clock, by their distance from the median. Of an even
 * number, the slower middle clock is the median. */
void match_clocks(int64_t offsets[MEMBERS_MAX], uint8_t count);

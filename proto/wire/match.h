/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges the reports of a [match]: which nodes of a role deviate in something that should be equal,
 * or different, on all of them. Every member gets the same result from the same reports.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/wire/reports.h"

struct match_node {
	uint64_t id;
	const struct match_report *report; /* NULL: no report, not judged */
	bool is_fit;                       /* it could own the role now, or does */
};

/* Sets of nodes: bit i is node i. */
struct match_verdict {
	uint16_t good;       /* the reference, and those that agree with it */
	uint16_t odd;        /* these disagree with the reference */
	uint16_t missing;    /* they have nothing there */
	uint16_t unreadable; /* they cannot say */
};

/* `nodes` are those of the role, best first; `owner` is an index, or `count`. The owner is the
 * reference if it has the subject at all; without an owner it is the largest group that agrees,
 * with ties going to the better node. With `differ`, equal nodes disagree. */
struct match_verdict match_judge(const struct match_node *nodes, uint8_t count, uint8_t owner,
                                 bool differ);

/* Whether `self` must leave the role to another node: it disagrees, and a good node could own the
 * role. So one candidate always remains. */
bool match_yields(const struct match_verdict *verdict, const struct match_node *nodes,
                  uint8_t count, uint8_t self);

/* Replaces `offsets`, in ms against a common clock, by their distance from the median. Of an even
 * number, the slower middle clock is the median. */
void match_clocks(int64_t offsets[MEMBERS_MAX], uint8_t count);

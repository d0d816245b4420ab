/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a node tells the others about the hosts that answer it on a network of the clients. No vote
 * depends on it; see proto/policy/reach.c.
 */
#pragma once

#include <stdint.h>

#include "proto/base/ip_address.h"

enum reach_state {
	REACH_OWN,     /* the sender's own address */
	REACH_ANSWERS, /* the address has just answered, as it has done for a while */
	REACH_UNSURE,
	REACH_SILENT,
};

enum { REACH_STATES = REACH_SILENT + 1, REACH_ENTRIES_MAX = 6, REACH_REPORTS_PER_PAGE = 4 };

struct reach_entry {
	struct address address;
	enum reach_state state;
};

struct reach_report {
	struct address network; /* the address of some role, which identifies the network */
	/* The sender misses an answer, and asks the others to try the first entry. */
	bool is_troubled;
	uint8_t count;
	struct reach_entry entries[REACH_ENTRIES_MAX]; /* of the same family as `network` */
};

/* How one of two nodes alone stands on the clients' networks while it misses its partner. */
enum side {
	SIDE_UNKNOWN,     /* no host but the partner is known to answer */
	SIDE_WORKS_ALONE, /* other hosts answer, but the partner's role has stopped answering */
	SIDE_WORKS,
	SIDE_DOUBTED, /* hosts that used to answer have not done so since the partner fell silent */
};
enum { SIDES = SIDE_DOUBTED + 1 };

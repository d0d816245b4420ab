/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Voters that change while the world runs: what operators do for that, and the promise that a
 * generation has one set of voters, which differs from the one before by one at most. Sets of hosts
 * are a bit for each.
 */
#pragma once

#include <stdint.h>

#include "proto/explain/voters_view.h"
#include "tests/simulated/world/plan.h"

struct world;

enum { VOTERS_SEEN_MAX = 256 };

/* What the next process of a host finds. */
struct voters_file {
	uint16_t votes; /* 0: as before */
	bool joins;     /* it is started with --join */
	bool is_held;   /* the operator keeps the host switched off */
};

struct voters_check {
	bool may_change; /* the voters need not be those of the plan */
	unsigned count;  /* of generations; the oldest is overwritten */
	struct voters_seen {
		uint64_t cluster_id;
		struct generation_id id;
		struct voters voters;
	} seen[VOTERS_SEEN_MAX];
	unsigned forced;
	uint32_t last_force, split_force; /* the last that was typed; and with the others off */
	uint32_t stored_force;            /* the last with the others off that has reached a disk */
	uint16_t must_join; /* hosts that were off for it, and have not started since */
	bool is_split;      /* one started without --join, and not all have followed yet */
	bool was_split;
	bool is_outdated[MEMBERS_MAX][WORLD_ROLES_MAX]; /* see check.c */
};

/* A process that runs ends, and the next begins after so long. */
void voters_reload(struct world *world, uint8_t host, int64_t after);
/* A process begins: both are called before its member does. */
void voters_read(struct world *world, uint8_t host);
void voters_begin(struct world *world, uint8_t host);
/* A snapshot was written. */
void voters_written(struct world *world, uint8_t host);
/* The disk with the latest generation. */
const struct durable *voters_newest(const struct world *world);
/* After the loss of its disk, the host has its vote again, or is not to have one. */
bool voters_have_admitted(const struct world *world, uint8_t host);
/* The host is on the old side of a split. */
bool voters_are_outdated(const struct world *world, uint8_t host);
/* Whether the disk of this host may be lost now: no other is, and it is nowhere the only voter. */
bool voters_may_lose(const struct world *world, uint8_t host);

/* Two clusters never merge, so the operator empties the states of all but one, as `status` says.
 * So it is with a witness whose forced quorum every node has forgotten. False: nothing was done. */
bool voters_drop_other_clusters(struct world *world);

struct force_plan voters_plan_force(const struct world *world, uint8_t host, uint16_t voters);
/* Types it on a host that runs; false: nothing came of it. */
bool voters_force(struct world *world, uint8_t host, uint16_t voters, bool others_are_off);

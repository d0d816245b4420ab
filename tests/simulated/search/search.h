/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The parts of the search of member_step; see README.md. All of them report a broken promise in
 * world->check.
 */
#pragma once

#include "tests/simulated/world/world.h"

#define MS        INT64_C(1000000)
#define HEARTBEAT (500 * MS)
#define LEASE     (4 * HEARTBEAT)

enum { SEARCH_MEMBERS_MAX = 4 };

/* --- clusters.c */

struct cluster {
	const char *name;
	uint8_t nodes;
	enum { NO_WITNESS, ACTIVE_WITNESS, PASSIVE_WITNESS } witness;
	bool fences;
};

/* Ends with a NULL name. */
extern const struct cluster clusters[];

/* Resets the world to this cluster, about to boot. */
void cluster_begin(struct world *world, const struct cluster *cluster);

/* --- moves.c: faults, repairs and commands, numbered from 0 */

unsigned move_count(const struct world *world);
bool move_is_enabled(const struct world *world, unsigned move);
void move_apply(struct world *world, unsigned move);
/* Ends every fault. */
void moves_repair(struct world *world);

/* --- fingerprint.c */

/* Equal for worlds that count as one state. */
uint64_t fingerprint_of(const struct world *world);

/* --- liveness.c */

/* Of a world at rest, which it runs on and repairs. */
void liveness_check(struct world *world);

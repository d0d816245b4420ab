/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The scheduler: the one function that decides which node gets which role. Candidacy, moves,
 * failback, and every forecast and dry run call it. It works on plain sets, so a command can fill
 * its input from a status document as a member does from heartbeats (rank.h).
 *
 * Sets of roles have a bit for each index in setup.roles, sets of nodes one for each index in
 * setup.members. Nothing here blocks, allocates or fails.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/constraint.h"
#include "proto/base/setup.h"
#include "proto/base/stay.h"

/* How firmly roles hold their nodes. Of two roles that cannot share a node the pinned one stays,
 * then the one with the higher priority, the one that is up, the one that is claimed, and the
 * earlier one in the order of scheduler_order. */
struct stickiness {
	uint64_t pinned; /* in maintenance */
	uint64_t up;
	uint64_t claimed; /* but not one that waits for another role before it starts */
	uint64_t stuck;   /* its stop has not succeeded, so its leader cannot stop either */
};

/* What the nodes say of one role. */
struct candidates {
	uint16_t fit;      /* could run it, other roles aside */
	uint16_t ready;    /* and could acquire it now */
	uint16_t mismatch; /* have another definition of it: fit for a takeover, not for a move */
	uint16_t failed;   /* it has failed there */
	uint16_t broken;   /* so often that no other role is stopped for it there */
	uint16_t retrying; /* are not ready, but will try to run it after a wait */
	uint16_t penalties[MEMBERS_MAX];
};

/* What speaks against a node, the worst first. The low bits hold its place in `nodes`. */
enum cost {
	COST_UNFIT = 1 << 23, /* only with the next one */
	COST_NOT_READY = 1 << 22,
	COST_EXCLUDED = 1 << 21, /* by another role that is there, or is to go there */
	COST_MISMATCH = 1 << 20,
	COST_SPLITS = 63 << 14, /* how many followers could not run there */
	COST_SPLITS_ONE = 1 << 14,
	COST_FAILED = 1 << 13,
	COST_DISPLACES = 1 << 12, /* another role would be stopped */
	COST_LAST_NODE = 1 << 11, /* another role needs a node, and has only this one */
	COST_QUARANTINE = 1 << 10,
	COST_PENALTY = 15 << 6, /* how many nodes have a lower one */
	COST_PENALTY_ONE = 1 << 6,
	COST_AVOIDED = 1 << 5,
};

struct schedule {
	const struct setup *setup; /* borrowed */
	const uint8_t *order;      /* borrowed; of scheduler_order */
	uint64_t scope;            /* the roles to look at; see scheduler_scope */
	uint64_t wanted;           /* those that are to run */
	uint64_t limited;          /* those that failover_limit keeps from another node */
	struct stickiness stickiness;
	uint16_t quarantined;
	uint16_t paused;    /* their roles are likely to need another node soon */
	uint32_t forbidden; /* costs that scheduler_move does not accept either */
	struct candidates candidates[ROLES_MAX];

	/* Where each role is, and after a call where it is to be; NO_MEMBER: nowhere. */
	uint8_t nodes[ROLES_MAX];
	/* Results. Which role keeps one from the node that it had, or from those that are ready. */
	struct constraint constraints[ROLES_MAX];
	/* Of each role that needed a node, for each of its nodes: a sum of enum cost. */
	uint32_t costs[ROLES_MAX][MEMBERS_MAX];
};

/* The role that `role` is with; ROLES_MAX: none. */
uint8_t scheduler_leader(const struct setup *setup, uint8_t role);
/* The leader of the whole family of `role`, which may be `role` itself. */
uint8_t scheduler_head(const struct setup *setup, uint8_t role);
/* `role` and all roles that follow it, directly or not. */
uint64_t scheduler_family(const struct setup *setup, uint8_t role);
/* `role` and those of its family that may make it move: they, and every role between them and
 * `role`, have `influence`. */
uint64_t scheduler_influencers(const struct setup *setup, uint8_t role);
/* `role` and all roles that can have a bearing on its place. */
uint64_t scheduler_scope(const struct setup *setup, uint8_t role);

/* The order in which roles get their nodes: by priority, a family after those that it starts after,
 * each leader before its followers, and otherwise as in the file. */
void scheduler_order(const struct setup *setup, uint8_t order[ROLES_MAX]);

/* Whether all of `roles` can be on `node` together. */
bool scheduler_all_fit(const struct setup *setup, uint8_t node, uint64_t roles);
/* What keeps `role` from `node` if all of `roles` want to be there, too. */
struct constraint scheduler_conflict(const struct setup *setup, const uint8_t *order,
                                     const struct stickiness *stickiness, uint8_t node,
                                     uint64_t roles, uint8_t role);

/* Takes `role` and its followers off their node. */
void scheduler_evict(struct schedule *schedule, uint8_t role);

/* Finds a node for each wanted role that has none, or cannot stay on the one that it has. */
void scheduler_run(struct schedule *schedule);

/* CONSTRAINT_AFTER if a start of `role` or of its leader would wait for a role that has no node. */
struct constraint scheduler_waits_for(const struct schedule *schedule, uint8_t role);

/* Whether the last call has kept `role`, or a role that it follows, from a node only because a role
 * with a higher priority is there. */
bool scheduler_gives_way(const struct schedule *schedule, uint8_t role);

/*
 * A planned move of `role` with all its followers to the best of `targets`, and then scheduler_run
 * for the roles that this displaces. False: no target can start those that run now, or a follower
 * that is down would bring the family back; then `nodes` is as before, and constraints[role] names
 * the role that is in the way, if one is.
 */
bool scheduler_move(struct schedule *schedule, uint8_t role, uint16_t targets);
/* The nodes on which a follower of `role` could not even try, although it has influence and is
 * retried where `role` is. */
uint16_t scheduler_stranding_nodes(const struct schedule *schedule, uint8_t role);

/*
 * After scheduler_run: moves the family of `role`, which follows no other, to the best of `targets`
 * on which a follower with influence can run that is down now. Every other one that runs comes
 * along. Returns that follower; ROLES_MAX: the family stays, and `schedule` is unchanged.
 */
uint8_t scheduler_reunite(struct schedule *schedule, uint8_t role, uint16_t targets);
/* After scheduler_run: why scheduler_reunite does not move the family for `follower`. Of several
 * nodes it names the one that lacks least. */
struct stay scheduler_stay(const struct schedule *schedule, uint8_t follower);
/* Whether `role` leads a family that runs without a follower with influence. */
bool scheduler_misses_follower(const struct schedule *schedule, uint8_t role);
/* Calls scheduler_reunite for each such family, with all nodes as its targets. */
void scheduler_reunite_all(struct schedule *schedule);

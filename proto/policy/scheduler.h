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

#include <stdint.h>

#include "proto/base/constraint.h"
#include "proto/base/setup.h"
#include "proto/base/stay.h"

/* How firmly roles hold their nodes. Of two roles that cannot share a node, the pinned role stays;
 * failing that the role with the higher priority, then the role that is up, then the role that is
 * claimed, and then the earlier role in the order of scheduler_order. */
struct stickiness {
	uint64_t pinned; /* the roles in maintenance */
	uint64_t up;
	uint64_t claimed; /* the claimed roles, except those that wait for another role to start */
	uint64_t stuck;   /* the roles whose stop has not succeeded, so their leaders cannot stop */
};

/* What the nodes report about one role, as sets of nodes. */
struct candidates {
	uint16_t fit;   /* the nodes that could run the role, other roles aside */
	uint16_t ready; /* the fit nodes that could also acquire the role now */
	/* Nodes that define the role differently: fit for a takeover, not a move. */
	uint16_t mismatch;
	uint16_t failed; /* the nodes on which the role has failed */
	/* Nodes where the role failed so often that no other role is stopped for it. */
	uint16_t broken;
	uint16_t retrying; /* the nodes that are not ready, but will try the role after a wait */
	uint16_t penalties[MEMBERS_MAX];
};

/* The costs of placing a role on a node, the worst first. The low bits hold the node's position in
 * the role's `nodes`. */
enum cost {
	COST_UNFIT = 1 << 23, /* the node is unfit; always set together with COST_NOT_READY */
	COST_NOT_READY = 1 << 22,
	/* Another role that is on the node, or goes there, excludes the role. */
	COST_EXCLUDED = 1 << 21,
	COST_MISMATCH = 1 << 20,
	COST_SPLITS = 63 << 14, /* counts the followers that could not run on the node */
	COST_SPLITS_ONE = 1 << 14,
	COST_FAILED = 1 << 13,
	COST_DISPLACES = 1 << 12, /* another role would be stopped */
	COST_LAST_NODE = 1 << 11, /* another role needs a node, and has only this node */
	COST_QUARANTINE = 1 << 10,
	COST_PENALTY = 15 << 6, /* counts the nodes that have a lower penalty */
	COST_PENALTY_ONE = 1 << 6,
	COST_AVOIDED = 1 << 5,
};

struct schedule {
	const struct setup *setup; /* borrowed */
	const uint8_t *order;      /* borrowed; the result of scheduler_order */
	uint64_t scope;            /* the roles to consider; see scheduler_scope */
	uint64_t wanted;           /* the roles that are to run */
	uint64_t limited;          /* the roles that failover_limit keeps from another node */
	struct stickiness stickiness;
	uint16_t quarantined;
	uint16_t paused;    /* the paused nodes, whose roles are likely to need another node soon */
	uint32_t forbidden; /* further costs that scheduler_move does not accept */
	struct candidates candidates[ROLES_MAX];

	/* The node of each role: the present node on input, the planned node after a call.
	 * NO_MEMBER means none. */
	uint8_t nodes[ROLES_MAX];
	/* Output: for each role, the constraint that keeps it from the node that it had, or from
	 * the nodes that are ready. */
	struct constraint constraints[ROLES_MAX];
	/* Output: for each role that needed a node, the cost of each of its nodes, as a sum of enum
	 * cost. */
	uint32_t costs[ROLES_MAX][MEMBERS_MAX];
};

/* Returns the role that `role` follows by its key `with`, or ROLES_MAX if there is none. */
uint8_t scheduler_leader(const struct setup *setup, uint8_t role);
/* The leader of the whole family of `role`, which may be `role` itself. */
uint8_t scheduler_head(const struct setup *setup, uint8_t role);
/* `role` and all roles that follow it, directly or not. */
uint64_t scheduler_family(const struct setup *setup, uint8_t role);
/* Returns `role` and the followers that may make it move: those that have `influence`, as does
 * every role between them and `role`. */
uint64_t scheduler_influencers(const struct setup *setup, uint8_t role);
/* Returns `role` and all roles that can affect its placement. */
uint64_t scheduler_scope(const struct setup *setup, uint8_t role);

/* Computes the order in which roles get their nodes: by priority, a family after the families that
 * it starts after, each leader before its followers, and otherwise as in the file. */
void scheduler_order(const struct setup *setup, uint8_t order[ROLES_MAX]);

/* Whether all of `roles` can be on `node` together. */
bool scheduler_all_fit(const struct setup *setup, uint8_t node, uint64_t roles);
/* What keeps `role` from `node` if all of `roles` want to be there, too. */
struct constraint scheduler_conflict(const struct setup *setup, const uint8_t *order,
                                     const struct stickiness *stickiness, uint8_t node,
                                     uint64_t roles, uint8_t role);

/* Takes `role` and its followers off their node. */
void scheduler_evict(struct schedule *schedule, uint8_t role);

/* Finds a node for each wanted role that has none, or that cannot stay on its present node. */
void scheduler_run(struct schedule *schedule);

/* CONSTRAINT_AFTER if a start of `role` or of its leader would wait for a role that has no node. */
struct constraint scheduler_waits_for(const struct schedule *schedule, uint8_t role);

/* Whether the last call has kept `role`, or a role that it follows, from a node only because a role
 * with a higher priority is there. */
bool scheduler_gives_way(const struct schedule *schedule, uint8_t role);

/*
 * Plans a move of `role` with all its followers to the best of `targets`, and then calls
 * scheduler_run for the roles that the move displaces. Returns false if no target can start the
 * roles that run now, or if a follower that is down would bring the family back. Then `nodes` is
 * unchanged, and constraints[role] names the role that is in the way, if there is one.
 */
bool scheduler_move(struct schedule *schedule, uint8_t role, uint16_t targets);
/* Returns the nodes on which a follower of `role` could not even be tried, although the follower
 * has influence and is being retried on the present node of `role`. */
uint16_t scheduler_stranding_nodes(const struct schedule *schedule, uint8_t role);

/*
 * Call after scheduler_run. Moves the family headed by `role` to the best of `targets` that can run
 * a follower which has influence and is down now. Every follower that runs comes along. Returns the
 * follower that was down, or ROLES_MAX if the family stays; then `schedule` is unchanged.
 */
uint8_t scheduler_reunite(struct schedule *schedule, uint8_t role, uint16_t targets);
/* Call after scheduler_run. Returns why scheduler_reunite does not move the family for `follower`.
 * Of several nodes, the result names the one that comes closest to qualifying. */
struct stay scheduler_stay(const struct schedule *schedule, uint8_t follower);
/* Whether `role` leads a family that runs without a follower with influence. */
bool scheduler_misses_follower(const struct schedule *schedule, uint8_t role);
/* Calls scheduler_reunite, with all nodes as targets, for each family that runs without a follower
 * that has influence. */
void scheduler_reunite_all(struct schedule *schedule);

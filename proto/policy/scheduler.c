/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Places one family of roles after the other, in a fixed order, each on its cheapest node and
 * counting what earlier families have taken. A family is a role with its followers (`with`). A role
 * that is displaced comes later in the order than the one that displaces it, and gets its turn.
 *
 * The result depends on the input alone, so nodes that have the same heartbeats agree on it without
 * a leader. It is greedy, as Pacemaker's scheduler is: it looks ahead only far enough to spare the
 * last node of another role. Safety does not depend on it; see placement.c.
 */
#include "proto/policy/scheduler.h"

#include <string.h>

static_assert(MEMBERS_MAX <= (int)COST_AVOIDED,
              "a node's position in `nodes` must weigh less than any other placement cost");

static_assert(MEMBERS_MAX - 1 <= COST_PENALTY / COST_PENALTY_ONE,
              "the penalty cost must have room for all other nodes being better");

static_assert(ROLES_MAX <= 64,
              "the number of roles that run with one role must fit into COST_SPLITS");

static const struct constraint UNCONSTRAINED = {CONSTRAINT_NONE, 0};

/* Returns the lowest index in the set, which must not be empty. */
static uint8_t first(uint64_t set)
{
	return (uint8_t)__builtin_ctzll(set);
}

/* --- what the configuration says */

uint8_t scheduler_leader(const struct setup *setup, uint8_t r)
{
	return setup->roles[r].with == 0 ? ROLES_MAX : first(setup->roles[r].with);
}

uint8_t scheduler_head(const struct setup *setup, uint8_t r)
{
	while (scheduler_leader(setup, r) != ROLES_MAX)
		r = scheduler_leader(setup, r);
	return r;
}

/* Returns `r` and the roles that follow it. With `needs_influence`, only chains of roles that have
 * `influence` count. */
static uint64_t gather_followers(const struct setup *setup, uint8_t r, bool needs_influence)
{
	uint64_t family = role_bit(r);
	for (uint64_t before = 0; family != before;) {
		before = family;
		for (uint8_t o = 0; o < setup->role_count; o++)
			if ((setup->roles[o].with & family) != 0 &&
			    !(needs_influence && setup->roles[o].lacks_influence))
				family |= role_bit(o);
	}
	return family;
}

uint64_t scheduler_family(const struct setup *setup, uint8_t r)
{
	return gather_followers(setup, r, false);
}

uint64_t scheduler_influencers(const struct setup *setup, uint8_t r)
{
	return gather_followers(setup, r, true);
}

uint64_t scheduler_scope(const struct setup *setup, uint8_t r)
{
	for (uint8_t node = 0; node < setup->member_count; node++)
		if (setup->members[node].capacity != 0)
			return UINT64_MAX >> (64 - setup->role_count);
	uint64_t scope = role_bit(r);
	for (uint64_t before = 0; scope != before;) {
		before = scope;
		for (uint8_t o = 0; o < setup->role_count; o++) {
			const struct setup_role *role = &setup->roles[o];
			const uint64_t group =
			    role_bit(o) | role->with | role->never_with | role->avoid | role->after;
			if ((group & scope) != 0)
				scope |= group;
		}
	}
	return scope;
}

struct ordering {
	const struct setup *setup;
	uint8_t *order;
	uint8_t count;
	uint64_t visited;
};

static void append_with_followers(struct ordering *o, uint8_t r)
{
	const struct setup_role *roles = o->setup->roles;
	uint8_t at = o->count++;
	for (; at > 0 && roles[o->order[at - 1]].priority < roles[r].priority; at--)
		o->order[at] = o->order[at - 1];
	o->order[at] = r;
	for (uint8_t follower = 0; follower < o->setup->role_count; follower++)
		if (set_has(roles[follower].with, r))
			append_with_followers(o, follower);
}

/* Appends the family of `r` to the order, after the families that it waits for. The configuration
 * allows no cycle of `with`, but families may still wait for each other. */
static void visit_family(struct ordering *o, uint8_t r)
{
	if (set_has(o->visited, r))
		return;
	r = scheduler_head(o->setup, r);
	const uint64_t family = scheduler_family(o->setup, r);
	o->visited |= family;
	for (uint64_t left = family; left != 0; left &= left - 1) {
		const struct setup_role *role = &o->setup->roles[first(left)];
		for (uint64_t after = role->after | role->with_replica; after != 0;
		     after &= after - 1)
			visit_family(o, first(after));
	}
	append_with_followers(o, r);
}

void scheduler_order(const struct setup *setup, uint8_t order[ROLES_MAX])
{
	struct ordering ordering = {.setup = setup, .order = order};
	for (uint8_t r = 0; r < setup->role_count; r++)
		visit_family(&ordering, r);
}

/* --- which roles can share a node */

/* One node, and the rules by which roles compete for it. */
struct contention {
	const struct setup *setup;
	const uint8_t *order;
	const struct stickiness *stickiness;
	uint8_t node;
};

bool scheduler_all_fit(const struct setup *setup, uint8_t node, uint64_t roles)
{
	const unsigned capacity = setup->members[node].capacity;
	unsigned load = 0;
	for (uint64_t left = roles; left != 0; left &= left - 1) {
		const struct setup_role *role = &setup->roles[first(left)];
		if ((role->never_with & roles) != 0 || (role->with & ~roles) != 0)
			return false;
		load += setup_role_load(role);
	}
	return capacity == 0 || load <= capacity;
}

static bool all_fit(const struct contention *c, uint64_t roles)
{
	return scheduler_all_fit(c->setup, c->node, roles);
}

/* Returns the precedence of role `r` on the node; higher wins. A follower never ranks above its
 * leader, which it needs. */
static uint32_t precedence_of(const struct contention *c, uint8_t r)
{
	const struct stickiness *s = c->stickiness;
	const uint32_t own = (uint32_t)set_has(s->pinned, r) << 18 |
	                     (uint32_t)c->setup->roles[r].priority << 2 |
	                     (set_has(s->up, r) ? 2u : set_has(s->claimed, r));
	const uint8_t leader = scheduler_leader(c->setup, r);
	const uint32_t limit = leader == ROLES_MAX ? own : precedence_of(c, leader);
	return own < limit ? own : limit;
}

/* Writes `roles` to `sorted`, highest precedence first, and returns their number. */
static uint8_t sort_by_precedence(const struct contention *c, uint64_t roles,
                                  uint8_t sorted[ROLES_MAX])
{
	uint32_t keys[ROLES_MAX];
	uint8_t count = 0;
	for (uint8_t i = 0; roles != 0; i++) {
		const uint8_t r = c->order[i];
		if ((roles & role_bit(r)) == 0)
			continue;
		roles &= ~role_bit(r);
		const uint32_t key = precedence_of(c, r);
		uint8_t at = count++;
		for (; at > 0 && keys[at - 1] < key; at--) {
			keys[at] = keys[at - 1];
			sorted[at] = sorted[at - 1];
		}
		keys[at] = key;
		sorted[at] = r;
	}
	return count;
}

/* Returns what keeps role `r` from joining the roles in `kept`, which have the given load. A lack
 * of capacity is blamed on a role that is not up yet, if there is one. */
static struct constraint conflict_with(const struct contention *c, uint8_t r, uint64_t kept,
                                       unsigned load)
{
	const struct setup_role *role = &c->setup->roles[r];
	const unsigned capacity = c->setup->members[c->node].capacity;
	if ((role->with & ~kept) != 0)
		return (struct constraint){CONSTRAINT_WITH, first(role->with)};
	if ((role->never_with & kept) != 0)
		return (struct constraint){CONSTRAINT_NEVER_WITH, first(role->never_with & kept)};
	if (capacity == 0 || load + setup_role_load(role) <= capacity)
		return UNCONSTRAINED;
	if (setup_role_load(role) > capacity)
		return (struct constraint){CONSTRAINT_LOAD, r};
	const uint64_t newcomers = kept & ~c->stickiness->up;
	return (struct constraint){CONSTRAINT_CAPACITY, first(newcomers != 0 ? newcomers : kept)};
}

/* Returns the members of `roles` that can stay on the node. Sets why[r] for each other role. */
static uint64_t winners(const struct contention *c, uint64_t roles, struct constraint *why)
{
	if (all_fit(c, roles))
		return roles;
	uint8_t sorted[ROLES_MAX];
	const uint8_t count = sort_by_precedence(c, roles, sorted);
	uint64_t kept = 0;
	unsigned load = 0;
	for (uint8_t i = 0; i < count; i++) {
		const uint8_t r = sorted[i];
		const struct constraint conflict = conflict_with(c, r, kept, load);
		if (conflict.kind != CONSTRAINT_NONE) {
			why[r] = conflict;
			continue;
		}
		kept |= role_bit(r);
		load += setup_role_load(&c->setup->roles[r]);
	}
	return kept;
}

struct constraint scheduler_conflict(const struct setup *setup, const uint8_t *order,
                                     const struct stickiness *stickiness, uint8_t node,
                                     uint64_t roles, uint8_t r)
{
	const struct contention c = {setup, order, stickiness, node};
	struct constraint why[ROLES_MAX];
	return set_has(winners(&c, roles | role_bit(r), why), r) ? UNCONSTRAINED : why[r];
}

/* --- one family on one node */

/* The working state of one call of the scheduler. */
struct run {
	struct schedule *s;
	uint64_t on[MEMBERS_MAX];
	/* For each node, the unplaced roles that have no other ready node. */
	uint64_t only[MEMBERS_MAX];
	uint64_t moving; /* the roles that must all arrive in a planned move */
	uint64_t placed; /* roles that have a node */
};

struct offer {
	uint32_t cost;
	struct constraint constraint; /* the cause of COST_EXCLUDED or COST_SPLITS */
};

static struct contention contention_for(const struct run *run, uint8_t node)
{
	return (struct contention){run->s->setup, run->s->order, &run->s->stickiness, node};
}

/* Returns true if one of the roles in `others` could share the node with the roles in `before`, but
 * not with the roles in `after`. */
static bool shuts_out(const struct contention *c, uint64_t others, uint64_t before, uint64_t after)
{
	struct constraint why[ROLES_MAX];
	for (; others != 0; others &= others - 1) {
		const uint8_t o = first(others);
		if (!all_fit(c, after | role_bit(o)) &&
		    set_has(winners(c, before | role_bit(o), why), o))
			return true;
	}
	return false;
}

/* The costs that the members of a family have on a node, each by itself. */
static unsigned own_costs(const struct run *run, uint64_t family, uint8_t node)
{
	const struct schedule *s = run->s;
	const uint64_t others = (run->on[node] | (run->only[node] & ~run->placed)) & ~family;
	unsigned cost = set_has(s->quarantined, node) ? COST_QUARANTINE : 0;
	for (; family != 0; family &= family - 1) {
		const uint8_t r = first(family);
		cost |= set_has(s->candidates[r].mismatch, node) ? COST_MISMATCH : 0;
		cost |= set_has(s->candidates[r].failed, node) ? COST_FAILED : 0;
		cost |= (s->setup->roles[r].avoid & others) != 0 ? COST_AVOIDED : 0;
	}
	return cost;
}

/* Returns the roles of a family that can compete for the node. */
static uint64_t applicants(const struct run *run, uint64_t family, uint8_t node)
{
	const struct contention c = contention_for(run, node);
	uint64_t able = 0;
	for (uint8_t i = 0; family != 0; i++) {
		const uint8_t r = run->s->order[i];
		const struct candidates *candidates = &run->s->candidates[r];
		if (set_has(family, r) && set_has(candidates->ready, node) &&
		    (!set_has(candidates->broken, node) ||
		     all_fit(&c, run->on[node] | able | role_bit(r))))
			able |= role_bit(r);
		family &= ~role_bit(r);
	}
	return able;
}

/* Returns what keeps the broken role `r` from a node that has `roles`. A broken role ranks below
 * every role that is there. */
static struct constraint conflict_of_broken(const struct contention *c, uint8_t r, uint64_t roles)
{
	unsigned load = 0;
	for (uint64_t left = roles; left != 0; left &= left - 1)
		load += setup_role_load(&c->setup->roles[first(left)]);
	return conflict_with(c, r, roles, load);
}

static struct offer offer_of(const struct run *run, uint8_t r, uint64_t family, uint8_t node)
{
	const struct contention c = contention_for(run, node);
	const uint64_t before = run->on[node], able = applicants(run, family, node);
	unsigned cost = own_costs(run, able | role_bit(r), node);
	struct constraint why[ROLES_MAX];
	cost |= set_has(run->s->candidates[r].fit, node) ? 0 : COST_UNFIT;
	if (!set_has(run->s->candidates[r].ready, node))
		return (struct offer){.cost = cost | COST_NOT_READY};
	if (!set_has(able, r))
		return (struct offer){cost | COST_EXCLUDED, conflict_of_broken(&c, r, before)};
	const uint64_t after = winners(&c, before | able, why), left = family & ~after;
	if (set_has(left, r))
		return (struct offer){cost | COST_EXCLUDED, why[r]};
	for (uint64_t followers = left; followers != 0; followers &= followers - 1)
		cost += COST_SPLITS_ONE;
	if ((left & run->moving) != 0)
		return (struct offer){cost | COST_EXCLUDED,
		                      {CONSTRAINT_FOLLOWER, first(left & run->moving)}};
	cost |= (before & ~after) != 0 ? COST_DISPLACES : 0;
	if (shuts_out(&c, run->only[node] & ~run->placed & ~family, before, after))
		cost |= COST_LAST_NODE;
	return (struct offer){cost, left == 0
	                                ? UNCONSTRAINED
	                                : (struct constraint){CONSTRAINT_FOLLOWER, first(left)}};
}

static void sum_penalties(const struct schedule *s, uint64_t family, uint16_t sums[MEMBERS_MAX])
{
	memset(sums, 0, MEMBERS_MAX * sizeof *sums);
	for (; family != 0; family &= family - 1)
		for (uint8_t node = 0; node < s->setup->member_count; node++)
			sums[node] =
			    penalty_add(sums[node], s->candidates[first(family)].penalties[node]);
}

/* Returns a cost for each node that has a lower penalty than `node`. Only the order of the
 * penalties matters, and that takes fewer bits than their sum. */
static unsigned penalty_cost(const struct setup_role *role, const uint16_t *sums, uint8_t node)
{
	unsigned cost = 0;
	for (uint8_t i = 0; sums[node] != 0 && i < role->node_count; i++)
		cost += sums[role->nodes[i]] < sums[node] ? COST_PENALTY_ONE : 0;
	return cost;
}

/* --- the whole */

static void unstick(struct stickiness *stickiness, uint64_t roles)
{
	stickiness->pinned &= ~roles;
	stickiness->up &= ~roles;
	stickiness->claimed &= ~roles;
	stickiness->stuck &= ~roles;
}

void scheduler_evict(struct schedule *s, uint8_t r)
{
	const uint64_t family = scheduler_family(s->setup, r);
	unstick(&s->stickiness, family);
	for (uint64_t left = family; left != 0; left &= left - 1)
		s->nodes[first(left)] = NO_MEMBER;
}

/* Assigns to the node those of `roles` that can stay there, and evicts the rest. */
static void assign(struct run *run, uint8_t node, uint64_t roles)
{
	struct schedule *s = run->s;
	const struct contention c = contention_for(run, node);
	const uint64_t kept = winners(&c, roles, s->constraints);
	for (uint64_t left = roles; left != 0; left &= left - 1)
		s->nodes[first(left)] = set_has(kept, first(left)) ? node : NO_MEMBER;
	unstick(&s->stickiness, roles & ~kept);
	run->on[node] = kept;
	run->placed = (run->placed & ~roles) | kept;
}

/* The ready nodes that have the capacity for `r` if it is alone there. */
static uint16_t possible_nodes(const struct schedule *s, uint8_t r)
{
	uint16_t nodes = s->candidates[r].ready;
	for (uint16_t left = nodes; left != 0; left &= (uint16_t)(left - 1)) {
		const unsigned capacity = s->setup->members[first(left)].capacity;
		if (capacity != 0 && capacity < setup_role_load(&s->setup->roles[r]))
			nodes &= (uint16_t)~member_bit(first(left));
	}
	return nodes;
}

static void begin(struct run *run, struct schedule *s)
{
	*run = (struct run){.s = s};
	for (uint64_t left = s->scope; left != 0; left &= left - 1) {
		const uint8_t r = first(left);
		const uint16_t ready = possible_nodes(s, r);
		s->constraints[r] = UNCONSTRAINED;
		if (s->nodes[r] != NO_MEMBER)
			run->on[s->nodes[r]] |= role_bit(r);
		if (set_has(s->wanted, r) && ready != 0 && (ready & (ready - 1)) == 0)
			run->only[first(ready)] |= role_bit(r);
	}
	for (uint8_t node = 0; node < s->setup->member_count; node++)
		if (run->on[node] != 0)
			assign(run, node, run->on[node]);
	for (uint8_t node = 0; node < s->setup->member_count; node++)
		if (set_has(s->paused, node))
			run->placed &= ~run->on[node];
}

/* Puts `r` and its followers on the cheapest of `targets` that has none of the `fatal` costs. */
static bool place(struct run *run, uint8_t r, uint16_t targets, unsigned fatal)
{
	struct schedule *s = run->s;
	const struct setup_role *role = &s->setup->roles[r];
	const uint64_t family = (scheduler_family(s->setup, r) & s->wanted) | role_bit(r);
	uint8_t best = NO_MEMBER;
	struct constraint blame = UNCONSTRAINED;
	uint16_t penalties[MEMBERS_MAX];
	sum_penalties(s, family, penalties);
	for (uint8_t i = role->node_count; i-- > 0;) {
		const uint8_t node = role->nodes[i];
		const struct offer offer = offer_of(run, r, family, node);
		s->costs[r][node] = offer.cost | penalty_cost(role, penalties, node) | i;
		if (!set_has(targets, node))
			continue;
		if (offer.constraint.kind != CONSTRAINT_NONE &&
		    (offer.constraint.kind != CONSTRAINT_WITH || blame.kind == CONSTRAINT_NONE))
			blame = offer.constraint;
		if ((offer.cost & fatal) == 0 &&
		    (best == NO_MEMBER || s->costs[r][node] < s->costs[r][best]))
			best = node;
	}
	if (best != NO_MEMBER)
		assign(run, best, run->on[best] | applicants(run, family, best));
	else if (blame.kind != CONSTRAINT_NONE)
		s->constraints[r] = blame;
	return best != NO_MEMBER;
}

/* Sets the costs for the followers of `r`. A follower gets its node with its leader, so every other
 * node counts as excluded. */
static void rate_followers(struct run *run, uint8_t r)
{
	struct schedule *s = run->s;
	for (uint64_t left = scheduler_family(s->setup, r) & ~role_bit(r); left != 0;
	     left &= left - 1)
		for (uint8_t node = 0; node < s->setup->member_count; node++)
			s->costs[first(left)][node] = node == s->nodes[r] ? 0 : COST_EXCLUDED;
}

/* Places every role that needs a node. A displaced role may leave room for a role that has had its
 * turn, so the round is repeated. Each repetition needs a role that lost its node to a role of
 * higher precedence, so the loop ends. */
static void place_all(struct run *run)
{
	struct schedule *s = run->s;
	bool has_displaced = true;
	for (uint8_t round = 0; has_displaced && round < ROLES_MAX; round++) {
		has_displaced = false;
		for (uint8_t i = 0; i < s->setup->role_count; i++) {
			const uint8_t r = s->order[i];
			if (!set_has(s->scope, r) || s->nodes[r] != NO_MEMBER ||
			    !place(run, r, set_has(s->wanted, r) ? UINT16_MAX : 0,
			           COST_NOT_READY | COST_EXCLUDED))
				continue;
			has_displaced |= (s->costs[r][s->nodes[r]] & COST_DISPLACES) != 0;
			rate_followers(run, r);
		}
	}
}

void scheduler_run(struct schedule *s)
{
	struct run run;
	begin(&run, s);
	place_all(&run);
}

/* Returns CONSTRAINT_AFTER if role `r` or a leader of it would wait for a role without a node. The
 * roles in `coming` count as if they had a node. */
static struct constraint waits_for(const struct schedule *s, uint8_t r, uint64_t coming)
{
	for (; r != ROLES_MAX; r = scheduler_leader(s->setup, r)) {
		const struct setup_role *role = &s->setup->roles[r];
		for (uint64_t left = role->after & ~coming; left != 0; left &= left - 1)
			if (s->nodes[first(left)] == NO_MEMBER && role->after_timeout.ns > 0)
				return (struct constraint){CONSTRAINT_AFTER, first(left)};
	}
	return UNCONSTRAINED;
}

struct constraint scheduler_waits_for(const struct schedule *s, uint8_t r)
{
	return waits_for(s, r, 0);
}

/* The followers of `r` that are down, and that can start on each of `targets`. */
static uint64_t starts_on_arrival(const struct schedule *s, uint8_t r, uint16_t targets)
{
	uint64_t roles = 0;
	for (uint64_t left = scheduler_family(s->setup, r) & s->wanted; left != 0;
	     left &= left - 1) {
		const struct candidates *candidates = &s->candidates[first(left)];
		if (s->nodes[first(left)] == NO_MEMBER &&
		    (targets & (candidates->broken | ~candidates->ready)) == 0)
			roles |= role_bit(first(left));
	}
	return roles;
}

bool scheduler_gives_way(const struct schedule *s, uint8_t r)
{
	for (; r != ROLES_MAX; r = scheduler_leader(s->setup, r)) {
		const struct constraint why = s->constraints[r];
		if ((why.kind == CONSTRAINT_NEVER_WITH || why.kind == CONSTRAINT_CAPACITY) &&
		    s->setup->roles[why.role].priority > s->setup->roles[r].priority)
			return true;
	}
	return false;
}

/* Moves a family as scheduler_move does, but only the running roles in `needed` have to arrive. */
static bool move_family(struct schedule *s, uint8_t r, uint16_t targets, uint64_t needed)
{
	const struct stickiness stickiness = s->stickiness;
	const uint64_t stuck = stickiness.stuck & scheduler_family(s->setup, r) & ~role_bit(r);
	uint8_t nodes[ROLES_MAX];
	uint64_t moving = 0;
	struct run run;
	memcpy(nodes, s->nodes, sizeof nodes);
	targets &= (uint16_t)~(member_bit(s->nodes[r]) | s->candidates[r].mismatch);
	const uint64_t coming = starts_on_arrival(s, r, targets);
	if (stuck != 0) {
		s->constraints[r] = (struct constraint){CONSTRAINT_STUCK, first(stuck)};
		return false;
	}
	for (uint64_t left = needed; left != 0; left &= left - 1) {
		if (s->nodes[first(left)] == NO_MEMBER)
			continue;
		moving |= role_bit(first(left));
		moving |= s->setup->roles[first(left)].after & coming;
		s->constraints[r] = waits_for(s, first(left), coming);
		if (s->constraints[r].kind != CONSTRAINT_NONE)
			return false;
	}
	scheduler_evict(s, r);
	begin(&run, s);
	run.moving = moving;
	if (place(&run, r, targets, COST_NOT_READY | COST_EXCLUDED | s->forbidden)) {
		run.moving = 0;
		place_all(&run);
		return true;
	}
	memcpy(s->nodes, nodes, sizeof nodes);
	s->stickiness = stickiness;
	return false;
}

/* --- a family that moves for the sake of a follower */

/* Returns the role's number of failures on the node: 0, 1, or 2 for any greater number. */
static unsigned failures_on(const struct candidates *candidates, uint8_t node)
{
	return (unsigned)set_has(candidates->failed, node) + set_has(candidates->broken, node);
}

/* Returns true if a follower has a better chance on node `to` than on node `from`. A follower that
 * will be retried where it is needs a node on which it has failed less often. So a follower that
 * fails everywhere moves its family at most twice to each node, and then never again. */
static bool has_better_chance(const struct candidates *candidates, uint8_t from, uint8_t to)
{
	return !set_has(candidates->broken, to) &&
	       (!set_has(candidates->retrying, from) ||
	        failures_on(candidates, to) < failures_on(candidates, from));
}

static uint16_t willing_nodes(const struct candidates *candidates)
{
	return candidates->ready | candidates->retrying;
}

/* Whether the role is to run, and is down although the role that it is with has a node. A role
 * whose own leader is down does not count: it has failed nowhere, so any node would look better. */
static bool is_missing(const struct schedule *s, uint8_t r)
{
	const uint8_t leader = scheduler_leader(s->setup, r);
	return set_has(s->wanted, r) && s->nodes[r] == NO_MEMBER && leader != ROLES_MAX &&
	       s->nodes[leader] != NO_MEMBER;
}

static uint64_t missing_followers(const struct schedule *s, uint8_t r)
{
	uint64_t down = 0;
	for (uint64_t left = scheduler_influencers(s->setup, r); left != 0; left &= left - 1)
		if (first(left) != r && is_missing(s, first(left)))
			down |= role_bit(first(left));
	return down;
}

/* Returns the followers of `r` that are down, and that the node of `r` will try again. */
static uint64_t retried_followers(const struct schedule *s, uint8_t r)
{
	uint64_t roles = set_has(s->paused, s->nodes[r]) ? 0 : missing_followers(s, r);
	for (uint64_t left = roles; left != 0; left &= left - 1)
		if (!set_has(s->candidates[first(left)].retrying, s->nodes[r]))
			roles &= ~role_bit(first(left));
	return roles;
}

uint16_t scheduler_stranding_nodes(const struct schedule *s, uint8_t r)
{
	uint16_t nodes = 0;
	for (uint64_t left = retried_followers(s, r); left != 0; left &= left - 1)
		nodes |= (uint16_t)~willing_nodes(&s->candidates[first(left)]);
	return nodes;
}

bool scheduler_move(struct schedule *s, uint8_t r, uint16_t targets)
{
	struct constraint blame = UNCONSTRAINED;
	for (uint64_t left = retried_followers(s, r); left != 0; left &= left - 1) {
		const struct candidates *candidates = &s->candidates[first(left)];
		for (uint8_t node = 0; node < s->setup->member_count; node++) {
			if (!set_has(targets & s->candidates[r].ready, node) ||
			    set_has(candidates->ready, node) ||
			    !has_better_chance(candidates, node, s->nodes[r]))
				continue;
			targets &= (uint16_t)~member_bit(node);
			blame = (struct constraint){CONSTRAINT_FOLLOWER, first(left)};
		}
	}
	const bool moves = move_family(s, r, targets, scheduler_family(s->setup, r));
	if (!moves && s->constraints[r].kind == CONSTRAINT_NONE)
		s->constraints[r] = blame;
	return moves;
}

/* Returns what the nodes' reports say against moving the family of `r` to `node` for the sake of
 * `follower`. A node whose probes have no result, as after a reload, only seems to be ready. */
static enum stay_reason judge_node(const struct schedule *s, uint8_t r, uint8_t follower,
                                   uint8_t node)
{
	const struct candidates *leader = &s->candidates[r], *own = &s->candidates[follower];
	if (node == s->nodes[r] || !set_has(willing_nodes(own), node))
		return STAY_NO_NODE;
	if (!set_has(leader->ready, node) || set_has(leader->mismatch, node))
		return STAY_LEADER;
	if (!has_better_chance(own, s->nodes[r], node))
		return STAY_FAILED;
	if (!set_has(own->ready, node) || set_has(own->mismatch, node) ||
	    own->penalties[node] == PENALTY_UNKNOWN || leader->penalties[node] == PENALTY_UNKNOWN)
		return STAY_UNPROVEN;
	return set_has(s->quarantined, node) ? STAY_QUARANTINE : STAY_PENDING;
}

/* Checks that the change from `before` to `after` stops only roles with a lower priority than
 * `follower`, and takes no role with influence to a node on which that role is broken. */
static struct stay judge_harm(const struct schedule *before, const struct schedule *after,
                              uint8_t head, uint8_t follower)
{
	const struct setup_role *roles = before->setup->roles;
	const uint64_t family = scheduler_family(before->setup, head);
	const uint64_t needed = scheduler_influencers(before->setup, head);
	const uint8_t node = after->nodes[head];
	for (uint64_t left = before->scope; left != 0; left &= left - 1) {
		const uint8_t r = first(left);
		if (before->nodes[r] == NO_MEMBER || before->nodes[r] == after->nodes[r])
			continue;
		if (set_has(needed, r) && set_has(before->candidates[r].broken, node))
			return (struct stay){STAY_BROKEN, node, {CONSTRAINT_NONE, r}};
		if (!set_has(family, r) && roles[r].priority >= roles[follower].priority)
			return (struct stay){STAY_PRIORITY, node, {CONSTRAINT_NONE, r}};
	}
	return (struct stay){STAY_PENDING, node, UNCONSTRAINED};
}

/* Returns what keeps the family of `r` from moving for `follower` even to a suitable node, or
 * STAY_PENDING if nothing does. */
static enum stay_reason judge_hold(const struct schedule *s, uint8_t r, uint8_t follower)
{
	if (!set_has(scheduler_influencers(s->setup, r), follower))
		return STAY_INFLUENCE;
	if (set_has(s->stickiness.pinned, r))
		return STAY_MAINTENANCE;
	if (set_has(s->paused, s->nodes[r]))
		return STAY_PAUSED;
	return set_has(s->limited, follower) ? STAY_LIMIT : STAY_PENDING;
}

/* What keeps the family of `r` from `node`, where `follower` might run. With STAY_PENDING, *after
 * is the result of the move. */
static struct stay try_node(const struct schedule *s, uint8_t r, uint8_t follower, uint8_t node,
                            struct schedule *after)
{
	struct stay why = {judge_node(s, r, follower, node), node, UNCONSTRAINED};
	if (why.reason != STAY_PENDING)
		return why;
	*after = *s;
	if (!move_family(after, r, member_bit(node), scheduler_influencers(s->setup, r)))
		return (struct stay){STAY_CONSTRAINT, node, after->constraints[r]};
	if (after->nodes[follower] != node)
		return (struct stay){STAY_CONSTRAINT, node, {CONSTRAINT_FOLLOWER, follower}};
	why = judge_harm(s, after, r, follower);
	if (why.reason == STAY_PENDING)
		why.reason = judge_hold(s, r, follower);
	return why;
}

struct stay scheduler_stay(const struct schedule *s, uint8_t follower)
{
	const uint8_t r = scheduler_head(s->setup, follower);
	const struct setup_role *head = &s->setup->roles[r];
	struct stay least = {STAY_NO_NODE, NO_MEMBER, UNCONSTRAINED};
	struct schedule after;
	if (!is_missing(s, follower))
		return (struct stay){STAY_NONE, NO_MEMBER, UNCONSTRAINED};
	for (uint8_t i = 0; i < head->node_count; i++) {
		const struct stay why = try_node(s, r, follower, head->nodes[i], &after);
		if (why.reason > least.reason)
			least = why;
	}
	return least;
}

bool scheduler_misses_follower(const struct schedule *s, uint8_t r)
{
	return set_has(s->scope, r) && s->setup->roles[r].with == 0 && missing_followers(s, r) != 0;
}

uint8_t scheduler_reunite(struct schedule *s, uint8_t r, uint16_t targets)
{
	uint8_t best = NO_MEMBER, follower = ROLES_MAX;
	uint32_t least = UINT32_MAX;
	struct schedule after;
	for (uint64_t down = missing_followers(s, r); down != 0; down &= down - 1) {
		for (uint8_t node = 0; node < s->setup->member_count; node++) {
			if (!set_has(targets, node) ||
			    try_node(s, r, first(down), node, &after).reason != STAY_PENDING ||
			    after.costs[r][node] >= least)
				continue;
			least = after.costs[r][node];
			best = node;
			follower = first(down);
		}
	}
	if (best != NO_MEMBER)
		(void)move_family(s, r, member_bit(best), scheduler_influencers(s->setup, r));
	return follower;
}

void scheduler_reunite_all(struct schedule *s)
{
	for (uint8_t i = 0; i < s->setup->role_count; i++)
		if (scheduler_misses_follower(s, s->order[i]))
			(void)scheduler_reunite(s, s->order[i], UINT16_MAX);
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each act tells truth.c what it does. Acts follow each other within about a lease, so that they
 * often overlap.
 */
#include "tests/simulated/sim/causes/history.h"

#include "proto/base/count.h"
#include "tests/simulated/sim/causes/truth.h"

enum { MS = 1000000, ACTS_MOST = 6 };
static constexpr int64_t LEASE = INT64_C(2000) * MS;
static constexpr int64_t DELAY = MS / 20;

struct history_state {
	struct world *world;
	struct rng rng;
};

/* --- the cluster */

static void draw_role(struct rng *rng, struct plan *plan, uint8_t r, uint8_t nodes)
{
	struct plan_role *role = &plan->roles[r];
	const uint8_t first = (uint8_t)rng_below(rng, nodes);

	if (r == 1 && rng_chance(rng, 500)) {
		*role = plan->roles[0];
		role->with = bit_of(0);
		role->fails_back = false;
		plan->has_constraints = true;
		return;
	}
	role->node_count = nodes;
	for (uint8_t i = 0; i < nodes; i++)
		role->nodes[i] = (uint8_t)((first + i) % nodes);
	role->fails_back = rng_chance(rng, 150);
	role->failback = (struct span){rng_between(rng, 0, LEASE)};
	if (rng_chance(rng, 200))
		role->penalty_wait = (struct span){rng_between(rng, 1, LEASE)};
	role->fences = plan->fence_max > 0;
}

static void draw_plan(struct rng *rng, struct plan *plan)
{
	static const uint8_t members[] = {3, 3, 3, 3, 3, 3, 3, 3, 4, 5};
	static const uint8_t roles[] = {1, 1, 1, 1, 1, 2, 2, 3};
	const struct timing timing = {{LEASE / 5}, {LEASE}, {LEASE / 4}};

	*plan = (struct plan){.path_count = 1,
	                      .network = {.delay = DELAY, .delay_tail = MS},
	                      .formed = true,
	                      .wire = true,
	                      .guard = true,
	                      .keeps = true,
	                      .lifetime = true,
	                      .start_max = LEASE / 4,
	                      .write_max = 3 * MS,
	                      .timer_late_max = MS};
	plan->seed = rng_next(rng);
	plan->member_count = members[rng_below(rng, COUNT_OF(members))];
	plan->role_count = roles[rng_below(rng, COUNT_OF(roles))];
	plan->stop_max = rng_chance(rng, 200) ? 2 * LEASE : LEASE / 10;
	if (rng_chance(rng, 100))
		plan->fence_max = plan->fenced_return_max = LEASE;
	const uint8_t nodes = (uint8_t)(plan->member_count - (rng_chance(rng, 600) ? 1 : 0));

	for (uint8_t h = 0; h < plan->member_count; h++)
		plan->members[h] = (struct plan_member){.is_node = h < nodes,
		                                        .votes = true,
		                                        .role_count = plan->role_count,
		                                        .timing = timing,
		                                        .ppm = rng_between(rng, -100, 100)};
	if (nodes < plan->member_count && rng_chance(rng, 150)) {
		plan->members[nodes].is_passive = true;
		plan->store_delay = LEASE / 200;
	}
	for (uint8_t r = 0; r < plan->role_count; r++)
		draw_role(rng, plan, r, nodes);
}

/* --- the acts */

/* Returns a member with a daemon. */
static uint8_t any_host(struct history_state *state)
{
	const struct plan *plan = &state->world->plan;
	const bool has_passive = plan->members[plan->member_count - 1].is_passive;

	return (uint8_t)rng_below(&state->rng, plan->member_count - (has_passive ? 1U : 0U));
}

static uint8_t any_role(struct history_state *state)
{
	return (uint8_t)rng_below(&state->rng, state->world->plan.role_count);
}

/* Returns a node, and mostly an owner. */
static uint8_t any_node(struct history_state *state)
{
	const uint8_t owner = world_owner(state->world, any_role(state));

	if (owner != NO_MEMBER && rng_chance(&state->rng, 600))
		return owner;
	return (uint8_t)rng_below(&state->rng, state->world->plan.roles[0].node_count);
}

static uint8_t any_victim(struct history_state *state)
{
	return rng_chance(&state->rng, 700) ? any_node(state) : any_host(state);
}

static void boot_within(struct history_state *state, uint8_t host, int64_t most)
{
	world_plan(state->world, rng_between(&state->rng, 0, most),
	           &(struct happening){.kind = HAPPEN_BOOT, .host = host});
}

static void type(struct history_state *state, enum request_kind kind)
{
	const uint8_t host = any_host(state);

	(void)world_request(state->world, host, kind, any_role(state), NO_MEMBER);
}

static void move(struct history_state *state)
{
	type(state, REQUEST_MOVE);
}

static void stop(struct history_state *state)
{
	type(state, REQUEST_STOP);
}

static void start(struct history_state *state)
{
	type(state, REQUEST_START);
}

/* Half of the drains keep the roles. */
static void drain(struct history_state *state)
{
	struct world *world = state->world;
	const uint8_t host = any_host(state), node = any_node(state);

	(void)world_request(world, host, REQUEST_PAUSE, 0, node);
	if (!world_run(world, world->now + (LEASE / 50)) || rng_chance(&state->rng, 500))
		return;
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (world_owner(world, r) == node && world->plan.roles[r].with == 0)
			world_vacate(world, host, r);
}

static void resume(struct history_state *state)
{
	const uint8_t host = any_host(state);

	(void)world_request(state->world, host, REQUEST_RESUME, 0, any_node(state));
}

static void leave(struct world *world, uint8_t host)
{
	truth_trouble(TROUBLE_LEAVING, host, NO_MEMBER, INT64_MAX);
	world_plan(world, 0, &(struct happening){.kind = HAPPEN_LEAVE, .host = host});
}

static void shut_down(struct history_state *state)
{
	const uint8_t host = any_victim(state);

	if (state->world->hosts[host].state != HOST_RUNNING)
		return;
	leave(state->world, host);
	boot_within(state, host, 4 * LEASE);
}

static void reload(struct history_state *state)
{
	const uint8_t host = any_victim(state);

	if (state->world->hosts[host].state != HOST_RUNNING || state->world->hosts[host].leaving)
		return;
	story_tell(state->world, host, "(worker replaced)");
	shell_replace(host);
	boot_within(state, host, LEASE / 50);
}

static void crash(struct history_state *state, bool is_power)
{
	const uint8_t host = any_victim(state);

	story_tell(state->world, host, is_power ? "(power off)" : "(daemon killed)");
	host_crash(state->world, host, is_power, false);
	boot_within(state, host, rng_chance(&state->rng, 300) ? LEASE / 5 : 3 * LEASE);
}

static void power_off(struct history_state *state)
{
	crash(state, true);
}

static void kill_daemon(struct history_state *state)
{
	crash(state, false);
}

static void freeze(struct history_state *state)
{
	const uint8_t host = any_victim(state);
	const int64_t duration = rng_between(&state->rng, LEASE / 4, 2 * LEASE);

	if (state->world->hosts[host].state != HOST_RUNNING)
		return;
	truth_trouble(TROUBLE_FROZEN, host, NO_MEMBER, state->world->now + duration);
	host_freeze(state->world, host, duration);
}

static void cut(struct world *world, uint8_t from, uint8_t to)
{
	story_tell(world, from, "(is not heard by %s)", story_host(world, to));
	truth_trouble(TROUBLE_CUT, from, to, INT64_MAX);
	net_cut(&world->net, from, to, true);
}

static void cut_off(struct world *world, uint8_t host, bool is_mute, bool is_deaf)
{
	for (uint8_t other = 0; other < world->plan.member_count; other++) {
		if (other != host && is_mute)
			cut(world, host, other);
		if (other != host && is_deaf)
			cut(world, other, host);
	}
}

static void isolate(struct history_state *state)
{
	const uint64_t how = rng_below(&state->rng, 4);

	cut_off(state->world, any_victim(state), how != 0, how != 1);
}

static void cut_link(struct history_state *state)
{
	const uint8_t from = any_victim(state), to = any_host(state);

	if (from == to)
		return;
	cut(state->world, from, to);
	if (rng_chance(&state->rng, 700))
		cut(state->world, to, from);
}

static void slow_down(struct history_state *state)
{
	story_tell(state->world, NO_MEMBER, "(the network is slow)");
	truth_trouble(TROUBLE_SLOW, NO_MEMBER, NO_MEMBER, INT64_MAX);
	state->world->net.plan.delay = rng_between(&state->rng, LEASE / 4, LEASE / 2);
}

static void heal(struct history_state *state)
{
	struct world *world = state->world;

	story_tell(world, NO_MEMBER, "(links heal)");
	truth_end(TROUBLE_CUT, NO_MEMBER, NO_MEMBER);
	truth_end(TROUBLE_SLOW, NO_MEMBER, NO_MEMBER);
	/* Pages keep their order, so the new ones wait behind those that are on their way. */
	if (world->net.plan.delay != DELAY)
		truth_trouble(TROUBLE_SLOW, NO_MEMBER, NO_MEMBER, world->now + LEASE);
	net_heal(&world->net);
	world->net.plan.delay = DELAY;
}

static void break_role(struct history_state *state)
{
	struct world *world = state->world;
	const uint8_t role = any_role(state), host = any_node(state);
	const bool lasts = rng_chance(&state->rng, 300);

	truth_trouble(TROUBLE_BROKEN, host, role, lasts ? INT64_MAX : world->now + (2 * LEASE));
	world->hosts[host].behaviour[role].broken |= lasts;
	world_plan(world, 0,
	           &(struct happening){.kind = HAPPEN_BREAKS, .host = host, .role = role});
}

static void change_fitness(struct history_state *state)
{
	struct world *world = state->world;
	const uint8_t role = any_role(state), host = any_node(state);
	const bool is_fit = world->hosts[host].unfit[role];

	story_tell(world, host, "(%s for %s)", is_fit ? "fit" : "unfit", story_role(world, role));
	if (is_fit)
		truth_end(TROUBLE_UNFIT, host, role);
	else
		truth_trouble(TROUBLE_UNFIT, host, role, INT64_MAX);
	world->hosts[host].unfit[role] = !is_fit;
	world_plan(world, 0,
	           &(struct happening){
		       .kind = HAPPEN_FITNESS, .host = host, .role = role, .as.fit = is_fit});
}

static void penalize(struct history_state *state)
{
	const uint8_t role = any_role(state), host = any_node(state);

	if (state->world->plan.roles[role].penalty_wait.ns == 0)
		return;
	truth_trouble(TROUBLE_PENALTY, host, role, INT64_MAX);
	host_set_penalty(state->world, host, role, 10);
}

/* The first PLANNED_ACTS are an operator's. An act that is listed twice is twice as likely. */
enum { PLANNED_ACTS = 7 };
static void (*const acts[])(struct history_state *state) = {
    move,      move,   stop,      start,       drain,          drain,   resume,
    shut_down, reload, power_off, kill_daemon, freeze,         isolate, cut_link,
    slow_down, heal,   heal,      break_role,  change_fitness, penalize};

/* --- the history */

static void silence(struct history_state *state, uint8_t host)
{
	struct world *world = state->world;
	const uint64_t how = rng_below(&state->rng, 3);

	story_tell(world, host, "(falls silent for good)");
	world->hosts[host].voters.is_held = true; /* nothing boots it */
	if (how == 0 && world->hosts[host].state == HOST_RUNNING && !world->hosts[host].leaving)
		leave(world, host);
	else if (how == 1)
		cut_off(world, host, true, true);
	else
		host_crash(world, host, true, false);
}

uint8_t history_run(struct world *world, uint64_t seed)
{
	struct history_state state = {world, {seed}};
	struct plan plan;

	draw_plan(&state.rng, &plan);
	shell_reset(world);
	truth_reset(world);
	world_reset(world, &plan);
	const size_t kinds = rng_chance(&state.rng, 250) ? PLANNED_ACTS : COUNT_OF(acts);
	bool is_sound = world_run(world, 2 * LEASE);

	for (int64_t left = rng_between(&state.rng, 2, ACTS_MOST); is_sound && left > 0; left--) {
		acts[rng_below(&state.rng, kinds)](&state);
		const int64_t most = rng_chance(&state.rng, 200) ? LEASE / 100 : 2 * LEASE;

		is_sound = world_run(world, world->now + rng_between(&state.rng, 1, most));
	}
	const uint8_t silent = any_victim(&state);

	if (!is_sound)
		return silent;
	heal(&state);
	silence(&state, silent);
	for (int round = 0; round < 2; round++) {
		for (uint8_t h = 0; h < plan.member_count; h++)
			boot_within(&state, h, 0);
		(void)world_run(world, world->now + (2 * LEASE) + (LEASE / 4));
	}
	return silent;
}

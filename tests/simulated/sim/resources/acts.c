/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What operators and bad luck do in a history. No act waits for a convenient moment.
 */
#include "tests/simulated/sim/resources/trial.h"

/* A node, and an item of a role in the file that this node has read. */
struct aim {
	struct trial *trial;
	struct world *world;
	uint8_t node, role;
	struct resource_keys section;
};

static bool chance(const struct aim *aim, unsigned permille)
{
	return rng_chance(&aim->trial->rng, permille);
}

/* A reload waits for starts and stops to end, but a crash or a restart does not. */
static void give_file(struct trial *trial, uint8_t h)
{
	struct host *host = &trial->world->hosts[h];
	const struct role_list *lists = trial->files[trial->file_count - 1].lists;
	if (host->lists == lists)
		return;
	host->lists = lists;
	trial->setup.self = h;
	if (rng_chance(&trial->rng, 950))
		host_crash(trial->world, h, false, false);
	file_replace(trial->world, h, &trial->setup);
}

void acts_spread_file(struct trial *trial)
{
	for (uint8_t h = 0; h < trial->world->plan.member_count; h++)
		give_file(trial, h);
}

/* Each act returns whether it has taken place. */
static bool edit(const struct aim *aim)
{
	struct trial *trial = aim->trial;
	struct file *file = &trial->files[trial->file_count++];
	*file = file[-1];
	do
		trial->edits[file_edit(file, &trial->rng, trial->scratch)]++;
	while (chance(aim, 450));
	file_to_setup(file, &trial->setup);
	if (chance(aim, 600))
		acts_spread_file(trial);
	else
		give_file(trial, aim->node);
	return true;
}

static bool command(const struct aim *aim, struct reconcile_input input)
{
	if (aim->world->hosts[aim->node].state != HOST_RUNNING)
		return false;
	input.role = aim->role;
	engine_take(aim->world, aim->node,
	            &(struct stimulus){.kind = STIMULUS_INPUT,
	                               .input = input,
	                               .name = chance(aim, 500) ? aim->section.name : NO_NAME});
	return true;
}

/* Only the owner accepts a maintenance. One that ends now is `maintenance off`. */
static bool maintain(const struct aim *aim)
{
	const struct instant now = clock_show(&aim->world->hosts[aim->node].clock, aim->world->now);
	const struct span span = {
	    chance(aim, 150) ? 0 : rng_between(&aim->trial->rng, 1, INT64_C(12) * SECOND)};
	return bits_have(aim->trial->known[aim->node].active, aim->role) &&
	       command(aim, (struct reconcile_input){.kind = INPUT_MAINTAIN,
	                                             .until = instant_plus(now, span)});
}

static bool restart(const struct aim *aim)
{
	return command(aim, (struct reconcile_input){.kind = INPUT_RESTART});
}

static bool request(const struct aim *aim, enum request_kind kind, uint8_t target)
{
	(void)world_request(aim->world, aim->node, kind, aim->role, target);
	return aim->world->hosts[aim->node].state == HOST_RUNNING;
}

static bool clear(const struct aim *aim)
{
	return request(aim, REQUEST_CLEAR, aim->node);
}

static bool move(const struct aim *aim)
{
	return request(aim, REQUEST_MOVE, NO_MEMBER);
}

static bool is_stopped(const struct host *host, uint8_t role)
{
	return host_is_up(host) && host->member->roles[role].record.wanted != WANTED_STARTED;
}

static bool stop_or_start(const struct aim *aim)
{
	return request(aim,
	               is_stopped(&aim->world->hosts[aim->node], aim->role) ? REQUEST_START
	                                                                    : REQUEST_STOP,
	               NO_MEMBER);
}

static bool drain_or_resume(const struct aim *aim)
{
	return request(aim,
	               aim->world->hosts[aim->node].member->paused ? REQUEST_RESUME : REQUEST_PAUSE,
	               aim->node);
}

static bool stop_by_hand(const struct aim *aim)
{
	if (aim->world->hosts[aim->node].programs[aim->section.program].state != RUN_UP)
		return false;
	engine_take(aim->world, aim->node,
	            &(struct stimulus){.kind = STIMULUS_BREAK, .program = aim->section.program});
	return true;
}

/* A resource of type process cannot be started by hand, because only a child of the worker counts
 * as that resource. */
static bool start_program(const struct aim *aim, uint8_t p)
{
	const struct host *host = &aim->world->hosts[aim->node];
	if (!host->powered || kind_of(p) < KIND_UNIT ||
	    host->programs[p].operation != OPERATION_NONE ||
	    (host->programs[p].state == RUN_UP && !host->programs[p].is_broken))
		return false;
	engine_take(aim->world, aim->node,
	            &(struct stimulus){.kind = STIMULUS_START_BY_HAND, .program = p});
	return true;
}

static bool start_by_hand(const struct aim *aim)
{
	return start_program(aim, aim->section.program);
}

static bool start_role_by_hand(const struct aim *aim)
{
	const struct role_list *list = &aim->trial->known[aim->node].lists[aim->role];
	bool is_any = false;
	for (uint8_t e = 0; e < list->count; e++)
		is_any |= start_program(aim, list->entries[e].is.program);
	return is_any;
}

static bool kill_worker(const struct aim *aim)
{
	const bool was_up = host_is_up(&aim->world->hosts[aim->node]);
	host_crash(aim->world, aim->node, false, false);
	return was_up;
}

static bool lose_handover(const struct aim *aim)
{
	(void)kill_worker(aim);
	engine_take(aim->world, aim->node, &(struct stimulus){.kind = STIMULUS_FORGET});
	return true;
}

static void boot_later(const struct aim *aim)
{
	world_plan(aim->world, rng_between(&aim->trial->rng, 0, INT64_C(7) * SECOND),
	           &(struct happening){.kind = HAPPEN_BOOT, .host = aim->node});
}

static bool keep_worker_away(const struct aim *aim)
{
	aim->world->hosts[aim->node].is_changing = true;
	const bool was_up = kill_worker(aim);
	aim->world->hosts[aim->node].is_changing = false;
	boot_later(aim);
	return was_up;
}

static bool cut_power(const struct aim *aim)
{
	host_crash(aim->world, aim->node, true, false);
	boot_later(aim);
	return true;
}

static bool isolate(const struct aim *aim)
{
	net_heal(&aim->world->net);
	story_tell(aim->world, aim->node, "(is cut off)");
	for (uint8_t h = 0; h < aim->world->plan.member_count; h++) {
		net_cut(&aim->world->net, h, aim->node, true);
		net_cut(&aim->world->net, aim->node, h, true);
	}
	return true;
}

static bool reconnect(const struct aim *aim)
{
	const bool was_cut = aim->world->net.links[0][1][0].cut;
	net_heal(&aim->world->net);
	return was_cut;
}

static const struct {
	const char *word;
	bool (*make)(const struct aim *aim);
	unsigned permille; /* of the draws that are not dropped */
} acts[ACT_KINDS] = {
    {"edit", edit, 600},
    {"maintenance", maintain, 500},
    {"restart", restart, 300},
    {"clear", clear, 100},
    {"move", move, 200},
    {"stop or start a role", stop_or_start, 120},
    {"drain or resume", drain_or_resume, 60},
    {"crash or stop by hand", stop_by_hand, 1000},
    {"start by hand", start_by_hand, 900},
    {"start a role by hand", start_role_by_hand, 400},
    {"kill the worker", kill_worker, 200},
    {"lose the hand-over record", lose_handover, 50},
    {"keep the worker away", keep_worker_away, 70},
    {"cut the power", cut_power, 30},
    {"isolate", isolate, 150},
    {"reconnect", reconnect, 700},
};

const char *act_word(unsigned act)
{
	return acts[act].word;
}

void act_at_random(struct trial *trial)
{
	struct rng *rng = &trial->rng;
	for (;;) {
		const uint64_t act = rng_below(rng, ACT_KINDS);
		struct aim aim = {.trial = trial, .world = trial->world};
		aim.node = (uint8_t)rng_below(rng, NODES);
		aim.role = (uint8_t)rng_below(rng, ROLES);
		uint8_t place = (uint8_t)rng_below(rng, 60);
		if (rng_chance(rng,
		               150)) { /* Acts cross more often if they hit the same resource. */
			aim.node = trial->last.node;
			aim.role = trial->last.role;
			place = trial->last.place;
		}
		const struct known_node *known = &trial->known[aim.node];
		const struct role_list *list = &known->lists[aim.role];
		if (list->count == 0 || !rng_chance(rng, acts[act].permille) ||
		    (!bits_have(known->present, aim.role) && rng_chance(rng, 700)))
			continue;
		aim.section = list->entries[place % list->count].is;
		if (acts[act].make(&aim)) {
			trial->acts[act]++;
			trial->last = (struct place){aim.node, aim.role, place};
			return;
		}
	}
}

void acts_heal(struct trial *trial)
{
	struct world *world = trial->world;
	net_heal(&world->net);
	acts_spread_file(trial);
	for (uint8_t h = 0; h < NODES; h++)
		if (host_is_up(&world->hosts[h]) && world->hosts[h].member->paused)
			(void)world_request(world, h, REQUEST_RESUME, 0, h);
	for (uint8_t r = 0; r < ROLES; r++)
		if (trial->setup.roles[r].node_count > 0 && is_stopped(&world->hosts[0], r))
			(void)world_request(world, 0, REQUEST_START, r, NO_MEMBER);
}

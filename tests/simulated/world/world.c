/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The loop of the world, and its beginning.
 */
#include "tests/simulated/world/world.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/lease/long_promise.h"
#include "tests/simulated/world/copy.h"

/* A command waits this many of the asking member's leases for its answer. */
enum { REQUEST_LEASES = 4 };

/* More than this at one moment is a member that wakes itself for ever. */
enum { AT_ONCE_MAX = 20000 };

struct world *world_open(void)
{
	struct world *world = calloc(1, sizeof *world);
	assert(world != NULL);
	agenda_open(&world->agenda);
	net_open(&world->net);
	store_open(&world->store);
	for (unsigned h = 0; h < MEMBERS_MAX; h++) {
		struct host *host = &world->hosts[h];
		host->member = malloc(sizeof *host->member);
		host->parked = malloc(sizeof *host->parked);
		host->inbox = malloc(HOST_INBOX_SIZE * sizeof *host->inbox);
		host->engine = calloc(1, sizeof *host->engine);
		assert(host->engine != NULL && host->member != NULL && host->parked != NULL &&
		       host->inbox != NULL);
	}
	return world;
}

void world_close(struct world *world)
{
	if (world == NULL)
		return;
	for (unsigned h = 0; h < MEMBERS_MAX; h++) {
		free(world->hosts[h].member);
		free(world->hosts[h].parked);
		free(world->hosts[h].inbox);
		free(world->hosts[h].engine);
	}
	net_close(&world->net);
	sealing_close(world->sealing);
	store_close(&world->store);
	agenda_close(&world->agenda);
	copy_free(world->copy);
	free(world);
}

static void setup_members(const struct plan *plan, struct setup *setup, bool other_file)
{
	unsigned nodes = 0, witnesses = 0;
	setup->member_count = plan->member_count;
	for (uint8_t i = 0; i < plan->member_count; i++) {
		const struct plan_member *member = &plan->members[i];
		struct setup_member *out = &setup->members[i];
		unsigned number = member->is_node ? ++nodes : ++witnesses;
		snprintf(out->name, sizeof out->name, "%s%u", member->is_node ? "n" : "w", number);
		out->id = name_id(out->name);
		out->is_node = member->is_node;
		out->votes = other_file ? member->other_votes : member->votes;
		out->is_passive = member->is_passive;
		out->path_count = member->is_passive ? 0 : plan->path_count;
		out->capacity = member->capacity;
		out->has_status = member->is_node && plan->status_max > 0;
		if (member->is_node)
			out->fence_limit = (struct span){plan->fence_max};
	}
}

static void setup_roles(const struct plan *plan, struct setup *setup, uint8_t count,
                        bool other_definition)
{
	setup->role_count = count;
	for (uint8_t r = 0; r < count; r++) {
		const struct plan_role *role = &plan->roles[r];
		struct setup_role *out = &setup->roles[r];
		snprintf(out->name, sizeof out->name, "r%u", r + 1u);
		out->id = name_id(out->name);
		out->definition = 1000u + r + (other_definition && r == 0 ? 500u : 0u);
		out->paths = role->paths;
		out->node_count = role->node_count;
		memcpy(out->nodes, role->nodes, sizeof out->nodes);
		out->fails_back = role->fails_back;
		out->failback = role->failback;
		out->failback_from = role->failback_from;
		out->failback_to = role->failback_to;
		out->failovers = role->failovers;
		out->failover_window = role->failover_window;
		out->probes_nodes = role->penalty_wait.ns > 0;
		out->penalty_wait = role->penalty_wait;
		out->holds = role->holds;
		out->fences = role->fences;
		out->on_proof = role->on_proof;
		out->is_gated = role->is_gated;
		out->release = role->release;
		out->never_with = role->never_with;
		out->avoid = role->avoid;
		out->with = role->with;
		out->lacks_influence = role->lacks_influence;
		out->with_replica = role->with_replica;
		out->after = role->after;
		out->after_timeout = role->after_timeout;
		out->load = role->load;
		out->priority = role->priority;
		out->copies = role->copies;
		out->min_copies = role->min_copies;
		out->max_lag = role->max_lag;
	}
}

static void setup_fill(const struct plan *plan, struct setup *setup, uint8_t self)
{
	const struct plan_member *member = &plan->members[self];
	memset(setup, 0, sizeof *setup);
	setup->name_hash = name_id("world");
	setup->config_digest = 1u + member->has_other_file + 2u * member->other_definition;
	setup->timing = member->timing;
	setup->boot_wait = plan->boot_wait;
	setup->has_watchdog = plan->watchdog && !plan->watchdog_is_auto;
	setup->is_pair = plan->is_pair;
	setup->fence_delay = plan->fence_delay;
	setup->drop_voter_after = plan->drop_voter_after;
	setup->min_voters = plan->min_voters;
	setup->self = self;
	setup->keeps_step = plan->keeps_step;
	setup_members(plan, setup, member->has_other_file);
	setup_roles(plan, setup, member->role_count, member->other_definition);
}

static void host_reset(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct member *member = host->member;
	struct effects *parked = host->parked;
	struct happening *inbox = host->inbox;
	struct engine *engine = host->engine;
	memset(host, 0, sizeof *host);
	host->engine = engine;
	engine_reset(engine);
	host->member = member;
	host->parked = parked;
	host->inbox = inbox;
	host->wake_at = INT64_MAX;
	layers_reset(&host->layers);
	setup_fill(&world->plan, &host->setup, h);
	host->clock.ppm = world->plan.members[h].ppm;
	host->disk.write_min = world->plan.write_min;
	host->disk.write_max = world->plan.write_max;
	for (uint8_t r = 0; r < WORLD_ROLES_MAX; r++) {
		struct behaviour *behaviour = &host->behaviour[r];
		behaviour->start_time = behaviour->stop_time = behaviour->forced_time = -1;
		behaviour->script_time = -1;
	}
	if (world->plan.formed) {
		host->disk.has = true;
		host->disk.now.longest_promise = timing_promise(host->setup.timing);
		/* Only a majority of its own file can have formed another cluster. */
		const struct voters own = setup_voters(&host->setup);
		host->disk.now.voters = own.count == 1 ? own : setup_voters(&world->setup);
	}
}

void world_reset(struct world *world, const struct plan *plan)
{
	assert(plan->member_count <= MEMBERS_MAX && plan->role_count <= WORLD_ROLES_MAX);
	world->plan = *plan;
	world->now = 0;
	world->rng = (struct rng){plan->seed};
	world->agenda.count = 0;
	world->agenda.next_order = 0;
	world->steps = 0;
	world->identities.count = 0;
	net_reset(&world->net, &plan->network);
	sealing_reset(world->sealing);
	world->story.count = 0;
	memset(world->up, 0, sizeof world->up);
	memset(&world->setup, 0, sizeof world->setup);
	setup_members(plan, &world->setup, false);
	setup_roles(plan, &world->setup, plan->role_count, false);
	for (uint8_t h = 0; h < MEMBERS_MAX; h++)
		world->agents[h] = (struct agent){
		    .time = -1, .status_time = -1, .says_off = (plan->says_off >> h & 1) != 0};
	check_reset(world);
	for (uint8_t h = 0; h < plan->member_count; h++) {
		host_reset(world, h);
		int64_t spread = plan->members[h].timing.heartbeat.ns * 2;
		if (!plan->members[h].off && !plan->members[h].is_passive)
			world_plan(world, rng_between(&world->rng, 0, spread),
			           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
	}
	store_reset(world);
	database_reset(world);
}

void world_plan(struct world *world, int64_t after, const struct happening *item)
{
	assert(after >= 0);
	struct happening planned = *item;
	planned.at = world->now + after;
	agenda_add(&world->agenda, &planned);
}

/* A process has one timer: what it was set to before is void. */
static bool is_of_this_incarnation(const struct world *world, const struct happening *item)
{
	const struct host *host = &world->hosts[item->host];
	return item->life == host->life &&
	       (item->kind != HAPPEN_WAKE || item->serial == host->wake_serial);
}

static void go_on(struct world *world, const struct happening *item)
{
	if (item->kind == HAPPEN_THAW)
		host_thaw(world, item->host);
	else
		file_change(world, item->host, item->as.number);
}

/* Away from the daemons. */
static void go_on_elsewhere(struct world *world, const struct happening *item)
{
	if (item->kind == HAPPEN_STORE)
		store_land(world, item);
	else if (item->kind == HAPPEN_LOOK)
		agent_look(world, item);
	else if (item->kind == HAPPEN_DATA)
		database_tick(world);
	else if (item->kind == HAPPEN_VERB)
		driver_act(world, item);
	else
		agent_deed(world, item);
}

static void written(struct world *world, const struct happening *item)
{
	if (!disk_written(&world->hosts[item->host].disk, item->serial))
		return;
	check_written(world, item->host);
	if (is_of_this_incarnation(world, item))
		host_tell(world, item->host, item);
}

static void down(struct world *world, struct happening *item)
{
	if (!program_stop_ends(world, item->host, item))
		return;
	host_notices_ends(world, item->host);
	if (world->hosts[item->host].state == HOST_CLEANING)
		engine_handle(world, item->host, item);
	else
		host_tell(world, item->host, item);
	host_cleaned(world, item->host);
}

static void happen(struct world *world, struct happening *item)
{
	uint8_t h = item->host;
	switch (item->kind) {
	case HAPPEN_PAGE:
	case HAPPEN_BREAKS:
	case HAPPEN_STALLS:
	case HAPPEN_FITNESS:
	case HAPPEN_REQUEST:
	case HAPPEN_LEAVE:
	case HAPPEN_DISARM:
		host_tell(world, h, item);
		break;
	case HAPPEN_WAKE:
	case HAPPEN_UP:
	case HAPPEN_ENGINE:
	case HAPPEN_FENCED:
	case HAPPEN_STORED:
	case HAPPEN_DRIVER:
		if (is_of_this_incarnation(world, item))
			host_tell(world, h, item);
		break;
	case HAPPEN_WRITTEN:
		written(world, item);
		break;
	case HAPPEN_DOWN:
		down(world, item);
		break;
	case HAPPEN_GUARD:
		layers_guard_looks(world, h, item->role);
		break;
	case HAPPEN_WATCHDOG:
		layers_watchdog_looks(world, h, item->role);
		break;
	case HAPPEN_GUARD_BOOT:
	case HAPPEN_GUARD_THAW:
		if (item->life == world->hosts[h].layers.guard_incarnation)
			(item->kind == HAPPEN_GUARD_BOOT ? guard_boot : guard_thaw)(world, h);
		break;
	case HAPPEN_RESUME:
		machine_resume(world, h);
		break;
	case HAPPEN_BOOT:
		host_boot(world, h);
		break;
	case HAPPEN_OFF:
	case HAPPEN_LOOK:
	case HAPPEN_STORE:
	case HAPPEN_DATA:
	case HAPPEN_VERB:
		go_on_elsewhere(world, item);
		break;
	case HAPPEN_THAW:
	case HAPPEN_CHANGE:
		if (is_of_this_incarnation(world, item))
			go_on(world, item);
		break;
	case HAPPEN_FAULT:
		if (world->fault != NULL)
			world->fault(world, world->fault_context);
		break;
	}
}

bool world_run(struct world *world, int64_t until)
{
	struct happening item;
	unsigned at_once = 0;
	while (!world->check.violated && agenda_next(&world->agenda) <= until) {
		agenda_take(&world->agenda, &item);
		at_once = item.at == world->now ? at_once + 1 : 0;
		world->now = item.at;
		if (!halt_defers(world, &item))
			happen(world, &item);
		check_turn(world);
		if (at_once > AT_ONCE_MAX)
			check_violation(world,
			                "time stands still: something of %s happens over and over",
			                story_host(world, item.host));
	}
	if (!world->check.violated)
		world->now = until;
	return !world->check.violated;
}

static uint64_t type_request(struct world *world, uint8_t h, enum request_kind kind, uint8_t role,
                             uint8_t target, enum move_purpose purpose)
{
	uint64_t handle = ++world->check.next_handle;
	struct span limit = span_times(world->hosts[h].setup.timing.lease, REQUEST_LEASES);
	world_plan(world, 0,
	           &(struct happening){.kind = HAPPEN_REQUEST,
	                               .host = h,
	                               .role = role,
	                               .as.request = {.kind = kind,
	                                              .target = target,
	                                              .handle = handle,
	                                              .limit = limit,
	                                              .purpose = purpose}});
	return handle;
}

uint64_t world_request(struct world *world, uint8_t h, enum request_kind kind, uint8_t role,
                       uint8_t target)
{
	return type_request(world, h, kind, role, target, MOVE_PLACES);
}

void world_vacate(struct world *world, uint8_t h, uint8_t role)
{
	(void)type_request(world, h, REQUEST_MOVE, role, NO_MEMBER, MOVE_VACATES);
}

uint8_t world_owner(const struct world *world, uint8_t role)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (world->hosts[h].presence[role].state != RUN_DOWN)
			return h;
	return NO_MEMBER;
}

struct span world_longest_promise(const struct world *world)
{
	struct span longest = {0};
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		struct span promise = timing_promise(host->setup.timing);
		for (uint8_t r = 0; r < host->setup.role_count; r++)
			promise = span_longer(promise, host_promise(host, r));
		if (host_is_up(host))
			promise = span_longer(promise, long_promise_longest(host->member));
		if (host->disk.has)
			promise =
			    span_longer(promise, long_promise_span(&host->disk.now.long_promise));
		if (promise.ns > longest.ns)
			longest = promise;
	}
	return longest;
}

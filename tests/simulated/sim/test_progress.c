/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A command that reports done is done. In short random histories an operator waits for each move,
 * start and stop as `--wait` does, and each answer is checked against the simulated world:
 *   - After a move or a start, the role has been up on the node that is named, at some moment since
 *     the command was typed.
 *   - After a stop, the role is down on every host, unless a start may have followed. Then it has
 *     been down at some moment since the command. A host that the answer names as unreachable only
 *     has to be without a lease.
 * In a world without faults, each accepted command also has to end, and as done.
 *
 * usage: test_progress [COUNT [FIRST_SEED]]
 *
 * The linker passes each step and each page of the members through this file.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/progress/progress.h"
#include "proto/state/peers.h"
#include "proto/wire/wire.h"
#include "tests/simulated/sim/careless.h"
#include "tests/simulated/sim/chaos.h"
#include "tests/simulated/sim/random_policy.h"

enum { WAITS_MAX = 16, HISTORY_LEASES = 5, CALM_EVERY = 50 };
/* Most worlds are small, because a step costs more with each member and each role. */
enum { SMALL_MEMBERS = 4, SMALL_ROLES = 3, ANY_SIZE_EVERY = 47 };

struct wait {
	bool is_open;
	uint8_t host, role;
	uint32_t life;
	uint64_t handle;
	enum request_kind kind;
	int64_t typed_at;
	struct goal goal;
	uint16_t was_up; /* the hosts on which the role has been up since the command */
	uint16_t fewest; /* the hosts that ran the role when fewest did */
};

struct heard_activity {
	struct activity activity;
	struct stamp stamp;
	uint64_t seed; /* of the history in which it was heard */
	uint32_t life; /* of the process that has heard it */
};

/* The linker's wrappers have no argument for a context. */
static struct {
	struct run run;
	uint64_t seed;
	bool is_calm;
	struct wait waits[WAITS_MAX];
	struct heard_activity heard[MEMBERS_MAX][WORLD_ROLES_MAX][MEMBERS_MAX];
	uint64_t done[REQUEST_KINDS], failed, partial;
} bench;

static uint8_t host_of(const struct world *world, const struct member *m)
{
	return world->hosts[m->setup->self].member == m ? m->setup->self : NO_MEMBER;
}

/* --- activities, as the daemon observes and exchanges them */

static struct activity observe(const struct host *host, uint8_t role, struct instant now)
{
	const struct instances *table = &host->engine->table;
	struct resource_facts facts[ENTRIES_MAX];
	struct own_activity own = {};
	size_t count = 0;

	if (!host->engine->is_open || role >= table->role_count)
		return own.now;
	for (uint8_t i = 0; i < table->roles[role].listing_count; i++) {
		const struct listing *listing = &table->roles[role].listings[i];
		const bool is_up = table->all[listing->instance].now.state == INSTANCE_UP;

		if (listing->is_critical)
			facts[count++] = (struct resource_facts){
			    .name = "",
			    .detail = "",
			    .last_failure = "",
			    .state = is_up ? RESOURCE_UP : RESOURCE_STARTING};
	}
	activity_observe(&own, host->member, role, facts, count, now);
	return activity_of_self(&own, host->member, role, now);
}

bool __real_member_next_page(struct member *m, struct instant now, struct heartbeat *page);
bool __wrap_member_next_page(struct member *m, struct instant now, struct heartbeat *page);

bool __wrap_member_next_page(struct member *m, struct instant now, struct heartbeat *page)
{
	if (!__real_member_next_page(m, now, page))
		return false;
	for (uint8_t r = 0; r < m->setup->role_count && page->activity_count < ACTIVITIES_PER_PAGE;
	     r++) {
		if (m->roles[r].claim.state != CLAIM_HOLDING)
			continue;
		const struct activity activity =
		    observe(&bench.run.world->hosts[m->setup->self], r, now);

		if (!activity.is_known)
			continue;
		page->activities[page->activity_count++] =
		    activity_to_report(&activity, m->roles[r].id, now);
		if (wire_bytes(page) > WIRE_BODY_BYTES)
			page->activity_count--;
	}
	return true;
}

static bool is_heard_by(const struct heard_activity *heard, const struct host *host)
{
	return heard->seed == bench.seed && heard->life == host->life;
}

static void hear(const struct host *host, const struct event *event)
{
	const struct heartbeat *page = event->as.heartbeat.page;

	for (uint8_t i = 0; i < page->activity_count; i++) {
		const uint8_t r = setup_role_of(&host->setup, page->activities[i].role);

		if (r >= host->setup.role_count)
			continue;
		struct heard_activity *heard =
		    &bench.heard[host->setup.self][r][event->as.heartbeat.sender];

		if (!is_heard_by(heard, host) || !stamp_continues(heard->stamp, page->stamp))
			*heard = (struct heard_activity){
			    activity_from_report(&page->activities[i], event->now), page->stamp,
			    bench.seed, host->life};
	}
}

static struct goal_progress judge(const struct host *host, struct wait *wait, struct instant now)
{
	struct goal_facts facts = {};

	for (uint8_t node = 0; node < host->setup.member_count; node++) {
		const struct heard_activity *heard = &bench.heard[wait->host][wait->role][node];

		if (node == wait->host)
			facts.activities[node] = observe(host, wait->role, now);
		else if (is_heard_by(heard, host) &&
		         heard->stamp.incarnation == host->member->peers[node].heard.incarnation)
			facts.activities[node] = heard->activity;
	}
	return goal_judge(&wait->goal, host->member, &facts, now);
}

/* --- the truth */

static uint16_t hosts_in(const struct world *world, uint8_t role, bool must_be_up)
{
	uint16_t hosts = 0;

	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const enum run_state state = world->hosts[h].presence[role].state;

		if (must_be_up ? state == RUN_UP : state != RUN_DOWN)
			hosts |= member_bit(h);
	}
	return hosts;
}

static void sample(const struct world *world, struct wait *wait)
{
	const uint16_t running = hosts_in(world, wait->role, false);

	wait->was_up |= hosts_in(world, wait->role, true);
	if (set_size(running) <= set_size(wait->fewest))
		wait->fewest = running;
}

static bool may_be_started_again(const struct world *world, const struct wait *wait)
{
	for (unsigned i = 0; i < CHECK_REQUESTS_MAX; i++) {
		const struct check_request *other = &world->check.requests[i];

		if (other->handle != 0 && other->kind == REQUEST_START &&
		    other->role == wait->role && other->dead_at >= wait->typed_at)
			return true;
	}
	return false;
}

static bool has_lease(const struct world *world, uint8_t h, uint8_t role)
{
	const struct host *host = &world->hosts[h];

	return host->state == HOST_RUNNING && role < host->setup.role_count &&
	       instant_before(clock_show(&host->clock, world->now),
	                      member_lease_end(host->member, role));
}

static void check_down(struct world *world, const struct wait *wait, uint16_t unreported)
{
	const uint16_t running =
	    may_be_started_again(world, wait) ? wait->fewest : hosts_in(world, wait->role, false);

	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if (!set_has(running, h))
			continue;
		if (!set_has(unreported, h) ||
		    (has_lease(world, h, wait->role) && !may_be_started_again(world, wait)))
			check_violation(world, "%s reports that %s is stopped, but it runs on %s",
			                story_host(world, wait->host),
			                story_role(world, wait->role), story_host(world, h));
	}
}

static void check_end(struct world *world, struct wait *wait, const struct goal_progress *progress)
{
	wait->is_open = false;
	story_tell(world, wait->host, "! %s %s: %s %s", request_word(wait->kind),
	           story_role(world, wait->role), progress_word(progress->state),
	           progress_reason_word(progress->reason));
	if (progress->state == PROGRESS_FAILED) {
		bench.failed++;
		if (bench.is_calm)
			check_violation(world, "a command has failed in a world without faults");
		return;
	}
	bench.done[wait->kind]++;
	bench.partial += progress->unreported != 0;
	if (wait->kind == REQUEST_STOP)
		check_down(world, wait, progress->unreported);
	else if (!set_has(wait->was_up,
	                  wait->kind == REQUEST_MOVE ? wait->goal.node : progress->node))
		check_violation(world,
		                "%s reports that %s is up, but it has not been since the command",
		                story_host(world, wait->host), story_role(world, wait->role));
}

/* --- the operator */

static void begin_wait(const struct world *world, const struct host *host,
                       const struct event *event)
{
	const enum request_kind kind = event->as.request.kind;
	struct wait *wait = bench.waits;

	while (wait < bench.waits + WAITS_MAX && wait->is_open)
		wait++;
	if (wait == bench.waits + WAITS_MAX || event->as.request.purpose == MOVE_VACATES ||
	    (kind != REQUEST_MOVE && kind != REQUEST_START && kind != REQUEST_STOP))
		return;
	*wait = (struct wait){.is_open = true,
	                      .host = host->setup.self,
	                      .role = event->as.request.role,
	                      .life = host->life,
	                      .handle = event->as.request.handle,
	                      .kind = kind,
	                      .typed_at = world->now,
	                      .goal = goal_of_command(host->member, kind, event->as.request.role,
	                                              event->as.request.target, event->now),
	                      .fewest = UINT16_MAX};
}

static void take_answer(struct wait *wait, const struct member *m, const struct effects *effects)
{
	for (uint16_t i = 0; i < effects->count; i++) {
		const struct effect *effect = &effects->items[i];

		if (effect->kind != EFFECT_ANSWER || effect->as.answer.handle != wait->handle)
			continue;
		const struct answer *answer = &effect->as.answer.answer;

		wait->is_open =
		    answer->verdict == VERDICT_ACCEPTED || answer->verdict == VERDICT_ALREADY;
		if (wait->is_open)
			goal_accept(&wait->goal, m, answer, m->now);
	}
}

void __real_member_step(struct member *m, const struct event *event, struct effects *out);
void __wrap_member_step(struct member *m, const struct event *event, struct effects *out);

void __wrap_member_step(struct member *m, const struct event *event, struct effects *out)
{
	struct world *world = bench.run.world;
	const uint8_t h = host_of(world, m);

	if (h != NO_MEMBER && event->kind == EVENT_REQUEST)
		begin_wait(world, &world->hosts[h], event);
	if (h != NO_MEMBER && event->kind == EVENT_HEARTBEAT)
		hear(&world->hosts[h], event);
	__real_member_step(m, event, out);
	for (struct wait *wait = bench.waits; wait < bench.waits + WAITS_MAX; wait++) {
		/* A command ends with the process that it was given to. */
		wait->is_open = wait->is_open && wait->life == world->hosts[wait->host].life;
		if (!wait->is_open)
			continue;
		sample(world, wait);
		if (wait->host != h)
			continue;
		take_answer(wait, m, out);
		const struct goal_progress progress = judge(&world->hosts[h], wait, event->now);

		if (wait->is_open && progress.state != PROGRESS_PENDING)
			check_end(world, wait, &progress);
	}
}

static void type_command(struct run *run)
{
	static const enum request_kind kinds[] = {REQUEST_MOVE, REQUEST_MOVE, REQUEST_STOP,
	                                          REQUEST_START, REQUEST_START};

	chaos_request(run, kinds[rng_below(&run->rng, sizeof kinds / sizeof *kinds)]);
}

/* A fault strikes while a command is under way. */
static void type_and_strike(struct world *world, void *context)
{
	struct run *run = context;

	if (!run->is_over)
		type_command(run);
	run_fault(world, run);
}

/* --- histories */

static bool run_rough(struct world *world, uint64_t seed)
{
	struct run *run = &bench.run;
	struct plan plan;
	uint64_t draw = seed;

	do {
		*run = (struct run){.world = world};
		run_draw(run, draw, nullptr, &plan);
		draw += UINT64_C(1) << 32;
	} while (seed % ANY_SIZE_EVERY != 0 &&
	         (plan.member_count > SMALL_MEMBERS || plan.role_count > SMALL_ROLES));
	plan.wire = false;
	run->gap = run->lease / 3;
	random_policy_set(run->has_random_policy);
	world_reset(world, &plan);
	world->check.voters.may_change = run->changes != nullptr;
	careless_begin(run);
	world->fault = type_and_strike;
	world->fault_context = run;
	world_plan(world, run->lease, &(struct happening){.kind = HAPPEN_FAULT});
	return world_run(world, HISTORY_LEASES * run->lease);
}

static struct plan calm_plan(uint64_t seed)
{
	struct plan plan = {.seed = seed,
	                    .member_count = 3,
	                    .role_count = 1,
	                    .path_count = 1,
	                    .formed = true,
	                    .guard = true,
	                    .keeps = true,
	                    .write_max = span_ms(20).ns,
	                    .timer_late_max = span_ms(1).ns,
	                    .network = {.delay = 200000},
	                    .roles = {{.node_count = 2, .nodes = {0, 1}}}};

	for (uint8_t h = 0; h < plan.member_count; h++)
		plan.members[h] =
		    (struct plan_member){.is_node = h < 2,
		                         .votes = true,
		                         .role_count = 1,
		                         .timing = {span_ms(200), span_ms(2000), span_ms(500)}};
	return plan;
}

/* Each command is typed when the last has had its time. */
static bool run_calm(struct world *world, uint64_t seed)
{
	static const enum request_kind kinds[] = {REQUEST_MOVE, REQUEST_STOP, REQUEST_START,
	                                          REQUEST_START};
	struct rng rng = {seed};
	struct plan plan = calm_plan(seed);
	const int64_t pause = 2 * plan.members[0].timing.lease.ns;

	random_policy_set(false);
	world_reset(world, &plan);
	world->fault = nullptr;
	for (size_t i = 0; world_run(world, world->now + pause) && i < sizeof kinds / sizeof *kinds;
	     i++)
		world_request(world, (uint8_t)rng_below(&rng, plan.member_count), kinds[i], 0,
		              NO_MEMBER);
	for (unsigned i = 0; i < WAITS_MAX; i++)
		if (bench.waits[i].is_open)
			check_violation(world, "a command does not end in a world without faults");
	return !world->check.violated;
}

static void print_line(void *, const char *line)
{
	(void)puts(line);
}

int main(int argc, char **argv)
{
	const uint64_t count = argc > 1 ? strtoull(argv[1], nullptr, 10) : 1000;
	const uint64_t first = argc > 2 ? strtoull(argv[2], nullptr, 10) : 1;
	struct world *world = world_open();
	uint64_t broken = 0;

	for (uint64_t seed = first; seed < first + count; seed++) {
		bench.run = (struct run){.world = world};
		bench.seed = seed;
		bench.is_calm = seed % CALM_EVERY == 0;
		memset(bench.waits, 0, sizeof bench.waits);
		if (bench.is_calm ? run_calm(world, seed) : run_rough(world, seed))
			continue;
		if (count == 1)
			story_last(world, STORY_LINES, print_line, nullptr);
		(void)printf("seed %" PRIu64 ": %s\n", seed, world->check.violation);
		broken++;
	}
	world_close(world);
	(void)printf("%" PRIu64 " histories, %" PRIu64 " broken; done: %" PRIu64 " moves, %" PRIu64
	             " starts, %" PRIu64 " stops (%" PRIu64
	             " with an unreachable node); failed: %" PRIu64 "\n",
	             count, broken, bench.done[REQUEST_MOVE], bench.done[REQUEST_START],
	             bench.done[REQUEST_STOP], bench.partial, bench.failed);
	const bool is_idle =
	    count >= 100 && (bench.done[REQUEST_MOVE] == 0 || bench.done[REQUEST_START] == 0 ||
	                     bench.done[REQUEST_STOP] == 0 || bench.failed == 0);

	return broken > 0 || is_idle ? EXIT_FAILURE : EXIT_SUCCESS;
}

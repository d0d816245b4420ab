/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Measures the processor time of member_step in the largest cluster: at a cold start, at rest,
 * while nodes fail, and at rest again, when some roles find no room.
 * It is linked with --wrap=member_step, and asserts no time: compare two builds side by side.
 */
#include <stdio.h>
#include <time.h>

#include "tests/simulated/world/world.h"

enum { MS = 1000000, PHASE_MS = 1000, CAPACITY = 5, FAILURES = 4, GROUP = 4 };

static const struct timing TIMING = {{50 * MS}, {300 * MS}, {100 * MS}};

static struct {
	int64_t total_ns, longest_ns, steps;
} spent;

void __real_member_step(struct member *m, const struct event *event, struct effects *out);
void __wrap_member_step(struct member *m, const struct event *event, struct effects *out);

static int64_t processor_ns(void)
{
	struct timespec now;
	(void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return now.tv_sec * INT64_C(1000000000) + now.tv_nsec;
}

void __wrap_member_step(struct member *m, const struct event *event, struct effects *out)
{
	const int64_t before = processor_ns();
	__real_member_step(m, event, out);
	const int64_t took = processor_ns() - before;
	spent.total_ns += took;
	spent.longest_ns = took > spent.longest_ns ? took : spent.longest_ns;
	spent.steps++;
}

/* In each group of roles the second follows the first, and the third never runs with it. */
static void constrain(struct plan *plan)
{
	for (uint8_t h = 0; h < plan->member_count; h++)
		plan->members[h].capacity = CAPACITY;
	for (uint8_t r = 0; r < plan->role_count; r += GROUP) {
		struct plan_role *group = &plan->roles[r];
		group[1] = group[0];
		group[1].with = group[2].never_with = UINT64_C(1) << r;
		group[0].never_with = UINT64_C(1) << (r + 2);
		group[0].priority = group[1].priority = 1;
		group[3].fails_back = true;
	}
}

static void draw(struct plan *plan)
{
	*plan = (struct plan){.seed = 1,
	                      .member_count = MEMBERS_MAX,
	                      .role_count = ROLES_MAX,
	                      .path_count = 1,
	                      .formed = true,
	                      .write_max = MS,
	                      .start_max = 20 * MS,
	                      .stop_max = 20 * MS,
	                      .network = {.delay = MS / 5}};
	for (uint8_t r = 0; r < ROLES_MAX; r++) {
		plan->roles[r].node_count = MEMBERS_MAX;
		for (uint8_t i = 0; i < MEMBERS_MAX; i++)
			plan->roles[r].nodes[i] = (uint8_t)((r / GROUP + i) % MEMBERS_MAX);
	}
	for (uint8_t h = 0; h < MEMBERS_MAX; h++)
		plan->members[h] = (struct plan_member){
		    .is_node = true, .votes = true, .role_count = ROLES_MAX, .timing = TIMING};
}

static bool measure(struct world *world, const char *kind, const char *phase)
{
	unsigned up = 0;
	spent.total_ns = spent.longest_ns = spent.steps = 0;
	if (!world_run(world, world->now + (int64_t)PHASE_MS * MS)) {
		(void)fprintf(stderr, "%s\n", world->check.violation);
		return false;
	}
	for (uint8_t r = 0; r < ROLES_MAX; r++)
		up += world_owner(world, r) != NO_MEMBER;
	printf("%-12s %-11s %7lld steps, mean %6.1f us, longest %6.0f us, %u roles up\n", kind,
	       phase, (long long)spent.steps, (double)spent.total_ns / (double)spent.steps / 1000,
	       (double)spent.longest_ns / 1000, up);
	return true;
}

static bool live(struct world *world, const struct plan *plan, const char *kind)
{
	world_reset(world, plan);
	if (!measure(world, kind, "cold start") || !measure(world, kind, "at rest"))
		return false;
	for (uint8_t h = 0; h < FAILURES; h++)
		host_crash(world, h, true, false);
	return measure(world, kind, "failures") && measure(world, kind, "after them");
}

int main(void)
{
	static struct plan plan;
	struct world *world = world_open();
	draw(&plan);
	bool holds = live(world, &plan, "independent");
	constrain(&plan);
	holds = holds && live(world, &plan, "constrained");
	world_close(world);
	return holds ? 0 : 1;
}

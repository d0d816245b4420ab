/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Breadth-first search over the schedules of a world. A state is kept as the schedule that leads to
 * it, and rebuilt by running that. Each move from it is tried from a checkpoint.
 *
 * Musuvathi et al.: CMC, a pragmatic approach to model checking real code, OSDI 2002. Musuvathi and
 * Qadeer: Iterative context bounding, PLDI 2007.
 */
#include "tests/simulated/search/search.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/simulated/world/checkpoint.h"
#include "tests/simulated/world/show.h"

/* A world is at rest when it has reached no new state for so long. */
#define REST (5 * LEASE)

enum { STATES_MAX = 1 << 22, SLOTS = 4 * STATES_MAX, RUN_STATES_MAX = 1024, REPORTS_MAX = 20 };

struct state {
	uint32_t parent;
	uint8_t move;                 /* made there */
	uint8_t moves, interruptions; /* so far; the latter with a move from here */
	int64_t at;                   /* true time */
};

struct search {
	const struct cluster *cluster;
	unsigned moves_max, interruptions_max;
	struct world *world; /* owned, like the four below */
	struct checkpoint *start,
	    *expanded; /* of the first state, and of the one whose moves are tried */
	struct state *states;
	uint64_t *seen; /* open addressing; 0: free */
	uint32_t count, seen_count, violations;
	uint64_t transitions, at_rest, steps;
	char reported[REPORTS_MAX][CHECK_TEXT_BYTES];
};

static uint64_t *slot_of(const struct search *search, uint64_t key)
{
	size_t i = key % SLOTS;
	while (search->seen[i] != 0 && search->seen[i] != key)
		i = (i + 1) % SLOTS;
	return &search->seen[i];
}

/* False if it was reached before, with no more interruptions. */
static bool visit(struct search *search, uint64_t key, struct state state)
{
	for (unsigned i = 0; i <= state.interruptions; i++)
		if (*slot_of(search, key + i) != 0)
			return false;
	assert(search->count < STATES_MAX && search->seen_count < SLOTS / 2);
	*slot_of(search, key + state.interruptions) = key + state.interruptions;
	search->seen_count++;
	state.at = search->world->now;
	if (state.moves < search->moves_max)
		search->states[search->count++] = state;
	return true;
}

/* Takes a fingerprint after every event if a move may interrupt, else once per heartbeat. */
static bool run_to_rest(struct search *search, struct state state)
{
	struct world *world = search->world;
	const bool is_fine = ++state.interruptions <= search->interruptions_max &&
	                     state.moves > 0 && state.moves < search->moves_max;
	uint64_t passed[RUN_STATES_MAX];
	unsigned count = 0;
	for (int64_t end = world->now + REST, next = world->now; next <= end;) {
		if (!world_run(world, next))
			return false;
		unsigned i = 0;
		for (passed[count] = fingerprint_of(world); passed[i] != passed[count];)
			i++;
		if (i == count) {
			end = world->now + REST;
			if (is_fine)
				(void)visit(search, passed[i], state);
			if (++count == RUN_STATES_MAX)
				check_violation(world, "the cluster does not come to rest");
		}
		next = is_fine ? agenda_next(&world->agenda) : world->now + HEARTBEAT;
	}
	return !world->check.violated;
}

/* A state of rest differs from one that looks the same while timers run. */
static bool visit_at_rest(struct search *search, struct state state)
{
	const bool is_new = visit(search, ~fingerprint_of(search->world), state);
	search->at_rest += is_new;
	return is_new;
}

static void rebuild(const struct search *search, uint32_t index)
{
	const struct state *state = &search->states[index];
	if (index == 0)
		return;
	rebuild(search, state->parent);
	move_apply(search->world, state->move);
	(void)world_run(search->world, state->at);
}

static void print_line(void *context, const char *line)
{
	(void)context;
	puts(line);
}

/* Narrates the first, and so the shortest, schedule for each text. */
static void report(struct search *search, struct state state)
{
	struct world *world = search->world;
	unsigned i = 0;
	search->violations++;
	for (; i < REPORTS_MAX && search->reported[i][0] != '\0'; i++)
		if (strcmp(search->reported[i], world->check.violation) == 0)
			return;
	if (i == REPORTS_MAX)
		return;
	memcpy(search->reported[i], world->check.violation, CHECK_TEXT_BYTES);
	checkpoint_restore(search->start, world);
	world->story.sink = print_line;
	rebuild(search, state.parent);
	move_apply(world, state.move);
	if (run_to_rest(search, state))
		liveness_check(world);
	world->story.sink = NULL;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		show_host(world, h, print_line, NULL);
	printf("search: %s: %s\n\n", search->cluster->name, search->reported[i]);
}

static void expand(struct search *search, uint32_t index)
{
	struct world *world = search->world;
	struct state next = search->states[index];
	next.parent = index;
	next.moves++;
	checkpoint_restore(search->start, world);
	rebuild(search, index);
	checkpoint_take(search->expanded, world);
	const uint64_t steps = world->steps;
	for (next.move = 0; next.move < move_count(world); next.move++) {
		if (!move_is_enabled(world, next.move))
			continue;
		search->transitions++;
		move_apply(world, next.move);
		if (run_to_rest(search, next) && visit_at_rest(search, next))
			liveness_check(world);
		search->steps += world->steps - steps;
		if (world->check.violated)
			report(search, next);
		checkpoint_restore(search->expanded, world);
	}
}

static void run(struct search *search)
{
	search->world->story.threshold = LEVEL_INFO;
	cluster_begin(search->world, search->cluster);
	const bool has_begun = run_to_rest(search, (struct state){0}) && search->world->up[0] != 0;
	assert(has_begun);
	(void)visit_at_rest(search, (struct state){0});
	checkpoint_take(search->start, search->world);
	for (uint32_t i = 0; i < search->count; i++)
		expand(search, i);
	printf("search: %s, %u moves, %u interruptions: %" PRIu32 " states, %" PRIu64
	       " at rest, %" PRIu64 " transitions, %" PRIu64 " steps, %" PRIu32 " violations\n",
	       search->cluster->name, search->moves_max, search->interruptions_max,
	       search->seen_count, search->at_rest, search->transitions, search->steps,
	       search->violations);
}

static bool parse_bound(const char *text, unsigned *bound)
{
	char *end = NULL;
	const unsigned long value = strtoul(text, &end, 10);
	*bound = (unsigned)value;
	return end != text && *end == '\0' && value < UINT8_MAX;
}

static int usage(void)
{
	fprintf(stderr, "usage: search CLUSTER MOVES INTERRUPTIONS\nclusters:");
	for (const struct cluster *cluster = clusters; cluster->name != NULL; cluster++)
		fprintf(stderr, " %s", cluster->name);
	fprintf(stderr, "\n");
	return 2;
}

int main(int argc, char **argv)
{
	struct search search = {.cluster = clusters};
	if (argc != 4 || !parse_bound(argv[2], &search.moves_max) ||
	    !parse_bound(argv[3], &search.interruptions_max))
		return usage();
	while (strcmp(search.cluster->name, argv[1]) != 0)
		if ((++search.cluster)->name == NULL)
			return usage();
	search.world = world_open();
	search.start = checkpoint_open();
	search.expanded = checkpoint_open();
	search.states = calloc(STATES_MAX, sizeof *search.states);
	search.seen = calloc(SLOTS, sizeof *search.seen);
	assert(search.states != NULL && search.seen != NULL);
	run(&search);
	free(search.seen);
	free(search.states);
	checkpoint_close(search.expanded);
	checkpoint_close(search.start);
	world_close(search.world);
	return search.violations > 0;
}

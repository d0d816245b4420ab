/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The metamorphic properties. A new worker or another role would shift the heartbeats, so the
 * members do not run again: one node gets the recorded orders, leases and faults at their times.
 * Each start, stop and kill must then come in the same nanosecond as before.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tests/simulated/sim/resources/trial.h"

enum variant { VARIANT_REPLACED, VARIANT_RENAMED, VARIANT_REORDERED, VARIANT_SHARED };
enum { VARIANTS = VARIANT_SHARED + 1, ADDED = ROLES, REPLACEMENTS_MAX = 24 };

struct replay {
	struct trial *trial;
	struct world *world; /* has one host */
	uint8_t node;
	const struct recording *recording;
	enum variant variant;
	uint8_t names[NAMES], roles[ROLES]; /* what each is called in the replay */
	uint8_t originals[ROLES + 1];       /* the inverse of `roles`, and the model of ADDED */
	unsigned replacements;
	int64_t excused_from; /* From then on the specification allows a difference. */
	enum tally excuse;
	struct deeds deeds;
};

/* --- recording */

void recording_add(struct recording *recording, const struct world *world, uint8_t node,
                   const struct stimulus *stimulus)
{
	assert(recording->count < LOG_MAX && recording->opening_count < OPENINGS_MAX);
	struct recorded *item = &recording->items[recording->count++];
	struct opening *opening = &item->stimulus.opening;
	*item = (struct recorded){world->now, world->hosts[node].clock, *stimulus};
	if (stimulus->kind != STIMULUS_OPEN)
		return;
	const unsigned at = recording->opening_count++;
	opening->lists =
	    memcpy(recording->openings[at].lists, opening->lists, ROLES * sizeof *opening->lists);
	opening->epochs = memcpy(recording->openings[at].epochs, opening->epochs,
	                         ROLES * sizeof *opening->epochs);
}

static uint64_t refused_at(const struct recording *recording, int64_t now)
{
	unsigned count = recording->refusal_count;
	while (count > 0 && recording->refusals[count - 1].at > now)
		count--;
	return count == 0 ? 0 : recording->refusals[count - 1].roles;
}

void recording_add_lease(struct recording *recording, int64_t now, uint8_t role, bool may_act)
{
	const uint64_t refused = refused_at(recording, now);
	if (bits_have(refused, role) != may_act)
		return;
	assert(recording->refusal_count < LOG_MAX);
	recording->refusals[recording->refusal_count].at = now;
	recording->refusals[recording->refusal_count++].roles = refused ^ bit_of(role);
}

/* The deeds of one moment are sorted by their program. */
void deeds_add(struct deeds *deeds, int64_t now, const struct reconcile_action *action,
               const struct resource_keys *section)
{
	if (action->kind > ACTION_KILL)
		return;
	assert(deeds->count < LOG_MAX);
	struct deed *at = &deeds->items[deeds->count++];
	for (; at > deeds->items && at[-1].at == now && at[-1].program > section->program; at--)
		*at = at[-1];
	*at = (struct deed){now, section->program, action->kind};
}

/* --- the observer */

static bool is_releasing(const struct world *world, uint8_t role)
{
	const enum local_phase phase = world->hosts[0].engine->roles[role].phase;
	return phase == LOCAL_STOPPING || phase == LOCAL_FORCING;
}

static struct outcome on_outcome(struct world *world, uint8_t h, uint8_t subject,
                                 enum operation_kind kind)
{
	const struct replay *replay = world->observer_context;
	const uint8_t model = replay->originals[ADDED];
	(void)h;
	/* Of the added role and its model, only the one that is down last runs a real hook. */
	if (kind == OPERATION_AFTER_STOP && replay->variant == VARIANT_SHARED &&
	    replay->originals[subject] == model &&
	    (is_releasing(world, model) || is_releasing(world, ADDED)))
		return (struct outcome){1, false};
	return trial_outcome(replay->trial, replay->node,
	                     kind >= OPERATION_BEFORE_START ? replay->originals[subject] : subject,
	                     kind, world->now);
}

static bool on_may_act(struct world *world, uint8_t h, uint8_t role)
{
	const struct replay *replay = world->observer_context;
	(void)h;
	return !bits_have(refused_at(replay->recording, world->now), replay->originals[role]);
}

static void on_action(struct world *world, uint8_t h, const struct reconcile_action *action,
                      const struct resource_keys *section)
{
	struct replay *replay = world->observer_context;
	tell_action(world, h, action, section);
	deeds_add(&replay->deeds, world->now, action, section);
}

/* Nothing is excused for other names, and only two things for another worker. */
static void excuse(struct replay *replay, enum tally why)
{
	if (replay->excused_from != INT64_MAX ||
	    (replay->variant <= VARIANT_RENAMED && why > EXCUSED_REPLAY_RETIRED))
		return;
	replay->excused_from = replay->world->now;
	replay->excuse = why;
}

/* --- another worker */

static void take(struct world *world, const struct stimulus *stimulus)
{
	struct host *host = &world->hosts[0];
	if (stimulus->kind <= STIMULUS_POWER_OFF) {
		host->state = stimulus->kind == STIMULUS_OPEN ? HOST_RUNNING : HOST_OFF;
		host->life++;
	}
	if (stimulus->kind == STIMULUS_INPUT && stimulus->input.kind == INPUT_START &&
	    host->engine->roles[stimulus->input.role].phase != LOCAL_DOWN &&
	    host->engine->roles[stimulus->input.role].phase != LOCAL_FINISHING)
		check_violation(world, "a role has not been released in time");
	else
		engine_take(world, 0, stimulus);
}

/* Hooks, status commands, the monitor of a stray and an operator's `restart` count as commands. */
static bool runs_command(const struct host *host)
{
	const struct engine *engine = host->engine;
	bool runs = false;
	for (uint8_t p = 0; p < PROGRAMS; p++) {
		const struct program *program = &host->programs[p];
		runs |= program->operation != OPERATION_NONE ||
		        (program->record.state != RUN_DOWN && !bits_have(engine->failed, p) &&
		         (program->is_broken || program->state != RUN_UP ||
		          program->record.state != RUN_UP));
	}
	for (uint8_t r = 0; r < ROLES; r++)
		runs |= engine->of_role[r].hook_result != INPUT_TIME ||
		        instance_sets_meet(&engine->roles[r].awaited, &engine->roles[r].awaited);
	for (uint16_t i = 0; i < engine->table.count; i++)
		runs |= engine->of_instance[i].is_monitored;
	return runs;
}

static uint64_t failed_roles(const struct engine *engine)
{
	uint64_t roles = 0;
	for (uint8_t r = 0; r < ROLES; r++)
		roles |= (uint64_t)(engine->roles[r].phase == LOCAL_FAILED) << r;
	return roles;
}

/* That a role has failed is not handed over, only the failures of its resources are. And what
 * ties a resource to a retired role is known from its run record, which each worker rewrites. */
static void replace_worker(struct replay *replay)
{
	struct world *world = replay->world;
	const struct engine *engine = world->hosts[0].engine;
	const struct instances table = engine->table;
	const uint64_t failed = failed_roles(engine);
	uint64_t epochs[ROLES];
	for (uint8_t r = 0; r < ROLES; r++)
		epochs[r] = bits_have(table.active, r) ? engine->of_role[r].epoch : 0;
	take(world, &(struct stimulus){.kind = STIMULUS_CLOSE});
	take(world, &(struct stimulus){.kind = STIMULUS_OPEN,
	                               .opening = {ROLES, engine->lists, epochs, table.enabled,
	                                           table.is_drained}});
	take(world, &(struct stimulus){.kind = STIMULUS_INPUT});
	if ((failed & ~failed_roles(engine)) != 0)
		excuse(replay, EXCUSED_REPLAY_FAILED);
	if ((table.retired & table.active) != 0)
		excuse(replay, EXCUSED_REPLAY_RETIRED);
	replay->replacements++;
	replay->trial->tallies[SEEN_REPLACED]++;
}

static bool run_until(struct replay *replay, int64_t until)
{
	struct world *world = replay->world;
	while (replay->variant == VARIANT_REPLACED && world->now < until &&
	       !world->check.violated) {
		const int64_t next =
		    agenda_next(&world->agenda) < until ? agenda_next(&world->agenda) : until;
		if (next - world->now > 1 && replay->replacements < REPLACEMENTS_MAX &&
		    world->hosts[0].engine->is_open &&
		    rng_chance(&world->rng, next - world->now > INT64_C(50) * MS ? 400 : 20) &&
		    !runs_command(&world->hosts[0])) {
			world->now = rng_between(&world->rng, world->now + 1, next - 1);
			replace_worker(replay);
		}
		(void)world_run(world, next);
	}
	return world_run(world, until);
}

/* --- other names, and another role */

static uint64_t renamed(const uint8_t *names, uint64_t set)
{
	uint64_t result = 0;
	for (; set != 0; set &= set - 1)
		result |= bit_of(names[__builtin_ctzll(set)]);
	return result;
}

static uint64_t roles_in_replay(const struct replay *replay, uint64_t roles)
{
	const bool has_added =
	    replay->variant == VARIANT_SHARED && bits_have(roles, replay->originals[ADDED]);
	return renamed(replay->roles, roles) | (has_added ? bit_of(ADDED) : 0);
}

/* The run record of a shared resource names only one of its roles, and does not say which role
 * needed what. That matters if a worker adopts it for different roles or with other needs, and
 * finds something to stop. */
static bool has_guessed(const struct replay *replay, bool was_shared, bool has_other_needs)
{
	const struct instances *table = &replay->world->hosts[0].engine->table;
	const uint64_t adopted = table->active & ~bit_of(ADDED);
	bool has_orphans = table->retired != 0;
	for (uint16_t i = 0; i < table->count; i++)
		has_orphans |= table->all[i].fate != FATE_KEPT;
	return bits_have(table->retired, ADDED) ||
	       (was_shared && has_orphans && (has_other_needs || (adopted & (adopted - 1)) != 0));
}

static bool is_listed(const struct role_list *lists, uint8_t name)
{
	for (uint8_t r = 0; r < ROLES; r++)
		if (role_list_find(&lists[r], name) != NULL)
			return true;
	return false;
}

/* Adoption stops only an unshared resource when it moves to another role, or when it is unknown
 * why its need has no record. And a release waits only for what is recorded for its own role. */
static bool is_treated_apart(const struct replay *replay, const struct program *shared,
                             const struct role_list *lists, const uint64_t *epochs)
{
	const struct program *programs = replay->world->hosts[0].programs;
	uint64_t missing = shared->record.restarts_with;
	if (replay->variant != VARIANT_SHARED)
		return !shared->is.is_everywhere && epochs[shared->role] == 0;
	for (uint8_t p = 0; p < PROGRAMS; p++)
		if (programs[p].record.state != RUN_DOWN)
			missing &= ~bit_of(programs[p].is.name);
	return missing != 0 || (!shared->is.is_everywhere &&
	                        role_list_find(&lists[shared->role], shared->is.name) == NULL &&
	                        is_listed(lists, shared->is.name));
}

static void play_opening(struct replay *replay, const struct opening *from)
{
	const uint8_t count = ROLES + (replay->variant == VARIANT_SHARED);
	struct role_list lists[ROLES + 1];
	uint64_t epochs[ROLES + 1];
	bool was_shared = false, has_other_needs = false;
	for (uint8_t r = 0; r < count; r++) {
		epochs[r] = from->epochs[replay->originals[r]];
		lists[r] = from->lists[replay->originals[r]];
		lists[r].with = renamed(replay->roles, lists[r].with);
		for (struct entry *e = lists[r].entries; e < lists[r].entries + lists[r].count;
		     e++) {
			e->is.name = replay->names[e->is.name];
			e->needs = renamed(replay->names, e->needs);
			e->restarts_with = renamed(replay->names, e->restarts_with);
			e->is_shared |=
			    count > ROLES && replay->originals[r] == replay->originals[ADDED];
		}
	}
	for (uint8_t p = 0; p < PROGRAMS; p++) {
		const struct program *program = &replay->world->hosts[0].programs[p];
		if (program->record.state == RUN_DOWN || !program->record.is_shared)
			continue;
		was_shared = true;
		const struct entry *entry =
		    count > ROLES ? role_list_find(&lists[ADDED], program->is.name) : NULL;
		has_other_needs |=
		    entry != NULL &&
		    (lists[ADDED].with != 0 || entry->needs != program->record.needs ||
		     entry->restarts_with != program->record.restarts_with);
		if (is_treated_apart(replay, program, lists, epochs))
			excuse(replay, EXCUSED_REPLAY_ORPHAN);
	}
	if (names_in_cycles(from->lists, (uint64_t[NAMES]){0}) != 0)
		excuse(replay, EXCUSED_REPLAY_CYCLE);
	take(replay->world, &(struct stimulus){.kind = STIMULUS_OPEN,
	                                       .opening = {count, lists, epochs,
	                                                   roles_in_replay(replay, from->enabled),
	                                                   from->is_drained}});
	if (has_guessed(replay, was_shared, has_other_needs))
		excuse(replay, EXCUSED_REPLAY_ORPHAN);
}

/* The added role comes, goes and is cared for in the same step as its model. */
static void play_input(struct replay *replay, struct stimulus stimulus)
{
	struct reconcile_input *input = &stimulus.input;
	const bool is_doubled = replay->variant == VARIANT_SHARED &&
	                        input->role == replay->originals[ADDED] &&
	                        input->kind != INPUT_TIME && input->kind <= INPUT_MAINTAIN;
	input->role = replay->roles[input->role];
	if (stimulus.name != NO_NAME)
		stimulus.name = replay->names[stimulus.name];
	if (input->kind == INPUT_ENABLE)
		input->roles = roles_in_replay(replay, input->roles);
	if (is_doubled && input->kind == INPUT_RESTART && stimulus.name == NO_NAME)
		excuse(replay, EXCUSED_REPLAY_RESTART);
	const struct instance_set *awaited =
	    &replay->world->hosts[0].engine->roles[input->role].awaited;
	if (is_doubled && (input->kind != INPUT_RESTART || !instance_sets_meet(awaited, awaited))) {
		struct stimulus added = stimulus;
		added.input.role = ADDED;
		added.input.more_follows = true;
		take(replay->world, &added);
	}
	take(replay->world, &stimulus);
}

/* --- the comparison */

static void arrange(uint8_t *items, uint8_t count, struct rng *shuffler)
{
	for (uint8_t i = 0; i < count; i++) {
		const uint64_t other = shuffler == NULL ? i : rng_below(shuffler, i + 1u);
		items[i] = i;
		items[i] = items[other];
		items[other] = i;
	}
}

static void begin(struct replay *replay)
{
	static const struct observer observer = {on_outcome, on_may_act,  tell_stimulus,
	                                         on_action,  tell_report, true};
	struct world *world = replay->world;
	world->observer = &observer;
	world->observer_context = replay;
	world_reset(world, &(struct plan){.seed = replay->trial->seed,
	                                  .member_count = 1,
	                                  .members[0] = {.is_node = true, .off = true}});
	arrange(replay->names, NAMES, replay->variant == VARIANT_RENAMED ? &world->rng : NULL);
	arrange(replay->roles, ROLES, replay->variant == VARIANT_REORDERED ? &world->rng : NULL);
	for (uint8_t r = 0; r < ROLES; r++)
		replay->originals[replay->roles[r]] = r;
	do
		replay->originals[ADDED] = (uint8_t)rng_below(&world->rng, ROLES);
	while (replay->trial->files[0].lists[replay->originals[ADDED]].count == 0);
	replay->replacements = replay->deeds.count = 0;
	replay->excused_from = INT64_MAX;
	replay->excuse = EXCUSED_REPLAY_CYCLE;
}

static void play(struct replay *replay)
{
	const struct recording *recording = replay->recording;
	struct world *world = replay->world;
	begin(replay);
	for (const struct recorded *item = recording->items;
	     item < recording->items + recording->count; item++) {
		if (item->at > world->now && !run_until(replay, item->at))
			return;
		world->hosts[0].clock = item->clock;
		if (item->stimulus.kind == STIMULUS_OPEN)
			play_opening(replay, &item->stimulus.opening);
		else if (item->stimulus.kind == STIMULUS_INPUT)
			play_input(replay, item->stimulus);
		else
			take(world, &item->stimulus);
	}
	(void)run_until(replay, replay->trial->world->now);
}

/* Returns the time of the first difference, or INT64_MAX. */
static int64_t compare(const struct replay *replay)
{
	const struct deeds *was = &replay->recording->deeds, *is = &replay->deeds;
	int64_t at = replay->world->check.violated ? replay->world->now : INT64_MAX;
	unsigned i = 0;
	while (i < was->count && i < is->count && was->items[i].at == is->items[i].at &&
	       was->items[i].program == is->items[i].program &&
	       was->items[i].kind == is->items[i].kind)
		i++;
	replay->trial->tallies[COMPARED_REPLACED + (unsigned)replay->variant] += i;
	if (i < was->count && was->items[i].at < at)
		at = was->items[i].at;
	return i < is->count && is->items[i].at < at ? is->items[i].at : at;
}

void replay_all(struct trial *trial, uint8_t node)
{
	static const char *const changes[VARIANTS] = {"replacing the worker", "renaming",
	                                              "reordering the roles", "a sharing role"};
	struct replay *replay = malloc(sizeof *replay);
	assert(replay != NULL);
	replay->trial = trial;
	replay->world = trial->replay;
	replay->node = node;
	replay->recording = &trial->recordings[node];
	for (unsigned v = 0; v < VARIANTS && !trial->world->check.violated; v++) {
		replay->variant = v;
		replay->world->story.sink = NULL;
		play(replay);
		const int64_t at = compare(replay);
		if (at >= replay->excused_from) {
			trial->tallies[replay->excuse] += at != INT64_MAX;
			continue;
		}
		check_violation(trial->world, "%s alters a start or stop (at %" PRId64 " on n%u)",
		                changes[v], at / MS, node + 1u);
		replay->world->story.sink = trial->world->story.sink;
		play(replay);
	}
	free(replay);
}

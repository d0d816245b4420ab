/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The course of a history: a file, random acts, healing, convergence, and then the replays.
 */
#include "tests/simulated/sim/resources/trial.h"

#include <string.h>

enum {
	HEARTBEAT_MS = 1000,
	MONITOR_MS = 700,
	/* A program that is out of order stays so for this long. */
	SPELL_MS = 9000,
	/* After healing, the operator clears the failures this often. */
	CLEAR_S = 15,
	CONVERGE_S = 130,
	/* The other histories have the default settings, not accept_overlap. */
	ACCEPTING_ONE_IN = 4,
};

static struct rng rng_for(const struct trial *trial, uint64_t subject, int64_t time)
{
	struct rng rng = {trial->seed * 65536 + subject};
	return (struct rng){rng_next(&rng) + (uint64_t)time};
}

struct outcome trial_outcome(const struct trial *trial, uint8_t node, uint8_t subject,
                             enum operation_kind kind, int64_t now)
{
	const uint64_t key = node * 4096u + kind * 256u + subject;
	if (kind == OPERATION_MONITOR) {
		const int64_t interval = (int64_t)MONITOR_MS * MS;
		return (struct outcome){
		    interval - (now + subject * INT64_C(277000003) + 1) % interval, false};
	}
	struct rng rng = rng_for(trial, key, now), spell = rng_for(trial, key, now / MS / SPELL_MS);
	struct outcome outcome = {
	    rng_between(&rng, MS, (int64_t)(rng_chance(&rng, 300) ? 900 : 80) * MS), false};
	if (now >= trial->calm_from || (kind == OPERATION_KILL && kind_of(subject) < KIND_SCRIPT) ||
	    !(rng_chance(&rng, trial->trouble_permille) ||
	      rng_chance(&spell, trial->trouble_permille / 2)))
		return outcome;
	outcome.fails = rng_chance(&rng, 600);
	if (!outcome.fails)
		outcome.time +=
		    rng_between(&rng, SECOND, (int64_t)(kind > OPERATION_KILL ? 3 : 16) * SECOND);
	return outcome;
}

/* --- the observer */

static struct outcome on_outcome(struct world *world, uint8_t h, uint8_t subject,
                                 enum operation_kind kind)
{
	struct trial *trial = world->observer_context;
	const struct outcome outcome = trial_outcome(trial, h, subject, kind, world->now);
	trial->tallies[SEEN_FAILURE] += outcome.fails;
	trial->tallies[SEEN_HANG] += outcome.time > INT64_C(3) * SECOND;
	return outcome;
}

static bool on_may_act(struct world *world, uint8_t h, uint8_t role)
{
	struct trial *trial = world->observer_context;
	for (uint8_t r = 0; r < ROLES; r++)
		recording_add_lease(&trial->recordings[h], world->now, r,
		                    host_may_act(world, h, r));
	return host_may_act(world, h, role);
}

static void on_stimulus(struct world *world, uint8_t h, const struct stimulus *stimulus)
{
	struct trial *trial = world->observer_context;
	if (h >= NODES)
		return;
	tell_stimulus(world, h, stimulus);
	recording_add(&trial->recordings[h], world, h, stimulus);
	oracle_stimulus(trial, h, stimulus);
}

static void on_action(struct world *world, uint8_t h, const struct reconcile_action *action,
                      const struct resource_keys *section)
{
	struct trial *trial = world->observer_context;
	tell_action(world, h, action, section);
	if (h >= NODES) {
		check_violation(world, "the reconciler of the witness acts");
		return;
	}
	deeds_add(&trial->recordings[h].deeds, world->now, action, section);
	oracle_action(trial, h, action, section);
}

static void on_report(struct world *world, uint8_t h, uint8_t subject, enum input_kind kind)
{
	tell_report(world, h, subject, kind);
	oracle_report(world->observer_context, h, subject, kind);
}

/* --- the course */

static void begin(struct trial *trial, uint64_t seed)
{
	static const struct observer observer = {on_outcome, on_may_act, on_stimulus,
	                                         on_action,  on_report,  false};
	static const unsigned troubles[] = {0, 30, 100, 250};
	const struct span heartbeat = span_ms(HEARTBEAT_MS);
	struct plan plan = {.seed = seed,
	                    .member_count = NODES + 1,
	                    .role_count = ROLES,
	                    .path_count = 1,
	                    .formed = true,
	                    .uses_reserve = true,
	                    .guard = true,
	                    .restarts = true,
	                    .restart_max = INT64_C(100) * MS,
	                    .change_max = INT64_C(100) * MS,
	                    .keeps = true,
	                    .gate = true,
	                    .resets = seed % ACCEPTING_ONE_IN != 0,
	                    .write_max = MS,
	                    .network.delay = MS / 3};
	for (uint8_t h = 0; h <= NODES; h++)
		plan.members[h] = (struct plan_member){
		    .is_node = h < NODES,
		    .votes = true,
		    .role_count = ROLES,
		    .timing = {heartbeat, span_times(heartbeat, 4), heartbeat}};
	trial->seed = seed;
	trial->rng = rng_for(trial, UINT16_MAX, 0);
	trial->trouble_permille = troubles[rng_below(&trial->rng, 4)];
	trial->calm_from = INT64_MAX;
	memset(trial->known, 0, sizeof trial->known);
	for (uint8_t h = 0; h < NODES; h++) {
		struct recording *recording = &trial->recordings[h];
		recording->count = recording->opening_count = recording->refusal_count = 0;
		recording->deeds.count = 0;
	}
	trial->world->observer = &observer;
	trial->world->observer_context = trial;
	world_reset(trial->world, &plan);
	trial->setup = trial->world->hosts[0].setup;
	trial->file_count = 1;
	trial->last = (struct place){0};
	file_draw(trial->files, &trial->rng, trial->scratch);
	file_to_setup(trial->files, &trial->setup);
	acts_spread_file(trial);
	for (uint8_t h = 0; h <= NODES; h++)
		host_boot(trial->world, h);
}

static bool pass(struct trial *trial, int64_t least_ms, int64_t most_ms)
{
	return world_run(trial->world,
	                 trial->world->now +
	                     rng_between(&trial->rng, least_ms * MS + 1, most_ms * MS + 1));
}

static void clear_all(struct trial *trial)
{
	for (uint8_t r = 0; r < ROLES; r++)
		for (uint8_t n = 0; n < trial->setup.roles[r].node_count; n++) {
			const uint8_t h = trial->setup.roles[r].nodes[n];
			(void)world_request(trial->world, h, REQUEST_CLEAR, r, h);
		}
}

/* The state has to last, because a lease may still end for a cut that has been healed. */
static void converge(struct trial *trial)
{
	unsigned steady = 0;
	trial->calm_from = trial->world->now + 1;
	story_tell(trial->world, NO_MEMBER, "(healing)");
	for (unsigned s = 0; s < CONVERGE_S && steady < 3 && pass(trial, 1000, 1000); s++) {
		steady = oracle_has_converged(trial, false) ? steady + 1 : 0;
		if (s % 4 == 0) {
			acts_heal(trial);
			steady *= s > 0;
		}
		if (steady == 0 && s > 0 && s % CLEAR_S == 0) {
			trial->tallies[EXCUSED_CLEAR] += s == CLEAR_S;
			clear_all(trial);
		}
	}
	(void)oracle_has_converged(trial, true);
}

const char *trial_run(struct trial *trial, uint64_t seed)
{
	static const int64_t pauses_ms[] = {50, 400, 1500, 5000};
	const struct check *check = &trial->world->check;
	begin(trial, seed);
	(void)pass(trial, 4500, 7500); /* The roles start after 5 s. */
	for (int64_t n = rng_between(&trial->rng, 4, TRIAL_ACTS_MAX); n > 0 && !check->violated;
	     n--) {
		act_at_random(trial);
		(void)pass(trial, 0, pauses_ms[rng_below(&trial->rng, 4)]);
	}
	converge(trial);
	for (uint8_t h = 0; h < NODES && !check->violated; h++)
		replay_all(trial, h);
	return check->violated ? check->violation : NULL;
}

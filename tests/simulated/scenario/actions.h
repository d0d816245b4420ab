/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The actions of scenarios. Each changes the world or lets time pass; what the world reports
 * meanwhile goes into the stage's transcript.
 */
#pragma once

#include "tests/simulated/scenario/stage.h"
#include "tests/simulated/scenario/words.h"

struct action {
	const char *name;
	const char *operands;
	const char *help;
	bool needs_cluster;
	/* words[0] is the action. False: stage->failure says what is wrong. */
	bool (*act)(struct stage *stage, const struct words *words);
};

extern const struct action actions[];
extern const unsigned action_count;

/* Does what `line` says; the transcript is what it told. */
bool action_do(struct stage *stage, const char *line);

/* Building the world, and what operators change. */
bool action_cluster(struct stage *stage, const struct words *words);
bool action_request(struct stage *stage, const struct words *words);
bool action_ask(struct stage *stage, const struct words *words);
bool action_leave(struct stage *stage, const struct words *words);
bool action_disarm(struct stage *stage, const struct words *words);
bool action_maintenance(struct stage *stage, const struct words *words);
bool action_timing(struct stage *stage, const struct words *words);
bool action_voters(struct stage *stage, const struct words *words);
bool action_constrain(struct stage *stage, const struct words *words);

/* Voters that change. */
bool action_push(struct stage *stage, const struct words *words);
bool action_force(struct stage *stage, const struct words *words);
bool action_join(struct stage *stage, const struct words *words);

/* What goes wrong. */
bool action_cut(struct stage *stage, const struct words *words);
bool action_heal(struct stage *stage, const struct words *words);
bool action_unplug(struct stage *stage, const struct words *words);
bool action_clog(struct stage *stage, const struct words *words);
bool action_loss(struct stage *stage, const struct words *words);
bool action_record(struct stage *stage, const struct words *words);
bool action_replay(struct stage *stage, const struct words *words);
bool action_crash(struct stage *stage, const struct words *words);
bool action_boot(struct stage *stage, const struct words *words);
bool action_freeze(struct stage *stage, const struct words *words);
bool action_thaw(struct stage *stage, const struct words *words);
bool action_slew(struct stage *stage, const struct words *words);
bool action_drift(struct stage *stage, const struct words *words);
bool action_disk(struct stage *stage, const struct words *words);
bool action_resource(struct stage *stage, const struct words *words);
bool action_version(struct stage *stage, const struct words *words);

/* Switching hosts off. */
bool action_agent(struct stage *stage, const struct words *words);
bool action_halt(struct stage *stage, const struct words *words);

/* Time, and looking. */
bool action_run(struct stage *stage, const struct words *words);
bool action_skip(struct stage *stage, const struct words *words);
bool action_until(struct stage *stage, const struct words *words);
bool action_settle(struct stage *stage, const struct words *words);
bool action_show(struct stage *stage, const struct words *words);
bool action_stay(struct stage *stage, const struct words *words);

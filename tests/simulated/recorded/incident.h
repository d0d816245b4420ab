/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What happened to a cluster in its recordings, in the actions of tests/simulated/scenario:
 * commands, members that end and return, links that are cut, resources that fail. Each owner that a
 * role had becomes a condition, so that the scenario fails where the rules decide otherwise. Knows
 * no file.
 */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "tools/replay/player.h"

enum {
	SCENARIO_ACTS_MAX = 4096, /* far more than anybody reads */
	SCENARIO_ACT_BYTES = 96,
	SCENARIO_NAME_BYTES = 8,
};

struct scenario_act {
	int64_t at_ns;
	unsigned order; /* of those at the same time */
	bool is_condition;
	char text[SCENARIO_ACT_BYTES];
};

/* One member, as its recordings have it. */
struct scenario_member {
	uint32_t incarnation;      /* 0: not seen yet */
	int64_t since_ns, last_ns; /* it ran without a pause */
	int64_t sign_ns;           /* the same, or others heard it soon after */
	bool has_left;
	int64_t heard_ns[MEMBERS_MAX]; /* the last heartbeat of each other member; 0: none */
	bool is_unfit[ROLES_MAX];
	int64_t start_ms[ROLES_MAX], stop_ms[ROLES_MAX]; /* of its resources, at most */
};

/* All zero at first. */
struct scenario {
	struct setup setup; /* of the first image */
	struct scenario_member members[MEMBERS_MAX];
	uint64_t gates; /* roles with `release_mode = gate` that had one on some node */
	int64_t now_ns;
	unsigned count;
	struct scenario_act acts[SCENARIO_ACTS_MAX];
};

struct scenario_name {
	char text[SCENARIO_NAME_BYTES];
};

/* After each turn of `player`; `now_ns` is its time on a clock that all players share. */
void scenario_look(struct scenario *scenario, const struct player *player, int64_t now_ns);
/* After the last turn. CODE_TOO_LARGE: too much has happened. CODE_NOT_FOUND: there was none. */
enum code scenario_end(struct scenario *scenario, struct error *error);
/* The scenario, without narration. Sorts the acts; blocks as `out` does. */
void scenario_print(struct scenario *scenario, FILE *out);

/* As the simulated world calls a member: n1 and so on, witnesses w1 and so on. */
struct scenario_name scenario_name(const struct scenario *scenario, uint8_t member);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One random history of two nodes and a witness, and what its parts share. README.md describes it.
 */
#pragma once

#include "tests/simulated/sim/resources/files.h"
#include "tests/simulated/world/world.h"

enum {
	MS = 1000000,
	SECOND = 1000 * MS,
	TRIAL_ACTS_MAX = 14,
	ACT_KINDS = 16,
	LOG_MAX = 4096,
	OPENINGS_MAX = 64
};

/* What is counted besides acts and edits. main.c has a sentence for each. */
enum tally {
	SEEN_START,
	SEEN_STOP,
	SEEN_KILL,
	SEEN_SHARED,
	SEEN_FOLLOWER,
	SEEN_EVERYWHERE,
	SEEN_OPTIONAL,
	SEEN_HOOK,
	SEEN_STRAY,
	SEEN_FAILURE,
	SEEN_HANG,
	SEEN_DEFERRED,
	SEEN_ADOPTION,
	SEEN_RETIRED,
	SEEN_LEASE_LOST,
	SEEN_GUARD,
	SEEN_REPLACED,
	COMPARED_REPLACED,
	COMPARED_RENAMED,
	COMPARED_REORDERED,
	COMPARED_SHARED,
	EXCUSED_SCRIPT,
	EXCUSED_BY_HAND,
	EXCUSED_CYCLE,
	EXCUSED_RETIRED,
	EXCUSED_STUCK,
	EXCUSED_SHARED,
	EXCUSED_STRAY,
	EXCUSED_CLEAR,
	EXCUSED_REPLAY_FAILED,
	EXCUSED_REPLAY_RETIRED,
	EXCUSED_REPLAY_CYCLE,
	EXCUSED_REPLAY_RESTART,
	EXCUSED_REPLAY_ORPHAN,
};
enum { TALLIES = EXCUSED_REPLAY_ORPHAN + 1 };

/* What the oracle knows of a program on a node. */
struct known_program {
	bool may_stop;      /* Since its start there has been a reason to stop it. */
	bool has_failed;    /* The worker has been told so, outside a maintenance. */
	bool is_left_over;  /* There was such a reason when the worker began. */
	bool has_timed_out; /* Its start counts as failed, even if it succeeds later. */
	/* The only reason is that an edit has hit a need in another role that shares it. */
	bool is_only_excused;
	bool was_shared;
	int64_t started_at;
	uint64_t agreed_needs; /* the names that it needs in all files that its stop may follow */
	struct instant maintenance_until[ROLES];
};

/* What the oracle knows of a node. It never reads the reconciler's table. */
struct known_node {
	struct role_list lists[ROLES];
	uint64_t active, present, forced, enabled, prepared; /* roles */
	struct instant maintenance_until[ROLES];
	uint64_t disturbed;  /* names whose dependents have a reason to restart */
	uint64_t troubled;   /* names with a failure or a slow stop since they were last up */
	unsigned unanswered; /* an operator's restarts */
	struct known_program programs[PROGRAMS];
};

/* A start, stop or kill. */
struct deed {
	int64_t at;
	uint8_t program;
	enum action_kind kind;
};

struct deeds {
	unsigned count;
	struct deed items[LOG_MAX];
};

/* Everything that has reached the resources of a node, and what they did. */
struct recording {
	unsigned count, opening_count, refusal_count;
	struct recorded {
		int64_t at;
		struct host_clock clock;
		struct stimulus stimulus;
	} items[LOG_MAX];
	struct {
		struct role_list lists[ROLES];
		uint64_t epochs[ROLES];
	} openings[OPENINGS_MAX];
	struct {
		int64_t at;
		uint64_t roles; /* From then on, starts for these roles were refused. */
	} refusals[LOG_MAX];
	struct deeds deeds;
};

struct trial {
	struct world *world, *replay;                             /* owned */
	struct config *scratch;                                   /* owned */
	uint64_t tallies[TALLIES], edits[EDITS], acts[ACT_KINDS]; /* over all seeds */

	uint64_t seed;
	struct rng rng;
	unsigned trouble_permille; /* So many commands fail or hang. */
	int64_t calm_from;         /* None that begins later does. */
	struct place {
		uint8_t node, role, place;
	} last; /* what the last act has hit */
	unsigned file_count;
	struct file files[TRIAL_ACTS_MAX + 1];
	struct setup setup; /* of the last file */
	struct known_node known[NODES];
	struct recording recordings[NODES];
};

/* --- trial.c */

/* Returns NULL, or what went wrong. The text is borrowed until the next run. */
const char *trial_run(struct trial *trial, uint64_t seed);
/* The outcome depends only on the seed and the arguments, so a replay gets the same one. */
struct outcome trial_outcome(const struct trial *trial, uint8_t node, uint8_t subject,
                             enum operation_kind kind, int64_t now);

/* --- acts.c */

void act_at_random(struct trial *trial);
const char *act_word(unsigned act);
/* Gives the last file to the hosts that lack it. Each worker is replaced. */
void acts_spread_file(struct trial *trial);
/* Ends all faults, and takes back what the operator has ordered. */
void acts_heal(struct trial *trial);

/* --- tell.c */

void tell_stimulus(struct world *world, uint8_t node, const struct stimulus *stimulus);
void tell_action(struct world *world, uint8_t node, const struct reconcile_action *action,
                 const struct resource_keys *section);
void tell_report(struct world *world, uint8_t node, uint8_t subject, enum input_kind kind);

/* --- oracle.c; a violation goes to check_violation */

void oracle_stimulus(struct trial *trial, uint8_t node, const struct stimulus *stimulus);
void oracle_action(struct trial *trial, uint8_t node, const struct reconcile_action *action,
                   const struct resource_keys *section);
void oracle_report(struct trial *trial, uint8_t node, uint8_t subject, enum input_kind kind);
/* Whether exactly that runs which the last file asks for. With `insists` it has to. */
bool oracle_has_converged(struct trial *trial, bool insists);
/* The names that the item stops before: its needs, and the resources of its role's leaders. */
uint64_t entry_all_needs(const struct role_list *lists, uint8_t role, const struct entry *entry);
/* The names that need themselves, if `needs` gives the needs of each name. Overwrites `needs`. */
uint64_t names_in_cycles(const struct role_list *lists, uint64_t needs[NAMES]);

/* --- replay.c */

void recording_add(struct recording *recording, const struct world *world, uint8_t node,
                   const struct stimulus *stimulus);
void recording_add_lease(struct recording *recording, int64_t now, uint8_t role, bool may_act);
void deeds_add(struct deeds *deeds, int64_t now, const struct reconcile_action *action,
               const struct resource_keys *section);
/* Replays the node's recording with each of the three changes that must alter nothing. */
void replay_all(struct trial *trial, uint8_t node);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shared by the commands that move roles: fetch a plan from the daemon, print it, and wait for its
 * result. Only the daemon knows the rules of placement.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdio.h>

#include "daemon/main/options.h"
#include "proto/base/limits.h"

/* A role moves, or nodes are drained. Begins as zeros; procedure_clear follows. */
struct procedure {
	const char *role;   /* NULL: a drain */
	const char *target; /* NULL: the best node for each role */
	/* The nodes to drain, each resumed before the next; or the nodes that the role visits, in
	 * place of a target. The plan is that of the last step. */
	char steps[MEMBERS_MAX * NAME_BYTES];
	const char *last;  /* within `steps` */
	bool is_unsettled; /* a node was just resumed or gave a role up, and may not be ready yet */
	bool loses_last;   /* the plan is that of the failure of the last member, once drained */
	cJSON *plan;       /* owned */
};

/* In increasing severity. */
enum procedure_verdict {
	PROCEDURE_HARMLESS,
	PROCEDURE_GIVES_WAY, /* a role stops because one with a higher priority has its last node */
	PROCEDURE_STOPS,     /* a role stops for another reason, and no node is left for it */
	PROCEDURE_UNCERTAIN, /* the members do not all hear each other */
	PROCEDURE_REFUSED,   /* a role that has to move cannot */
};

void procedure_add_step(struct procedure *procedure, const char *node);
void procedure_clear(struct procedure *procedure);

/* Fetches the plan. A refusal, such as for an unknown name, is printed under the command name
 * `caller`; if that is NULL, it only makes the plan count as refused. */
enum exit_code procedure_plan(struct procedure *procedure, const struct options *options,
                              const char *caller);
/* The same, but while the plan is refused or uncertain and a node has just started, or
 * is_unsettled, waits for up to options->timeout. With loses_last, also while a role would stop. */
enum exit_code procedure_plan_patiently(struct procedure *procedure, const struct options *options,
                                        const char *caller);
enum procedure_verdict procedure_judge(const struct procedure *procedure);
/* Whether this role of a plan leaves its owner, for another node or for none. */
bool procedure_moves(const cJSON *role);
/* Whether `role`, one of the `roles` of a plan or a status, follows `leader`, even indirectly. */
bool procedure_follows(const cJSON *roles, const cJSON *role, const char *leader);
/* A line for each role that moves, starts or stops; of a refused plan, for each that cannot move.
 * Returns how many. `out` NULL: only counts. */
unsigned procedure_print(const struct procedure *procedure, FILE *out);

/* Whether the node is paused or could be: that has to be stored. If not, prints why for
 * `caller`. */
bool procedure_can_pause(const struct options *options, const char *caller, const char *node);

/* After the owner has refused a move: prints on stderr what the plan knows of the reason. */
void procedure_explain(const struct procedure *procedure);

/* Whether every member of `status` other than `except` is up. If not, and `says_why` is set, prints
 * the state of the first that is not, as the reason why a roll cannot go on. */
bool procedure_are_all_up(const cJSON *status, const char *except, bool says_why);
/* Whether failover is suspended. False, too, if the daemon does not answer. */
bool procedure_is_disarmed(const struct options *options);
/* After a role has failed on the target of a move. In a disarmed cluster no other node would take
 * it, so it is started as by `failoverd start`. Blocks for options->timeout at most. */
void procedure_recover(const struct options *options, const char *role);

/* Waits until the role is up on another node than `from` (NULL: on any). Fails with a message as
 * soon as it has failed on `to` (NULL: never), or after options->timeout; by default that does not
 * run out while a role starts or stops. */
enum exit_code procedure_await(const struct options *options, const char *role, const char *from,
                               const char *to);
/* Waits likewise until `node` has released the role. */
enum exit_code procedure_await_release(const struct options *options, const char *role,
                                       const char *node);

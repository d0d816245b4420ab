/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the judges of the goals share. Private to this folder.
 */
#pragma once

#include "proto/progress/progress.h"

/* One judgement of a goal whose role the member knows. Everything is borrowed. */
struct judge {
	struct goal *goal;
	const struct member *m;
	const struct goal_facts *facts;
	struct instant now;
	uint8_t role;
	struct role_view view;
	bool has_quorum;
};

/* What a node last said about a role. */
struct node_state {
	bool is_reachable;
	bool is_current; /* the report was made after the goal's `fresh_after` */
	bool is_listed;  /* the node is one of the role's nodes by its own file */
	bool reports_activity;
	uint32_t definition;
	enum claim_state claim;
	enum role_phase phase;
	uint64_t epoch;
	struct instant failed_at; /* when this member learned of the node's last failure */
};

/* --- judge.c */

struct node_state judge_node(const struct judge *judge, uint8_t role, uint8_t node);
struct goal_progress judge_say(const struct judge *judge, enum progress_state state,
                               enum progress_reason reason, uint8_t node);
/* As judge_say, with the cause that the node reports. */
struct goal_progress judge_quote(const struct judge *judge, enum progress_state state,
                                 enum progress_reason reason, uint8_t node);
/* Whether an operator has stopped the role, or a role that it follows. */
bool judge_is_stopped(const struct judge *judge);
/* Returns done if the owner has reported since the command that the role has come up, and otherwise
 * what is pending. */
struct goal_progress judge_owner(const struct judge *judge);

/* --- each of these judges one kind of goal */

struct goal_progress judge_up(const struct judge *judge);
struct goal_progress judge_down(const struct judge *judge);
struct goal_progress judge_move(const struct judge *judge);
struct goal_progress judge_definition(const struct judge *judge);
struct goal_progress judge_replica(const struct judge *judge);
struct goal_progress judge_connected(const struct judge *judge);
struct goal_progress judge_in_sync(const struct judge *judge);
struct goal_progress judge_answer(const struct judge *judge);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The life of a goal, and the table of its kinds.
 */
#include "proto/progress/progress.h"

#include "proto/explain/view.h"
#include "proto/progress/judge.h"
#include "proto/state/peers.h"

static const struct {
	const char *word;
	struct goal_progress (*judge)(const struct judge *judge);
} kinds[GOAL_KINDS] = {
    [GOAL_UP] = {"up", judge_up},
    [GOAL_DOWN] = {"down", judge_down},
    [GOAL_MOVED] = {"moved", judge_move},
    [GOAL_DEFINITION] = {"definition", judge_definition},
    [GOAL_REPLICA] = {"replica", judge_replica},
    [GOAL_CONNECTED] = {"connected", judge_connected},
    [GOAL_IN_SYNC] = {"in-sync", judge_in_sync},
    [GOAL_ANSWER] = {"answer", judge_answer},
};

struct goal goal_make(enum goal_kind kind, uint64_t role, uint8_t node, struct instant now)
{
	return (struct goal){.kind = kind,
	                     .source = GOAL_OF_CLIENT,
	                     .role = role,
	                     .node = node,
	                     .since = now,
	                     .fresh_after = now,
	                     .answered_at = now,
	                     .origin = NO_MEMBER};
}

/* A move names the first owner that this member knows of; see owner_epoch in request.c. */
static void note_origin(struct goal *goal, const struct member *m, uint8_t role, struct instant now)
{
	const struct judge judge = {.goal = goal, .m = m, .now = now};

	if (goal->kind != GOAL_MOVED || goal->origin != NO_MEMBER)
		return;
	for (uint8_t node = 0; node < m->setup->member_count; node++) {
		const struct node_state state = judge_node(&judge, role, node);

		if (state.is_reachable && state.claim >= CLAIM_HOLDING &&
		    state.epoch > goal->epoch) {
			goal->origin = node;
			goal->epoch = state.epoch;
		}
	}
}

struct goal goal_of_command(const struct member *m, enum request_kind kind, uint8_t role,
                            uint8_t target, struct instant now)
{
	const enum goal_kind meant = kind == REQUEST_MOVE    ? GOAL_MOVED
	                             : kind == REQUEST_START ? GOAL_UP
	                             : kind == REQUEST_STOP  ? GOAL_DOWN
	                                                     : GOAL_ANSWER;
	const bool is_decision = meant == GOAL_UP || meant == GOAL_DOWN;
	struct goal goal =
	    goal_make(meant, m->roles[role].id, is_decision ? NO_MEMBER : target, now);

	goal.source = GOAL_OF_UNANSWERED;
	note_origin(&goal, m, role, now);
	return goal;
}

void goal_accept(struct goal *goal, const struct member *m, const struct answer *answer,
                 struct instant now)
{
	const bool is_decision = goal->kind == GOAL_UP || goal->kind == GOAL_DOWN;

	goal->source = is_decision ? GOAL_OF_DECISION : GOAL_OF_COMMAND;
	goal->answered_at = now;
	if (goal->kind != GOAL_MOVED)
		return;
	note_origin(goal, m, roles_find(m, goal->role), now);
	goal->node = answer->target != 0 ? member_index(m, answer->target) : NO_MEMBER;
	/* A move without a target only vacates its node. */
	if (goal->node == NO_MEMBER) {
		goal->kind = goal->origin != NO_MEMBER ? GOAL_DOWN : GOAL_ANSWER;
		goal->node = goal->origin;
	}
}

/* A role may wait for any other, so each start and stop counts. A failed stop has no time limit. */
static bool is_any_under_way(const struct judge *judge)
{
	const struct member *m = judge->m;
	bool is_any = false;

	for (uint8_t r = 0; r < m->role_count; r++)
		for (uint8_t node = 0; node < m->setup->member_count; node++) {
			const enum role_phase phase = node == m->setup->self
			                                  ? m->roles[r].phase
			                                  : m->peers[node].roles[r].report.phase;

			if ((phase != PHASE_STARTING && phase != PHASE_STOPPING) ||
			    !judge_node(judge, r, node).is_reachable)
				continue;
			if (!member_may_still_run(m, r, node, judge->now))
				is_any = true;
			else if (r == judge->role ||
			         judge_node(judge, judge->role, node).claim == CLAIM_RELEASING)
				return false;
		}
	return is_any;
}

static struct goal_progress judge_unknown_role(const struct judge *judge)
{
	return judge->goal->kind == GOAL_DOWN
	           ? judge_say(judge, PROGRESS_DONE, REASON_NONE, NO_MEMBER)
	           : judge_say(judge, PROGRESS_PENDING, REASON_DEFINITION, judge->m->setup->self);
}

static bool can_judge(const struct goal *goal, const struct member *m, uint8_t role)
{
	if (goal->kind == GOAL_DOWN || goal->source != GOAL_OF_CLIENT)
		return role < m->role_count;
	return role < m->setup->role_count && !m->setup->roles[role].forgotten;
}

struct goal_progress goal_judge(struct goal *goal, const struct member *m,
                                const struct goal_facts *facts, struct instant now)
{
	struct judge judge = {
	    .goal = goal, .m = m, .facts = facts, .now = now, .role = roles_find(m, goal->role)};
	struct member_view self;

	if (!can_judge(goal, m, judge.role))
		return judge_unknown_role(&judge);
	if (goal->kind == GOAL_ANSWER && goal->source == GOAL_OF_COMMAND)
		return judge_say(&judge, PROGRESS_DONE, REASON_NONE, goal->node);
	if (goal->source == GOAL_OF_UNANSWERED) {
		note_origin(goal, m, judge.role, now);
		return judge_answer(&judge);
	}
	member_view(m, now, &self);
	member_view_role(m, judge.role, now, &judge.view);
	judge.has_quorum = self.quorum;
	struct goal_progress progress = kinds[goal->kind].judge(&judge);

	progress.definition = goal->definition != 0 || judge.role >= m->setup->role_count
	                          ? goal->definition
	                          : m->setup->roles[judge.role].definition;
	progress.is_busy = progress.state == PROGRESS_PENDING && goal->source != GOAL_OF_STATUS &&
	                   (progress.is_busy || is_any_under_way(&judge));
	return progress;
}

/* --- words */

const char *goal_word(enum goal_kind kind)
{
	return kinds[kind].word;
}

const char *progress_word(enum progress_state state)
{
	static const char *const words[PROGRESS_STATES] = {
	    [PROGRESS_PENDING] = "pending", [PROGRESS_DONE] = "done", [PROGRESS_FAILED] = "failed"};

	return words[state];
}

const char *progress_reason_word(enum progress_reason reason)
{
	static const char *const words[PROGRESS_REASONS] = {
	    [REASON_NONE] = "",
	    [REASON_ANSWER] = "answer",
	    [REASON_DECISION] = "decision",
	    [REASON_REPORT] = "report",
	    [REASON_QUORUM] = "quorum",
	    [REASON_UNREACHABLE] = "unreachable",
	    [REASON_DEFINITION] = "definition",
	    [REASON_NO_OWNER] = "no-owner",
	    [REASON_BACK_OFF] = "back-off",
	    [REASON_OWNED] = "owned",
	    [REASON_STOPPING] = "stopping",
	    [REASON_MAY_RUN] = "may-still-run",
	    [REASON_STARTING] = "starting",
	    [REASON_RESOURCE] = "resource",
	    [REASON_UNVERIFIED] = "unverified",
	    [REASON_SETTLING] = "settling",
	    [REASON_FAILED] = "failed",
	    [REASON_ELSEWHERE] = "elsewhere",
	    [REASON_STOPPED] = "stopped",
	    [REASON_LEADER] = "leader-stopped",
	    [REASON_STARTED] = "started",
	    [REASON_UNSEEDED] = "unseeded",
	    [REASON_COPY] = "copy",
	};

	return words[reason];
}

const char *move_stage_word(enum move_stage stage)
{
	static const char *const words[MOVE_STAGES] = {[MOVE_ASKED] = "asked",
	                                               [MOVE_STOPPING] = "stopping",
	                                               [MOVE_RELEASED] = "released",
	                                               [MOVE_ACQUIRED] = "acquired",
	                                               [MOVE_UP] = "up"};

	return words[stage];
}

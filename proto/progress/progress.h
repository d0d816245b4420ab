/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether a command or a configuration has reached its goal: done, pending on what, or failed and
 * why. Any member can judge a goal, from the reports of the others and their activities.
 *
 * A report that was made before the command says nothing about it. So a goal is done only by
 * reports that echo a page which this member sent after the goal's `fresh_after`. Nothing here
 * changes the member, and no protocol rule reads the result.
 */
#pragma once

#include "proto/progress/activity.h"

enum goal_kind {
	/* The role is up on a node that is not `excused`. The goal fails if the role fails on
	 * `node`, or without `node` on all of its nodes. */
	GOAL_UP,
	GOAL_DOWN,  /* The role does not run on `node`, or without `node` anywhere. */
	GOAL_MOVED, /* The role is up on `node`, and no other node came first. */
	/* The role runs as `definition` says, on `node` or else on all nodes. It has not failed
	 * there since `since`, and with `must_settle` none of its critical resources has. */
	GOAL_DEFINITION,
	GOAL_REPLICA,   /* The data copy on `node` runs. It need not reach its primary. */
	GOAL_CONNECTED, /* The data copy on `node` reaches its primary, if it can be expected to. */
	/* The role is up and enough data copies are in sync. The copy on `node` keeps up. */
	GOAL_IN_SYNC,
	GOAL_ANSWER, /* A command has its verdict. That may wait for the data copy on `node`. */
};
enum { GOAL_KINDS = GOAL_ANSWER + 1 };

enum progress_state { PROGRESS_PENDING, PROGRESS_DONE, PROGRESS_FAILED };
enum { PROGRESS_STATES = PROGRESS_FAILED + 1 };

/* Most reasons are about the `node` of the progress. */
enum progress_reason {
	REASON_NONE,
	REASON_ANSWER,      /* the command has no verdict yet */
	REASON_DECISION,    /* the command's decision has not reached this member */
	REASON_REPORT,      /* the node has not reported since the command */
	REASON_QUORUM,      /* this member has no quorum */
	REASON_UNREACHABLE, /* the node is not heard */
	REASON_DEFINITION,  /* the node has another definition of the role, or none */
	REASON_NO_OWNER,
	REASON_BACK_OFF, /* the role has no owner, and the node waits after an earlier failure */
	REASON_OWNED,    /* the node still holds the role */
	REASON_STOPPING,
	REASON_MAY_RUN, /* the node's stop has failed */
	REASON_STARTING,
	REASON_RESOURCE,   /* a critical resource is not up on the node */
	REASON_UNVERIFIED, /* see ACTIVITY_UNVERIFIED */
	REASON_SETTLING,   /* see ACTIVITY_SETTLING */
	REASON_FAILED,     /* the role or a critical resource has failed on the node */
	REASON_ELSEWHERE,  /* the node has acquired the role, in place of the goal's node */
	REASON_STOPPED,    /* an operator has stopped the role, or a role that it follows */
	REASON_LEADER,     /* an operator has stopped a role that this one follows */
	REASON_STARTED,    /* an operator has started the role again */
	REASON_UNSEEDED,
	/* the node's data copy, or without a node too many copies, are not as needed */
	REASON_COPY,
};
enum { PROGRESS_REASONS = REASON_COPY + 1 };

enum move_stage { MOVE_ASKED, MOVE_STOPPING, MOVE_RELEASED, MOVE_ACQUIRED, MOVE_UP };
enum { MOVE_STAGES = MOVE_UP + 1 };

/* Who has set a goal. */
enum goal_source {
	GOAL_OF_CLIENT,
	GOAL_OF_UNANSWERED, /* a command that has no verdict yet */
	GOAL_OF_DECISION,   /* a start or stop whose decision this member has yet to learn */
	GOAL_OF_COMMAND,
	GOAL_OF_STATUS, /* nobody waits, so the goal is judged by whatever is known */
};

struct goal {
	enum goal_kind kind;
	enum goal_source source;
	uint64_t role;       /* the role's id; the setup may lack the role */
	uint8_t node;        /* a member index, or NO_MEMBER */
	uint16_t excused;    /* a set of members; see enum goal_kind */
	uint32_t definition; /* 0 stands for the definition in this member's setup */
	bool must_settle;
	bool outlasts_failures; /* a failure leaves the goal pending */
	struct instant since;   /* earlier failures do not count */
	struct instant fresh_after;
	struct instant answered_at;
	/* The course of a move so far. `origin` is the node that had the role, or NO_MEMBER. */
	uint8_t origin;
	uint64_t epoch;
	enum move_stage stage;
};

struct goal_progress {
	enum progress_state state;
	enum progress_reason reason;
	uint8_t role; /* the index of the goal's role, or of a follower that holds it up */
	uint8_t node; /* NO_MEMBER if the reason is about no node */
	uint32_t definition;
	/* Work is under way that ends by itself or by a timeout, so it is worth waiting. */
	bool is_busy;
	/* The nodes that a goal which is done had to judge without their word, because their
	 * release reports no activity or because they are unreachable. */
	uint16_t unreported;
	struct activity_cause cause;
};

/* What a member knows of the goal's role beyond its own state. */
struct goal_facts {
	struct activity activities[MEMBERS_MAX]; /* each is from the node's present worker */
	uint16_t failed_rebuilds; /* the nodes whose copies only wait for the next attempt */
};

/* Returns a goal that begins at `now`. The caller may then set the fields up to `fresh_after`. */
struct goal goal_make(enum goal_kind kind, uint64_t role, uint8_t node, struct instant now);
/* Returns the goal of a command for a role of the setup. Call it before the member gets the
 * command. */
struct goal goal_of_command(const struct member *m, enum request_kind kind, uint8_t role,
                            uint8_t target, struct instant now);
/* Passes on an answer that accepts the goal's command. */
void goal_accept(struct goal *goal, const struct member *m, const struct answer *answer,
                 struct instant now);
/* Judges the goal, and notes in it how far a move has come. Call it after each step, until the goal
 * is no longer pending. */
struct goal_progress goal_judge(struct goal *goal, const struct member *m,
                                const struct goal_facts *facts, struct instant now);

/* These return the words for JSON; "" for REASON_NONE. */
const char *goal_word(enum goal_kind kind);
const char *progress_word(enum progress_state state);
const char *progress_reason_word(enum progress_reason reason);
const char *move_stage_word(enum move_stage stage);

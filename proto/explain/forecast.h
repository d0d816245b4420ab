/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Where the roles would be after a failure or a command, by the scheduler that would decide it and
 * by what each node says of itself. Changes nothing in the member, and does not block.
 *
 * A forecast is a sequence of steps: forecast_begin, and then any of the others. Each step starts
 * from the result of the one before it.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/constraint.h"
#include "proto/member.h"
#include "proto/policy/scheduler.h"

struct forecast_role {
	uint8_t owner;  /* before the last step; NO_MEMBER: none, or it is not known */
	uint8_t next;   /* after it; NO_MEMBER: none */
	bool is_wanted; /* false: an operator has stopped it */
	/* This member has no quorum, or the nodes that would decide do not hear each other. Then
	 * `next` is void, and `deaf` does not hear `unheard`, unless those are NO_MEMBER. */
	bool is_uncertain;
	uint8_t deaf, unheard;
	struct span wait; /* before it starts on `next`, for the role that `constraint` names */
	/* Why it has no node, or could not move. Either or both may say nothing. */
	struct constraint constraint;
	enum readiness readiness; /* of `unready` */
	uint8_t unready;
};

struct forecast {
	const struct member *member; /* borrowed */
	struct instant now;
	uint8_t voters, needed; /* that some member would reach, and that a majority needs */
	bool is_disarmed;       /* the last step was a failure, and failover is suspended */
	uint16_t down;          /* the members that failed in the last step */
	uint64_t touched;       /* roles whose place some step has put in question */
	uint64_t vacated; /* roles that a drain stops, since they give way on all other nodes */
	uint64_t exempt;  /* roles that get a node even while failover is suspended */
	struct forecast_role roles[ROLES_MAX]; /* by index in setup.roles */
	struct schedule schedule;
};

void forecast_begin(const struct member *m, struct instant now, struct forecast *forecast);
/* Each changes the input as the command would, and moves no role yet: that is left to a step. */
void forecast_assume_start(struct forecast *forecast, uint8_t role);
void forecast_assume_stop(struct forecast *forecast, uint8_t role);
void forecast_assume_resume(struct forecast *forecast, uint8_t node);
void forecast_assume_clear(struct forecast *forecast, uint8_t role, uint8_t node);
void forecast_assume_armed(struct forecast *forecast); /* `maintenance --cluster --end` */
/* The members of `down`, a bit for each index in setup.members, fail at once. 0: nothing fails, and
 * the roles without an owner get one. No step may follow. */
void forecast_failure(struct forecast *forecast, uint16_t down);
/* As `failoverd move`; NO_MEMBER: to the best other node. False: it would be refused. */
bool forecast_move(struct forecast *forecast, uint8_t role, uint8_t target);
/* `node` is paused, and its roles are moved one by one in the order of the scheduler; for a later
 * step it is resumed. False: some role has to stay. */
bool forecast_drain(struct forecast *forecast, uint8_t node, uint8_t target);

/* Whether the role has no node after the last step, because one with a higher priority has it. */
bool forecast_gives_way(const struct forecast *forecast, uint8_t role);

/* What the failure of any one member would do to a role. */
struct exposure {
	uint8_t next; /* if its owner failed, or once it is started; NO_MEMBER: none */
	/* The members whose failure would take it down, or might. Left out are outages that the
	 * configuration asks for: see is_by_design in forecast.c. */
	uint16_t fatal;
	uint8_t example;             /* one of them, its owner if that is one */
	struct forecast_role result; /* of the failure of `example` */
	bool gives_way; /* The role is down only because one with a higher priority has its node. */
};

/* By index in setup.roles. */
void forecast_exposure(const struct member *m, struct instant now,
                       struct exposure exposures[ROLES_MAX]);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Predicts where the roles would be after a failure or a command, from the scheduler that would
 * decide and from what each node reports about itself. Changes nothing in the member, and does not
 * block.
 *
 * A forecast is a sequence of steps: forecast_begin, and then any of the other functions. Each step
 * starts from the result of the previous step.
 */
#pragma once

#include <stdint.h>

#include "proto/base/constraint.h"
#include "proto/member.h"
#include "proto/policy/scheduler.h"

struct forecast_role {
	uint8_t owner;  /* the owner before the last step; NO_MEMBER: none or unknown */
	uint8_t next;   /* the owner after the last step; NO_MEMBER: none */
	bool is_wanted; /* false if an operator has stopped the role */
	/* The outcome is open: this member has no quorum, or the nodes that would decide do not
	 * hear each other. Then `next` is meaningless, and member `deaf` does not hear member
	 * `unheard`, unless both are NO_MEMBER. */
	bool is_uncertain;
	uint8_t deaf, unheard;
	struct span wait; /* how long the role waits on `next` for the role in `constraint` */
	/* `constraint` and `no_takeover` say why the role has no node, or could not move. Either or
	 * both may be empty. */
	struct constraint constraint;
	enum condition_code no_takeover; /* why the node `unready` cannot take the role */
	uint8_t unready;
};

struct forecast {
	const struct member *member; /* borrowed */
	struct instant now;
	/* The voters that some member would reach; the size of a majority. */
	uint8_t voters, needed;
	bool is_disarmed; /* the last step was a failure, and failover is suspended */
	uint16_t down;    /* the members that failed in the last step */
	uint64_t touched; /* the roles whose placement some step has put in question */
	uint64_t vacated; /* the roles that a drain stops, since they give way on all other nodes */
	uint64_t exempt;  /* roles that get a node even while failover is suspended */
	uint64_t started; /* the roles for which a `failoverd start` is assumed */
	/* The forecast for each role, by index in setup.roles. */
	struct forecast_role roles[ROLES_MAX];
	struct schedule schedule;
};

void forecast_begin(const struct member *m, struct instant now, struct forecast *forecast);
/* The forecast_assume functions change the scheduler's input as the command would. They move no
 * role: that is left to a later step. */
void forecast_assume_start(struct forecast *forecast, uint8_t role);
void forecast_assume_stop(struct forecast *forecast, uint8_t role);
void forecast_assume_resume(struct forecast *forecast, uint8_t node);
void forecast_assume_clear(struct forecast *forecast, uint8_t role, uint8_t node);
void forecast_assume_armed(struct forecast *forecast); /* assumes `maintenance --cluster --end` */
/* Forecasts that the members in `down`, a bit for each index in setup.members, fail at once. If
 * `down` is 0, nothing fails, and the roles without an owner get one. No step may follow. */
void forecast_failure(struct forecast *forecast, uint16_t down);
/* Forecasts `failoverd move`; a `target` of NO_MEMBER means the best other node. Returns false if
 * the move would be refused. */
bool forecast_move(struct forecast *forecast, uint8_t role, uint8_t target);
/* Forecasts a drain: `node` is paused, and its roles are moved one by one in the order of the
 * scheduler. For later steps the node is resumed. Returns false if some role has to stay. */
bool forecast_drain(struct forecast *forecast, uint8_t node, uint8_t target);

/* Returns true if the role has no node after the last step because a role with a higher priority
 * has taken its place. */
bool forecast_gives_way(const struct forecast *forecast, uint8_t role);

/* What the failure of any one member would do to a role. */
struct exposure {
	uint8_t next; /* the owner if the present owner failed, or after a start; NO_MEMBER: none */
	/* The members whose failure would or might take the role down. Outages that the
	 * configuration asks for are left out: see is_by_design in forecast.c. */
	uint16_t fatal;
	uint8_t example;             /* one member of `fatal`, the role's owner if possible */
	struct forecast_role result; /* the forecast for the failure of `example` */
	bool gives_way; /* the role is down only because a higher-priority role has its node */
};

/* Forecasts each role's exposure to the failure of one member, by index in setup.roles. */
void forecast_exposure(const struct member *m, struct instant now,
                       struct exposure exposures[ROLES_MAX]);

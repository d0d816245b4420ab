/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The promises, checked at each event that could break one:
 *   - the resources of a role are up on at most one host, and only one lease of it is valid; where
 *     nothing runs that could bring them down, at least the address is answered by only one;
 *   - two roles that never share a node are never up on one host; one that is with another starts
 *     beside it, and is stopped before it;
 *   - epochs of a role's owners grow and are never used twice;
 *   - nothing is started without a valid lease;
 *   - an acknowledged command holds: nothing starts after an acknowledged stop until a start was
 *     typed, nor on a node after an acknowledged pause until a resume was typed;
 *   - each command is answered once, in time;
 *   - what no kill ends may be up beside the next owner, as long as its host stops it and says so;
 *   - no daemon takes a role for up that the guard has ended;
 *   - a daemon that starts again with its memory goes on with what is up, at the same epoch;
 *   - a role that is fenced is not up on a host whose machine is paused while another starts it;
 *   - a daemon that says it has left has nothing up;
 *   - no daemon asks to be woken over and over at one moment.
 * Knows nothing of how members come to their decisions.
 */
#pragma once

#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/explain/decision.h"
#include "proto/state/effect.h"

#include "tests/simulated/world/agenda.h"
#include "tests/simulated/world/assumptions.h"
#include "tests/simulated/world/check_data.h"
#include "tests/simulated/world/plan.h"
#include "tests/simulated/world/voters.h"

struct world;

enum { CHECK_REQUESTS_MAX = 64, CHECK_TEXT_BYTES = 400 };

/* What is sure to be decided, as far as commands have been answered. */
enum known { KNOWN_NOT, KNOWN_STARTED, KNOWN_STOPPED };

struct check_request {
	bool open;
	uint64_t handle; /* 0: the entry was never used */
	uint8_t host;
	uint8_t role;
	uint8_t target;
	enum request_kind kind;
	struct span limit;
	int64_t typed_at;
	int64_t due_at;
	/* When it can no longer take effect; INT64_MAX while it is open. */
	int64_t dead_at;
};

struct check {
	bool violated;
	char violation[CHECK_TEXT_BYTES];
	uint64_t last_epoch[WORLD_ROLES_MAX];
	uint8_t last_owner[WORLD_ROLES_MAX];
	uint64_t taken_epoch[WORLD_ROLES_MAX];
	uint8_t taken_by[WORLD_ROLES_MAX];
	bool taken_unkept[WORLD_ROLES_MAX]; /* in a step of which nothing outlived its process */
	int64_t taken_at[WORLD_ROLES_MAX];
	int64_t up_at[WORLD_ROLES_MAX];     /* the last moment that it was */
	unsigned contests[WORLD_ROLES_MAX]; /* somebody asked for votes while another did */
	enum known known[WORLD_ROLES_MAX];
	uint64_t stopped_in[WORLD_ROLES_MAX]; /* the cluster that acknowledged the last stop */
	bool known_paused[MEMBERS_MAX];
	bool lost[MEMBERS_MAX];            /* its disk was lost and it was not admitted again */
	bool put_back[MEMBERS_MAX];        /* an old copy of it was, and it has not noticed */
	uint32_t put_back_id[MEMBERS_MAX]; /* the state id of that copy */
	bool has_lost;                     /* some disk was, at some time */
	bool is_forgotten;   /* more states were lost at once than a majority can bear */
	bool is_rolled_back; /* a state was restored, and nothing may have noticed */
	struct voters_check voters;
	struct data_check data;
	uint64_t next_handle;
	unsigned request_count; /* entries used, the oldest is overwritten */
	struct check_request requests[CHECK_REQUESTS_MAX];
	int64_t grace;   /* a command nobody waits for any more may take effect this long */
	uint64_t resets; /* by a watchdog, or by the host itself */
	uint64_t starts;
	uint64_t acknowledged;
	uint64_t assumed[ASSUMPTIONS];
};

void check_reset(struct world *world);
void check_violation(struct world *world, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));

void check_start(struct world *world, uint8_t host, uint8_t role, uint64_t epoch);
/* Of other roles: at a start, and after every event. */
void check_constraints(struct world *world, uint8_t host, uint8_t role);
void check_together(struct world *world);
/* A graceful release is asked for. */
void check_stop(struct world *world, uint8_t host, uint8_t role);
void check_decision(struct world *world, uint8_t host, const struct decision *decision);
void check_request(struct world *world, uint8_t host, const struct happening *item);
void check_answer(struct world *world, uint8_t host, uint64_t handle, const struct answer *answer);
void check_crash(struct world *world, uint8_t host); /* its open commands die with it */
/* After a step of a daemon some of whose roles the guard has ended. */
void check_belief(struct world *world, uint8_t host);
void check_left(struct world *world, uint8_t host);
/* A member was made from what an earlier incarnation had kept. */
void check_adoption(struct world *world, uint8_t host);
/* After every event. */
void check_turn(struct world *world);
void check_disk_lost(struct world *world, uint8_t host);
/* A snapshot was written; that may end the loss of a disk. */
void check_written(struct world *world, uint8_t host);
/* Its machine goes on that was paused then, with its clock or not: what it asked waits as much
 * longer, and what it was asked is only read now. */
void check_goes_on(struct world *world, uint8_t host, int64_t paused_at, bool with_clock);
/* Commands that should have been answered by now. */
void check_overdue(struct world *world);

/* Voters that may lose their disk now, all together staying a minority. */
bool check_may_lose(const struct world *world, uint8_t host);
/* The same, for a fault that is withheld and counted otherwise. */
bool check_allow_loss(struct world *world, uint8_t host);
/* The state of the host was restored, and the host gives no sign of that. */
void check_restored_unnoticed(struct world *world, uint8_t host);
/* Whether the operator has destroyed so many states that a decision may be forgotten. */
bool check_has_forgotten(const struct world *world);
/* The same, for a check that has found a forgotten decision. It counts the excuse. */
bool check_may_forget(struct world *world);

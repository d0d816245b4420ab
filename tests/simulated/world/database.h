/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The replicated data of the first role: a database on each node, with writers, that behaves as
 * failoverd-driver(7) allows. Knows nothing of votes or sets. No lease stops a primary: it runs
 * until it is demoted or loses power.
 */
#pragma once

#include <stdint.h>

#include "proto/state/copy_state.h"

struct world;

enum { DATA_ROLE = 0, BRANCHES_MAX = 4096 };

/* The writes up to `position`, by way of a branch. Each promotion begins a branch. */
struct writes {
	uint16_t branch; /* 0: none at all */
	uint64_t position;
};

struct history {
	uint16_t count;
	struct writes forks[BRANCHES_MAX];   /* where each branch leaves its parent */
	uint64_t acknowledged[BRANCHES_MAX]; /* the position of its last acknowledged write, or 0 */
};

struct database {
	enum copy_state state; /* neither unknown, broken nor unresponsive */
	uint32_t id;
	struct writes log;
	uint64_t synced;          /* the rest of the log is lost with the power */
	uint64_t replay_stops_at; /* a replica applies nothing beyond this; 0: no limit */
	uint8_t follows;
	uint16_t waits_for, connected;
	uint64_t confirmed[MEMBERS_MAX];
	bool has_clients;    /* it was promoted by its driver, not by hand */
	bool is_broken;      /* it does not start */
	bool is_stalled;     /* it stays connected, and receives nothing */
	bool is_hung;        /* its disk hangs: no verb has an effect, and it receives nothing */
	bool escapes_kill;   /* while it is hung, the daemon's kill misses its server */
	bool has_remains;    /* it was killed while it is hung, and its processes remain */
	bool is_given_up;    /* its role was released while it may still have been a primary */
	bool has_crashed;    /* as a primary, and has not run since */
	bool has_user_data;  /* it has no id, and an operator has put it there */
	bool has_kept;       /* as in copy_status */
	int64_t complete_at; /* it last had all that its primary had */
	struct writes installed; /* what the package has made, which is no user data */
	struct writes backup;
	uint32_t backup_id;
	struct writes restored; /* the last backup that was put back; the operator still has it */
};

bool writes_include(const struct world *world, struct writes all, struct writes part);
/* The log up to the last of its writes that any client saw acknowledged. */
struct writes writes_acknowledged(const struct world *world, struct writes log);

void database_reset(struct world *world);
/* HAPPEN_DATA: time passes, and the next is planned. */
void database_tick(struct world *world);
/* Clients write, replicas receive, primaries acknowledge. */
void database_run(struct world *world);

/* The first part of a rebuild: empties the copy. Returns false if the primary does not answer. */
bool database_give_way(struct world *world, uint8_t host, const struct copy_order *order);
/* The effect of a verb; false: it has failed. */
bool database_obey(struct world *world, uint8_t host, const struct copy_order *order,
                   bool is_urgent);
void database_status(const struct world *world, uint8_t host, struct copy_status *status);

/* Its process dies; what was not synced is lost with `power`, or if it is asynchronous. */
void database_crash(struct world *world, uint8_t host, bool power);
/* Its disk hangs, or returns. A server that escapes the kill keeps serving its clients. */
void database_hang(struct world *world, uint8_t host, bool escapes_kill);
void database_thaw(struct world *world, uint8_t host);
/* The daemon kills the server on a hung disk. Returns whether the kill has reached all of it. */
bool database_kill(struct world *world, uint8_t host);
void database_empty(struct world *world, uint8_t host);
/* Replaces the copy by one without an id: a dump, or what the package makes. */
void database_install(struct world *world, uint8_t host, bool has_user_data);
/* The copy is what the package has made. */
bool database_is_blank(const struct database *db);
void database_back_up(struct world *world, uint8_t host);
void database_restore(struct world *world, uint8_t host);
void database_promote_by_hand(struct world *world, uint8_t host);

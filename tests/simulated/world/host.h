/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One host of a world with its daemon: carries events to the member and its effects into the world,
 * as daemon/ does with sockets, timers and files. Decides nothing.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/member.h"

#include "tests/simulated/world/agenda.h"
#include "tests/simulated/world/agent.h"
#include "tests/simulated/world/clock.h"
#include "tests/simulated/world/database.h"
#include "tests/simulated/world/disk.h"
#include "tests/simulated/world/driver.h"
#include "tests/simulated/world/engine.h"
#include "tests/simulated/world/halt.h"
#include "tests/simulated/world/layers.h"
#include "tests/simulated/world/plan.h"
#include "tests/simulated/world/voters.h"

struct world;

enum host_state {
	HOST_OFF,      /* no daemon runs; the host itself may, see `powered` */
	HOST_CLEANING, /* a daemon without memory releases leftovers before it says anything */
	HOST_RUNNING,
	HOST_FROZEN, /* the daemon is stopped, as by SIGSTOP; see layers.guard for the guard */
};

/* What is to befall the process in the middle of its next step, and where in it. */
enum doom {
	DOOM_NONE,
	DOOM_DIES_UNKEPT,  /* before the memory knows of the step, or while it is written */
	DOOM_DIES_KEPT,    /* when the memory does, but not all the layers */
	DOOM_DIES,         /* when all do, and before anything that was asked for is done */
	DOOM_DIES_HALFWAY, /* when some of that is done */
	DOOM_FREEZES_UNKEPT,
	DOOM_FREEZES,
};
enum { DOOMS = DOOM_FREEZES + 1 };

struct host_seen {
	struct stamp newest;
	uint64_t bits; /* bit i: the page with seq newest - i arrived */
};

struct host {
	enum host_state state;
	uint32_t life; /* number of this process */
	bool powered;
	bool leaving;
	bool has_ended; /* some presence may be `is_ended` */
	struct setup setup;
	bool has_file;     /* and `file` is what its next process reads */
	struct setup file; /* tests/simulated/world/file.h */
	bool is_changing;  /* it ends for the next one, which nobody has to restart */
	struct voters_file voters;
	struct member *member; /* owned */
	struct host_clock clock;
	struct disk disk;
	struct layers layers;
	int64_t reset_at;      /* when a late stop last made it reset itself; 0: never */
	bool is_adopting;      /* what is up, and what is not, is still being told to the member */
	bool is_unkept;        /* layers.kept is of before the step that the process is in */
	bool is_suspended;     /* the whole machine stands still, and its clock with it */
	int64_t resumed_until; /* it may not have heard of the world since it was resumed */
	const struct role_list
	    *lists;            /* borrowed: the resources of `file`; NULL: see catalog_read */
	struct engine *engine; /* owned */
	struct program programs[PROGRAMS_MAX];
	struct role_presence presence[WORLD_ROLES_MAX];
	struct behaviour behaviour[WORLD_ROLES_MAX];
	uint64_t unchecked; /* roles whose start is checked when their first program starts */
	/* The start of these roles was ordered before any pause, which does not cancel it. */
	uint64_t ordered_unpaused;
	struct database database;
	struct driver driver;
	bool unfit[WORLD_ROLES_MAX];
	uint16_t penalties[WORLD_ROLES_MAX];
	struct penalty_waits penalty_waits[WORLD_ROLES_MAX]; /* 0: that of the role */
	char version[VERSION_BYTES];                         /* of failoverd; "": not said */
	bool yields[WORLD_ROLES_MAX];       /* because of its version, as of its last deadline */
	struct agent_run runs[MEMBERS_MAX]; /* of fence agents, by whom they are against */
	struct halt halt;
	uint32_t wake_serial; /* of the one timer of a process; what was planned before is void */
	int64_t wake_at;      /* a WAKE of this incarnation is planned for then; INT64_MAX: none */
	struct happening *inbox; /* owned: what waits for a frozen process */
	size_t inbox_count;
	enum doom doom;
	int64_t doom_pause;
	struct effects *parked; /* owned: what a process frozen in a step had not done yet */
	bool has_parked;
	struct host_seen seen[MEMBERS_MAX];
	/* Its socket takes so many pages in each of its heartbeats, and the rest is lost; 0: all.
	 */
	unsigned socket_max, socket_taken;
	int64_t socket_since; /* the heartbeat that is being counted began */
};

/* Pages that wait for a frozen process, as in a socket buffer; what comes then is lost. Everything
 * else finds room up to the size. */
enum { HOST_INBOX_MAX = 256, HOST_INBOX_SIZE = HOST_INBOX_MAX + 256 };

void host_boot(struct world *world, uint8_t host);
/* The process dies; with `power` the whole host goes down. */
void host_crash(struct world *world, uint8_t host, bool power, bool damage);
void host_freeze(struct world *world, uint8_t host, int64_t duration);
void host_thaw(struct world *world, uint8_t host);
/* Of resources that were struck early (programs.h) and are down now. */
void host_notices_ends(struct world *world, uint8_t host);

/* What is for the process: handled, or put into the inbox of a frozen one, or dropped. */
void host_tell(struct world *world, uint8_t host, const struct happening *item);
/* The last leftover of an earlier incarnation is gone? Then the daemon begins. */
void host_cleaned(struct world *world, uint8_t host);

/* Whether the worker runs, and its member may act for the role now. */
bool host_may_act(struct world *world, uint8_t host, uint8_t role);
/* The worker is about to start a program of the role. */
void host_begins_start(struct world *world, uint8_t host, uint8_t role);

/* One event: stamped with the host's clock here. */
void host_step(struct world *world, uint8_t host, struct event *event);

void host_set_timing(struct world *world, uint8_t host, struct timing timing);
/* The role needs this release from now on, also in later processes. */
void host_set_release(struct world *world, uint8_t host, uint8_t role, struct span release);
/* The promise that the host asks for as the owner of the role, without a gate. */
struct span host_promise(const struct host *host, uint8_t role);

/* The clock changes its rate, and whoever waits for it waits anew. */
void host_drift(struct world *world, uint8_t host, int64_t ppm);
/* The same, by a time daemon. */
void host_slew(struct world *world, uint8_t host, int64_t ppm);

bool host_is_up(const struct host *host); /* a daemon lives there, frozen or not */

/* The ranking probes of a role give this result from now on, also to later processes. */
void host_set_penalty(struct world *world, uint8_t host, uint8_t role, uint16_t penalty);
/* Tells it to a process that runs, if the role has such probes. */
void host_tell_penalty(struct world *world, uint8_t host, uint8_t role);

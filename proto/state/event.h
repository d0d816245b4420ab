/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Everything that can happen to a member. An event carries the instant it is processed at, read
 * from the lease clock right before the step, never when it was queued.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/record/witness_votes.h"
#include "proto/state/copy_state.h"
#include "proto/wire/heartbeat.h"

enum event_kind {
	EVENT_DEADLINE,  /* member_deadline was reached; harmless at any time */
	EVENT_HEARTBEAT, /* a page admission let in */
	EVENT_TWIN,      /* a copy of such a page over another path */
	EVENT_STARTED,   /* all critical resources of role at epoch are up */
	EVENT_DROPPED,   /* nothing of role at epoch is up that this file does not have in it */
	EVENT_RELEASED,  /* all resources of role are down; answers EFFECT_RELEASE */
	EVENT_FAILED, /* role at epoch cannot run here: a start failed, or restarts are used up */
	EVENT_WORKS,  /* the resources of role at epoch last proved that they work at `at`; from the
	                  first of these on, the lease needs such proofs */
	EVENT_FITNESS,   /* whether this host has what the role's resources need */
	EVENT_STRAY,     /* whether this host runs a resource of a role to which it has no claim */
	EVENT_PERSISTED, /* the snapshot with this write_seq is on disk */
	EVENT_REQUEST,   /* a command typed on this member */
	EVENT_LEAVE,     /* shut down: hand over or release every role, then EFFECT_LEFT */
	EVENT_GIVE_UP,   /* the daemon ends although what it releases may still be up */
	EVENT_FENCED,    /* answers EFFECT_FENCE */
	EVENT_DISARM,    /* an operator suspends failover in the whole cluster, or resumes it */
	EVENT_WITNESS,   /* the passive witness answered, or did not; see member_witness_request */
	EVENT_STATUS,    /* answers EFFECT_STATUS */
	EVENT_WATCHDOG,  /* whether a watchdog will reset this host if a release takes too long */
	EVENT_GATES,     /* which roles the packet gate of this host silences at their lease end */
	EVENT_FORCE,     /* an operator declares the voters; see member_plan_force */
	EVENT_MAINTENANCE, /* how much of role at epoch is in maintenance: at each change, and
	                      first of all after a restart of the daemon */
	EVENT_RESTARTED,   /* answers EFFECT_RESTART */
	EVENT_STOP_FAILED, /* a stop of the release of role at epoch failed or timed out */
	EVENT_WRITES,      /* state file or passive witness cannot be written, or the guard died */
	EVENT_PENALTY,     /* the sum of the weights of the role's probes that fail on this host */
	EVENT_COPY,        /* what the driver of the role's data says; see member_copy_order */
};

enum { PENALTY_WHY_BYTES = 128 };

/* What a fence agent says of a node. */
enum power {
	POWER_UNKNOWN,
	POWER_ON,
	POWER_OFF,
	/* Only of a test: the first agent failed, but another says "on" or cannot be asked. */
	POWER_FALLBACK,
};
enum { POWERS = POWER_FALLBACK + 1 };

struct event {
	enum event_kind kind;
	struct instant now;
	/* By how much the lease clock has fallen behind the oscillator of the host since some
	 * moment that stays the same while the daemon lives; read beside `now`. */
	struct span behind;
	uint16_t minute; /* of the day, as people here count it */
	union {
		struct {
			const struct heartbeat *page; /* borrowed for the step */
			uint8_t sender;
			uint8_t path;
			/* Its statement is the one heard before. This only saves work. */
			bool is_renewal;
			bool is_translated; /* It came from none of the sender's addresses. */
		} heartbeat;
		struct {
			struct stamp stamp;
			uint8_t sender;
			uint8_t path;
		} twin;
		struct {
			uint8_t role; /* index in setup.roles */
			uint64_t epoch;
			struct instant at; /* WORKS; INSTANT_NEVER: no proof is needed any more */
		} resources;               /* STARTED, RELEASED, FAILED, WORKS */
		struct {
			uint8_t role;
			bool fit;
			bool follows;     /* not fit, and only for the reason of UNFIT_FOLLOW */
			bool yields;      /* likewise UNFIT_YIELDS */
			bool is_checking; /* likewise UNFIT_CHECKING */
		} fitness;
		struct {
			uint8_t role;
			uint16_t sum;    /* or PENALTY_UNKNOWN */
			const char *why; /* borrowed until the next step; see PENALTY_WHY_BYTES */
			struct penalty_waits waits;
		} penalty;
		struct {
			uint8_t role;
			const struct copy_status *status; /* borrowed for the step */
		} copy;
		bool is_stray;
		bool has_watchdog;
		uint64_t gates;     /* a bit for each index in setup.roles */
		uint64_t write_seq; /* PERSISTED */
		struct {
			enum request_kind kind;
			uint8_t role;   /* index in setup.roles; ignored for pause and resume */
			uint8_t target; /* index of a member; NO_MEMBER for move: choose */
			enum move_purpose purpose;
			uint64_t resource; /* restart, reload, maintenance: as request.target */
			const char *note; /* of a maintenance; borrowed for the step; may be NULL */
			uint64_t
			    handle; /* the shell's own name for it, returned by EFFECT_ANSWER */
			/* VERDICT_TIMEOUT after this long without an answer. 0 withdraws the
			 * request with this handle. */
			struct span limit;
		} request;
		struct {
			uint8_t member;
			uint32_t incarnation; /* of the effect */
			bool is_off;          /* it was off at some moment since; false: unknown */
		} fenced;
		struct {
			uint8_t member;
			uint32_t number;  /* of the effect */
			enum power power; /* at some moment since then */
		} status;
		struct {
			struct span limit;  /* at most DISARM_MAX_MS; 0: resumed */
			const char *reason; /* why; borrowed for the step, what fits is kept */
			uint64_t wall_ms;   /* since 1970; orders commands across a partition */
		} disarm;
		struct {
			uint64_t id; /* of the request */
			enum witness_answer answer;
			/* VOTES, and UNREADABLE: only the mark; borrowed for the step */
			const struct witness_votes *votes;
		} witness;
		struct {
			uint16_t voters; /* a bit for each index in setup.members */
			bool others_are_off;
			/* Who and why; borrowed for the step, what fits is kept. */
			const char *reason;
			uint64_t wall_ms; /* since 1970; orders it after unknown forces */
		} force;
		struct {
			uint8_t role;
			uint64_t epoch;
			enum maintained what;
			struct instant until; /* of MAINTAINED_ROLE */
		} maintenance;
		struct {
			uint8_t role;
			enum verdict verdict;
		} restarted;
		struct {
			/* All false until the first such event. */
			bool disk_fails, witness_fails, lacks_guard;
		} writes;
	} as;
};

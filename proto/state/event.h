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
	EVENT_HEARTBEAT, /* a page that passed admission */
	EVENT_TWIN,      /* a duplicate of an admitted page, over another path */
	EVENT_STARTED,   /* all critical resources of the role are up at the epoch */
	EVENT_DROPPED,  /* the role runs no resource any more that this file does not list for it */
	EVENT_RELEASED, /* all resources of the role are down; answers EFFECT_RELEASE */
	EVENT_FAILED,   /* the role cannot run here: a start failed, or its restarts are used up */
	/* The role's resources last proved that they work at `at`. From the first such event on,
	 * the lease needs these proofs. */
	EVENT_WORKS,
	EVENT_FITNESS,   /* whether this host has what the role's resources need */
	EVENT_STRAY,     /* whether this host runs a resource of a role to which it has no claim */
	EVENT_PERSISTED, /* the snapshot with this write_seq is on disk */
	EVENT_REQUEST,   /* a command typed on this member */
	EVENT_LEAVE,     /* shut down: hand over or release every role, then EFFECT_LEFT */
	EVENT_GIVE_UP,   /* the daemon exits although the roles that it releases may still be up */
	EVENT_FENCED,    /* answers EFFECT_FENCE */
	EVENT_DISARM,    /* an operator suspends failover in the whole cluster, or resumes it */
	EVENT_WITNESS,   /* the passive witness answered, or did not; see member_witness_request */
	EVENT_STATUS,    /* answers EFFECT_STATUS */
	EVENT_WATCHDOG,  /* whether a watchdog will reset this host if a release takes too long */
	EVENT_GATES,     /* which roles the packet gate of this host silences at their lease end */
	EVENT_FORCE,     /* an operator declares the voters; see member_plan_force */
	/* How much of the role is in maintenance. It is sent at each change, and first of all after
	 * a restart of the daemon. */
	EVENT_MAINTENANCE,
	EVENT_RESTARTED,   /* answers EFFECT_RESTART */
	EVENT_STOP_FAILED, /* a stop failed or timed out during the release of the role */
	EVENT_WRITES,  /* the state file or passive witness cannot be written, or the guard died */
	EVENT_PENALTY, /* the sum of the weights of the role's probes that fail on this host */
	EVENT_COPY,    /* the status from the driver of the role's data; see member_copy_order */
	EVENT_RELEASE, /* how long this host needs to stop the role after its lease has expired */
	EVENT_REACH,   /* which nodes reach clients of the role that this node does not reach */
	EVENT_SIDE,  /* how this node stands on the clients' networks while its partner is silent */
	EVENT_DISKS, /* the state of the file systems that a role uses on this host */
};

enum { PENALTY_WHY_BYTES = 128 };

/* What a fence agent says of a node. */
enum power {
	POWER_UNKNOWN,
	POWER_ON,
	POWER_OFF,
	/* Only for a test: the first agent failed, but another says "on" or cannot be asked. */
	POWER_FALLBACK,
};
enum { POWERS = POWER_FALLBACK + 1 };

struct event {
	enum event_kind kind;
	struct instant now;
	/* How far the lease clock has fallen behind the host's oscillator since some moment that is
	 * fixed for the life of the daemon. It is read together with `now`. */
	struct span behind;
	uint16_t minute; /* the minute of the day, in local time */
	union {
		struct {
			const struct heartbeat *page; /* borrowed for the step */
			uint8_t sender;
			uint8_t path;
			/* The page's statement is unchanged from the previous page. This flag only
			 * saves work. */
			bool is_renewal;
			bool is_translated; /* The page came from none of the sender's addresses. */
		} heartbeat;
		struct {
			struct stamp stamp;
			uint8_t sender;
			uint8_t path;
		} twin;
		struct {
			uint8_t role; /* index in setup.roles */
			uint64_t epoch;
			/* for EVENT_WORKS, the time of the proof; INSTANT_NEVER if no more proofs
			 * are needed */
			struct instant at;
		} resources; /* for EVENT_STARTED, EVENT_RELEASED, EVENT_FAILED and EVENT_WORKS */
		struct {
			uint8_t role;
			/* the effect of the conditions that only the host can detect */
			enum condition_effect effect;
		} fitness;
		struct {
			uint8_t role;
			/* the sum of the failing probes' weights, or PENALTY_UNKNOWN */
			uint16_t sum;
			const char *why; /* borrowed until the next step; see PENALTY_WHY_BYTES */
			struct penalty_waits waits;
		} penalty;
		struct {
			uint8_t role;
			const struct copy_status *status; /* borrowed for the step */
		} copy;
		struct {
			uint8_t role;
			struct span needed; /* 0: the cluster's release is enough */
		} release;
		struct {
			uint8_t role;
			uint16_t better; /* a bit for each index in setup.members */
		} reach;
		enum side side;
		struct {
			uint8_t role;
			struct role_disks found;
		} disks;
		bool is_stray;
		bool has_watchdog;
		uint64_t gates;     /* a bit for each index in setup.roles */
		uint64_t write_seq; /* for EVENT_PERSISTED: the snapshot that was written */
		struct {
			enum request_kind kind;
			uint8_t role; /* index in setup.roles; ignored for pause and resume */
			/* a member index; for a move, NO_MEMBER lets the cluster choose */
			uint8_t target;
			enum move_purpose purpose;
			/* for restart, reload and maintenance: encoded as request.target */
			uint64_t resource;
			/* the reason for a maintenance; borrowed for the step; may be NULL */
			const char *note;
			/* The shell's own name for the request, returned by EFFECT_ANSWER. */
			uint64_t handle;
			/* The request ends with VERDICT_TIMEOUT after this long without an answer.
			 * 0 withdraws the request with this handle. */
			struct span limit;
		} request;
		struct {
			uint8_t member;
			uint32_t incarnation; /* copied from the EFFECT_FENCE */
			/* the member was off at some moment since the request; false: unknown */
			bool is_off;
		} fenced;
		struct {
			uint8_t member;
			uint32_t number;  /* copied from the EFFECT_STATUS */
			enum power power; /* the power state at some moment since the query */
		} status;
		struct {
			/* how long to suspend failover, at most DISARM_MAX_MS; 0 resumes it */
			struct span limit;
			/* the operator's reason; borrowed for the step, and cut to fit */
			const char *reason;
			uint64_t wall_ms; /* Unix time, which orders commands across a partition */
		} disarm;
		struct {
			uint64_t id; /* the id of the witness request that is answered */
			enum witness_answer answer;
			/* The votes for WITNESS_VOTES, or only their mark for WITNESS_UNREADABLE;
			 * borrowed for the step. */
			const struct witness_votes *votes;
		} witness;
		struct {
			uint16_t voters; /* a bit for each index in setup.members */
			bool others_are_off;
			/* Who forced the voters and why; borrowed for the step, and cut to fit. */
			const char *reason;
			/* Unix time, which orders this force after unknown earlier ones */
			uint64_t wall_ms;
		} force;
		struct {
			uint8_t role;
			uint64_t epoch;
			enum maintained what;
			struct instant until; /* the end of the maintenance, for MAINTAINED_ROLE */
		} maintenance;
		struct {
			uint8_t role;
			enum verdict verdict;
		} restarted;
		struct {
			/* All of these count as false until the first EVENT_WRITES. */
			bool disk_fails, witness_fails, lacks_guard;
		} writes;
	} as;
};

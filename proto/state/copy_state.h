/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member knows of the copies of a replicated role, what its driver reports, and what it
 * orders its driver to do; a part of member_state.h. Sets of members have a bit for each index in
 * setup.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/wire/copies.h"
#include "proto/wire/heartbeat.h"

/* The commands of a replication driver; see failoverd-driver(7). */
enum copy_verb {
	VERB_STATUS,
	VERB_CREATE,
	VERB_START,
	VERB_STOP,
	VERB_FOLLOW,
	VERB_REBUILD,
	VERB_PROMOTE,
	VERB_WAIT_FOR,
	VERB_CHECKPOINT,
	VERB_DEMOTE,
	VERB_CLEAR,
	VERB_RELOAD,
};
enum { COPY_VERBS = VERB_RELOAD + 1 };

/* What the driver is to do next; see member_copy_order. */
struct copy_order {
	/* never VERB_PROMOTE, because promoting is the start of the resource */
	enum copy_verb verb;
	bool may_promote;  /* the start of the resource may now promote the copy */
	bool is_urgent;    /* something is waiting for the driver's next status */
	bool is_requested; /* an operator has asked for this verb */
	bool may_rewind;   /* the verb may discard what the primary lacks; see rewind.c */
	uint8_t primary;   /* the node to follow or copy from, or NO_MEMBER */
	uint16_t wait_for;
	uint32_t data;  /* the data id that the copy must have, or 0 if there is none */
	uint64_t epoch; /* the epoch of the primary, which may be this node; 0 if there is none */
	uint32_t state_id; /* this member's state id plus one, or 0 if unknown */
	/* a stopped primary may be started only at this position; 0: not at all */
	uint64_t position;
};

/* Whether a copy has more than what a package or a failed upgrade has made. */
enum user_data { USER_DATA_POSSIBLE, USER_DATA_NONE, USER_DATA_PRESENT };

/* Whether an operator has given up the user data of a copy without a data id; see copy.c. */
enum waiver { WAIVER_NONE, WAIVER_ASKED, WAIVER_GIVEN };

/* What the driver reported after a verb; see EVENT_COPY. */
struct copy_status {
	enum copy_verb verb;
	uint64_t epoch;    /* the epoch in the order for this verb */
	bool is_requested; /* an operator had asked for this verb */
	bool has_failed;   /* the verb reported failure or was killed; no safety rule reads this */
	struct instant asked_at; /* the status was taken at this moment or later */
	uint32_t wall_s;         /* the wall clock, in seconds since 1970 */

	enum copy_state state; /* never COPY_UNKNOWN */
	bool is_async;
	/* the driver has kept acknowledged writes aside, and no operator has cleared them */
	bool has_kept;
	bool can_reload;
	bool counts_transactions; /* the copy's positions count transactions, not bytes */
	/* the copy has kept a setting that the primary must change first */
	bool has_pending_restart;
	bool rewinds_at_start; /* the copy is stopped, and only `start` can rewind it */
	enum user_data user_data;
	uint32_t data;
	uint64_t position, durable;
	uint8_t follows; /* the node that the copy follows, or NO_MEMBER */
	uint16_t waits_for;
	uint16_t connected; /* the replicas that have an entry in `confirmed` */
	uint64_t confirmed[MEMBERS_MAX];
};

/* Why a copy leaves the in-sync set. */
enum stale_reason {
	STALE_NOT,
	STALE_REMOVED, /* the copy's node is no longer a node of the role */
	STALE_UNREACHABLE,
	STALE_LEAVING,
	STALE_DAMAGED,
	STALE_DIVERGED,
	STALE_UNAWAITED, /* the primary does not wait for the copy */
	STALE_DISCONNECTED,
	STALE_LAGGING,
	STALE_SURPLUS,
	STALE_WITHDRAWN,
};
enum { STALE_REASONS = STALE_WITHDRAWN + 1 };

/* How far a replica is behind this primary; see progress.c. */
struct progress {
	uint64_t mark;            /* the primary's position at `marked_at` */
	struct instant marked_at; /* when the primary's position was marked */
	bool is_mark_awaited;     /* the primary has waited for this replica ever since the mark */
	/* the time of the last mark that the replica reached, or of the first mark */
	struct instant caught_up_at;
	bool has_caught_up; /* the replica has reached a mark */
	bool has_all;       /* the replica has reached a mark while the primary waited for it */
	bool was_connected;
	/* since when the replica reports that it has diverged, or INSTANT_NEVER */
	struct instant diverged_at;
	enum stale_reason dropped; /* why the replica last left the in-sync set */
};

/* What the owner remembers of a replica that was too slow; see probation.c. */
struct probation {
	uint8_t stalls; /* how often writes have waited for it for longer than max_lag */
	bool is_on;     /* it has to keep up for a while before it joins the set again */
	struct instant steady_since; /* when it was last seen not to keep up */
};

/* The owner's state for maintaining the in-sync set during one ownership; see in_sync.c. */
struct leadership {
	uint64_t epoch;
	bool has_committed; /* an in-sync set with this node has been committed at `epoch` */
	uint32_t version;   /* the version of the last committed set */
	/* the members of the last committed set; at first, of the set that was found */
	uint16_t committed;
	/* the nodes that are not in the committed set, nor in any set written since */
	uint16_t excluded;
	/* the replica (at most one) that is waited for, but is not in the set yet */
	uint16_t joining;
	bool tracks;   /* `progress` is valid, because the copy has been the primary all the time */
	uint32_t seed; /* the data id that an operator's seed command is giving to the copy, or 0 */
	bool seed_has_failed;
	/* since when the newest set is uncommitted, or INSTANT_NEVER */
	struct instant pending_since;
	struct instant floor_at; /* when the set's floor was last raised */
	/* A move that waits for its target to join the in-sync set. */
	uint16_t move_target; /* the target of the move, as a set; 0 if no move is waiting */
	uint64_t move_requester, move_request;
	bool is_move_asked; /* the move was requested in this step */
	bool has_checkpoint;
	struct progress progress[COPIES_MAX];   /* indexed by position in the role's nodes */
	struct probation probation[COPIES_MAX]; /* likewise */
};

/* The evidence that other copies may be rewound to this one; see rewind.c. */
struct rewind_proof {
	uint16_t nodes; /* the nodes whose copies have no acknowledged write that this copy lacks */
	/* The epoch and primary under which the proof was established. The primary may be this
	 * node. */
	uint64_t epoch;
	uint8_t primary;
	uint32_t lineage;
	/* The voters that have shown no interruption since the proof was established, and those of
	 * them that have yet to be heard again. */
	uint16_t voters, silent;
	uint64_t voters_id;
	uint8_t needed; /* how many of `voters` made a majority when the proof was established */
	uint32_t interruptions[MEMBERS_MAX]; /* as in struct peer */
};

/* An operator's last reload, restart or rebuild of the copy; see copy_command.c. */
struct copy_command {
	enum copy_verb verb; /* the command's next verb; VERB_STATUS if the command has ended */
	uint64_t epoch;      /* the primary's epoch when the command began */
	struct answer answer;
};

struct replication {
	struct copy_status status; /* the driver's last status; all zero if there was none */
	bool cannot_start;         /* the copy is stopped, and its start has failed */
	/* the nodes without which the copy acknowledges nothing, by its driver's last answer */
	uint16_t awaited;
	/* the highest durable position that the copy reported while in the set */
	uint64_t highest_durable;
	/* the epoch of the primary that the copy was last told to follow */
	uint64_t followed_epoch;
	uint32_t ticket;          /* the copy's request for a rebuild or rewind; see copy_report */
	struct instant ticket_at; /* when `ticket` was drawn */
	/* when another member of the set may last have been the primary */
	struct instant primary_at;
	/* After a cold start, a copy that is ahead goes first until this time. */
	struct instant compares_until;
	bool is_clearing; /* an operator has asked for VERB_CLEAR */
	bool has_last_set;
	uint16_t last_set; /* the in-sync set when this copy last took writes */
	enum waiver waiver;
	uint32_t data_before_waiver; /* the role's data id when the waiver was asked for */
	struct copy_command command;
	struct rewind_proof proof;
	struct leadership lead;
};

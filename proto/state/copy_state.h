/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member knows of the copies of a replicated role, what its driver tells it, and what it
 * tells its driver; a part of member_state.h. Sets of members have a bit for each index in setup.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/wire/copies.h"
#include "proto/wire/heartbeat.h"

/* See failoverd-driver(7). */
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
	enum copy_verb verb; /* never VERB_PROMOTE: that is the start of the resource, ... */
	bool may_promote;    /* ... which has to wait for this */
	bool is_urgent;      /* something waits for the next status */
	bool is_requested;   /* an operator has asked for this verb */
	bool may_rewind;     /* the verb may discard what the primary lacks; see rewind.c */
	uint8_t primary;     /* to follow or copy from; NO_MEMBER: none */
	uint16_t wait_for;
	uint32_t data;     /* the id that the copy has to have; 0: there is none */
	uint64_t epoch;    /* of the primary, which may be this node; 0: there is none */
	uint32_t state_id; /* of this member, plus one; 0: it is not known */
	uint64_t position; /* a stopped primary may be started only if it is there; 0: not at all */
};

/* What the driver said after a verb; see EVENT_COPY. */
struct copy_status {
	enum copy_verb verb;
	uint64_t epoch;          /* of its order */
	bool is_requested;       /* as in its order */
	bool has_failed;         /* the verb said so, or was killed; no rule of safety reads it */
	struct instant asked_at; /* the status is of this moment or a later one */
	uint32_t wall_s;         /* since 1970 */

	enum copy_state state; /* never COPY_UNKNOWN */
	bool is_async;
	bool has_kept; /* it has kept acknowledged writes aside, and no operator has cleared that */
	bool can_reload;
	bool counts_transactions; /* its positions are no bytes */
	bool has_pending_restart; /* it has kept a setting that the primary must change first */
	bool rewinds_at_start;    /* it is stopped, and only `start` can rewind it */
	uint32_t data;
	uint64_t position, durable;
	uint8_t follows; /* NO_MEMBER: nobody */
	uint16_t waits_for;
	uint16_t connected; /* the replicas that have an entry in `confirmed` */
	uint64_t confirmed[MEMBERS_MAX];
};

/* Why a copy leaves the set. */
enum stale_reason {
	STALE_NOT,
	STALE_REMOVED, /* it is no node of the role any more */
	STALE_UNREACHABLE,
	STALE_LEAVING,
	STALE_DAMAGED,
	STALE_DIVERGED,
	STALE_UNAWAITED, /* the primary does not wait for it */
	STALE_DISCONNECTED,
	STALE_LAGGING,
	STALE_SURPLUS,
	STALE_WITHDRAWN,
};
enum { STALE_REASONS = STALE_WITHDRAWN + 1 };

/* How far a replica is behind this primary; see progress.c. */
struct progress {
	uint64_t mark;               /* the position of the primary ... */
	struct instant marked_at;    /* ... at that time, */
	bool is_mark_awaited;        /* when it waited for this replica, as it has done since */
	struct instant caught_up_at; /* of the last mark that was reached, or of the first */
	bool has_caught_up;          /* one was reached */
	bool has_all;                /* an awaited one was */
	bool was_connected;
	enum stale_reason dropped; /* the last time */
};

/* Belongs to one ownership; see in_sync.c. */
struct leadership {
	uint64_t epoch;
	bool has_committed; /* a set with this node, at that epoch; the last one ... */
	uint32_t version;   /* ... had this version */
	uint16_t committed; /* and these members; at first those of the set that was found */
	uint16_t excluded;  /* they are not in it, nor in any set that was written since */
	uint16_t joining;   /* one at most: it is waited for, and not in the set yet */
	bool tracks;        /* `progress` is valid: the copy has been the primary all the time */
	uint32_t seed;      /* the id that an operator's command is giving to the copy; 0: none */
	bool seed_has_failed;
	struct instant pending_since; /* the newest set is not committed; INSTANT_NEVER: it is */
	struct instant floor_at;      /* when the floor was last raised */
	/* A move that waits for its target. */
	uint16_t move_target; /* 0: there is none */
	uint64_t move_requester, move_request;
	bool is_move_asked; /* in this step */
	bool has_checkpoint;
	struct progress progress[COPIES_MAX]; /* by the place in the role's nodes */
};

/* The evidence that other copies may be rewound to this one; see rewind.c. */
struct rewind_proof {
	uint16_t nodes; /* their copies have no acknowledged write that this copy lacks */
	/* The primary under which that was established, which may be this node. */
	uint64_t epoch;
	uint8_t primary;
	uint32_t lineage;
	/* The voters that have been heard ever since, each in one incarnation. */
	uint16_t voters;
	uint8_t needed; /* of those, for a majority of the voters of that time */
	uint32_t incarnations[MEMBERS_MAX];
};

/* An operator's last reload, restart or rebuild of the copy; see copy_command.c. */
struct copy_command {
	enum copy_verb verb; /* the next one that it needs; VERB_STATUS if it has ended */
	uint64_t epoch;      /* of the primary when it began */
	struct answer answer;
};

struct replication {
	struct copy_status status; /* the last; all zero: there was none */
	bool cannot_start;         /* it is stopped, and its start has failed */
	uint64_t highest_durable;  /* that it reported as a member of the set */
	uint64_t followed_epoch;   /* of the primary that it was last told to follow */
	uint32_t ticket;           /* as in copy_report */
	struct instant ticket_at;  /* when that was drawn */
	struct instant primary_at; /* another member of the set may have been the primary then */
	struct instant
	    compares_until; /* so long after its start, a copy that is ahead goes first */
	bool is_clearing;   /* an operator has asked for VERB_CLEAR */
	bool has_last_set;
	uint16_t last_set; /* the in-sync set when this copy last took writes */
	struct copy_command command;
	struct rewind_proof proof;
	struct leadership lead;
};

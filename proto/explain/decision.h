/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decisions as data, and the only place with their English: what was decided, why, on which
 * evidence. The log, the scenario tests and the simulator print the same line.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/constraint.h"
#include "proto/base/setup.h"
#include "proto/wire/heartbeat.h"

enum decision_kind {
	DECISION_JOINED,     /* epoch: incarnation; span: abstains this long; detail: has_kept */
	DECISION_STATE_LOST, /* no stored state: relearning */
	DECISION_FORMED,
	DECISION_ABSTENTION_OVER,
	DECISION_PEER_HEARD,     /* peer; epoch: its incarnation */
	DECISION_PEER_SILENT,    /* peer; span: since last heard */
	DECISION_PEER_LEAVING,   /* peer */
	DECISION_PEER_ONE_WAY,   /* peer: heard, but does not hear us */
	DECISION_CONFIG_DIFFERS, /* peer has another configuration */
	DECISION_QUORUM_SEEN,    /* count of voters heard, of total */
	DECISION_QUORUM_LOST,
	DECISION_SEEKING,    /* role, epoch, count: rank */
	DECISION_WITHDRAWN,  /* role, epoch, count: votes it had, of total */
	DECISION_TAKEN,      /* role, epoch, count: votes, of total; span: lease */
	DECISION_UP,         /* role, epoch; span: since taken */
	DECISION_GRANTED,    /* role, epoch, peer: to whom; span: promise */
	DECISION_REFUSED,    /* role, epoch, peer: whom; detail: enum refusal_reason below */
	DECISION_LEASE_OVER, /* role, epoch; span: since the last majority */
	DECISION_STALLED,    /* role, epoch; span: since the resources last proved that they work */
	DECISION_RELEASING,  /* role, epoch; detail: enum release_reason below; peer: target;
	                     other: where an operator typed the move */
	DECISION_RELEASED,   /* role, epoch; span: release took; peer: successor */
	DECISION_FAILED_HERE, /* role, epoch; count: failures; span: back-off */
	DECISION_UNFIT,       /* role; detail: enum unfit */
	DECISION_FIT,         /* role */
	DECISION_WANTED,      /* role, detail: enum wanted; peer: asked by */
	DECISION_PAUSED,      /* peer: asked by */
	DECISION_RESUMED,
	DECISION_CLEARED,           /* role, peer: where it was typed */
	DECISION_REQUEST_REFUSED,   /* role, peer: asked by, detail: enum verdict */
	DECISION_INCARNATION_TAKEN, /* epoch: new incarnation, heard of a higher one of ours;
	                           count: how often in a row, less than a minute apart */
	DECISION_EPOCHS_RESERVED,   /* epoch: end */
	DECISION_SHARED,     /* role, epoch: what the file adds to it may be up in another role */
	DECISION_OWNER_SEEN, /* role, epoch, peer: new owner */
	DECISION_PAUSE_NOTICED,   /* span: gap between two steps longer than half a lease */
	DECISION_UNOWNED,         /* role is wanted and unclaimed; span: so long; detail: enum
	                 obstacle; total: 1 if this node would take over in an armed cluster */
	DECISION_FENCING,         /* role, peer: the target; epoch: its incarnation; span: limit */
	DECISION_FENCED,          /* peer, epoch: its incarnation, span: took */
	DECISION_FENCE_FAILED,    /* peer, count: failures in a row, span: back-off */
	DECISION_FENCE_CANCELLED, /* peer */
	DECISION_FREED_BY_OFF,    /* role, epoch: of the grant, peer: to whom, other: who reports
	                 it; count: 1 sooner than any node is fenced */
	DECISION_NOT_OFF, /* peer was confirmed to be off, and is heard in the same incarnation */
	DECISION_CALLED_OFF,     /* peer says that this member was off, and it was not */
	DECISION_CLOCK_STOOD,    /* span: by how much the other clocks advanced meanwhile */
	DECISION_LEASE_SHORT,    /* role, epoch: its lease ended early; span: back-off */
	DECISION_TOO_FAR,        /* span: lease; the voters answer too slowly for it */
	DECISION_NEAR_ENOUGH,    /* they do not any more */
	DECISION_PROMISE_LAPSED, /* span: the longest promise that may still be in force */
	DECISION_CLOCK_SLEWED,   /* detail: 1 fast, 0 slow; count: ppm, beyond the allowed drift */
	DECISION_CLOCK_STEADY,   /* the same, within it again */
	/* role, epoch; not proven down span after the lease; peer: where, if not here */
	DECISION_MAY_RUN,
	/* count: number of the path; peer: to whom, NO_MEMBER: to all; span: for so long */
	DECISION_PATH_SILENT,
	DECISION_PATH_HEARD,              /* likewise; is heard again */
	DECISION_PROVEN_DOWN,             /* role, peer: where it might have run until now */
	DECISION_DISBELIEVED,             /* role or 0, epoch, peer: who says it */
	DECISION_INCARNATION_DISBELIEVED, /* epoch: of this member, peer: who alone says it */
	DECISION_LEFT_OUT,                /* peer: of whom there would be too much to say */
	DECISION_UNLISTED,       /* role, peer: claims it, although it is not among its nodes */
	DECISION_TOO_MANY_ROLES, /* peer: of whom no more than count are taken up */
	DECISION_WAITS,          /* role, constraint: what for; span: so long at most */
	DECISION_WAITED,         /* the same; it starts without */
	DECISION_HELD,           /* role, epoch: kept without a majority, as configured */
	DECISION_DISARMED,       /* peer: where it was typed; span: for so long; text: why */
	DECISION_ARMED,          /* peer: where it was typed; NO_MEMBER: the time has passed */
	/* peer: the passive witness; see passive.c */
	DECISION_WITNESS_NEEDED, /* role, epoch: members alone are no majority for its lease */
	DECISION_WITNESS_SPARE,  /* role, epoch: they are again */
	DECISION_WITNESS_EMPTY,  /* it has no votes; count: 1 it had some */
	DECISION_WITNESS_VOTES,  /* it has votes that are the newest */
	DECISION_FLAPS, /* role, count: failovers in a row; span: until the next one at least */
	DECISION_QUARANTINED, /* peer, which may be this member; count: dropouts; span: so long */
	DECISION_QUARANTINE_CLEARED, /* peer, likewise */
	DECISION_RECORD_DISBELIEVED, /* role, peer: who has a newer record too often */
	/* peer: whose fence agent was asked for its status; see power_status.c */
	DECISION_FOUND_OFF, /* epoch: its incarnation; other: who asked; span: since last heard */
	DECISION_STATUS_WORKS, /* it said "on" in a test; span: took */
	DECISION_STATUS_FAILS, /* it did not; count: 1 it said "off" */
	/* See membership.c. epoch: its number; count: voters; detail: enum change_kind, none if
	 * several; peer: who was added or removed; total: 1 the file gives that one a vote */
	DECISION_GENERATION,
	DECISION_FORCED, /* peer: where; count: its number; detail: 1 others are off; text: why */
	DECISION_FORCE_OPEN,
	DECISION_FORCE_CONTESTED, /* peer: where it was typed */
	/* peer: the partner; see two_node.c */
	DECISION_FENCE_DELAYED, /* span: for so long */
	DECISION_FENCE_BARRED,
	DECISION_PARTNER_FORGOT,
	DECISION_ALONE,            /* peer: the other node of two */
	DECISION_ALONE_NOT_STORED, /* detail: 1 this node is silent meanwhile */
	DECISION_DEFERRED,   /* role, epoch; detail: enum release_reason that maintenance blocks */
	DECISION_RESTARTING, /* role, epoch, peer: where it was typed; detail: 1 it is a reload */
	DECISION_PENALTY,    /* role; count: the new one; text: the probes that fail */
	DECISION_PENALTY_GONE, /* role */
	/* role, epoch, peer: whose copy; count: members of the set now, of total; see in_sync.c */
	DECISION_IN_SYNC,
	DECISION_STALE,       /* detail: enum stale_reason */
	DECISION_SEEDED,      /* role, epoch, peer: where it was typed */
	DECISION_DATA_LOSS,   /* likewise */
	DECISION_ROLLED_BACK, /* role */
};
enum { DECISIONS = DECISION_ROLLED_BACK + 1 };

/* Why a voter did not grant (DECISION_REFUSED). */
enum refusal_reason {
	REFUSED_PROMISED, /* the grant to another is still in force */
	REFUSED_ABSTAINING,
	REFUSED_RELEARNING,
	REFUSED_OLD_EPOCH,
	REFUSED_OLD_RECORD,
	REFUSED_NOT_STORED, /* epoch or longest promise is not on this disk yet */
	REFUSED_SHARED,     /* promised to another that has some of it in another role */
};
enum { REFUSAL_REASONS = REFUSED_SHARED + 1 };

/* Why an owner gives up (DECISION_RELEASING). */
enum release_reason {
	RELEASE_MOVE,
	RELEASE_STOP,
	RELEASE_FAILED,
	RELEASE_UNFIT,
	RELEASE_LEAVE,
	RELEASE_FAILBACK,
	RELEASE_RESTARTED,  /* the daemon came back and its lease was over */
	RELEASE_RETIRED,    /* the configuration does not let this member own it any more */
	RELEASE_NETWORK,    /* see client_path.c */
	RELEASE_CONSTRAINT, /* decision.constraint */
	RELEASE_PENALTY,    /* another node has a lower one */
};
enum { RELEASE_REASONS = RELEASE_PENALTY + 1 };

/* What keeps this node from seeking a role; the first that applies. */
enum obstacle {
	OBSTACLE_NONE,
	OBSTACLE_UNWANTED,   /* stopped by an operator */
	OBSTACLE_DISARMED,   /* failover is suspended, and this node did not own it last */
	OBSTACLE_UNFIT,      /* enum unfit says why */
	OBSTACLE_CONSTRAINT, /* another role does not let it */
	OBSTACLE_DISK,       /* epoch, record or promise is not stored here yet */
	OBSTACLE_RELEASING,  /* its resources are not down here yet */
	OBSTACLE_ABSTAINING,
	OBSTACLE_RELEARNING,
	OBSTACLE_PROMISED,  /* this node's own vote is promised to another */
	OBSTACLE_CLAIMED,   /* a reachable node claims it */
	OBSTACLE_SHARED,    /* something of it may be up in another role, as another file has it */
	OBSTACLE_QUORUM,    /* too few voters are reachable */
	OBSTACLE_VOTES,     /* enough are reachable, but their votes are promised */
	OBSTACLE_SUCCESSOR, /* another was named to go first */
	OBSTACLE_BOOT,      /* a preferred node may still be booting */
	/* The last owner has to be off first: */
	OBSTACLE_FENCING,      /* this node sees to it */
	OBSTACLE_FENCE_TURN,   /* a better one should */
	OBSTACLE_FENCE_FAILED, /* this node could not, and waits before it tries again */
	OBSTACLE_NO_FENCE,     /* this node has no way to */
	OBSTACLE_FLAPPING,     /* it was lost too often; see flapping.c */
	OBSTACLE_RETRIED,      /* by its last owner, as it fails here too; see retry.c */
	OBSTACLE_RESERVED,     /* other roles have to reach their nodes first */
};
enum { OBSTACLES = OBSTACLE_RESERVED + 1 };

/* Never NULL. */
const char *obstacle_text(enum obstacle obstacle);
/* What an operator can do about one that does not end by itself; else NULL. */
const char *obstacle_remedy(enum obstacle obstacle);

enum log_level { LEVEL_ERROR, LEVEL_WARNING, LEVEL_INFO, LEVEL_DEBUG };

struct decision {
	enum decision_kind kind;
	uint64_t role; /* id; 0: none */
	uint64_t epoch;
	uint8_t peer;  /* NO_MEMBER: none */
	uint8_t other; /* likewise, where the kind names one */
	uint8_t detail;
	uint32_t count;
	uint32_t total;
	struct span span;
	struct constraint constraint;
	const char *text; /* borrowed until the next step; NULL: none */
};

enum { DECISION_TEXT_BYTES = 256 };

enum log_level decision_level(const struct decision *decision);

/* Writes one line without newline, at most `size` bytes with the zero. */
void decision_format(const struct setup *setup, const struct decision *decision, char *out,
                     size_t size);

/* Decisions and their reasons as words for programs: for the journal, notices and commands of
 * resources. Administrators filter by them, so no word changes its meaning, and none is used again
 * for something else. Never NULL. */
const char *decision_word(enum decision_kind kind);
const char *refused_vote_word(enum refusal_reason reason);
const char *obstacle_word(enum obstacle obstacle);

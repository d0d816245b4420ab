/* SPDX-License-Identifier: Apache-2.0 */
/*
 * For display: how far a membership change has come, and what it would mean to force one. Sets of
 * members are a bit for each index in setup.members.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/generation.h"
#include "proto/member.h"

/* Why the voters are not those of the file, and no change is under way; the first that applies. */
enum hindrance {
	HINDRANCE_NONE,
	HINDRANCE_JOINING,    /* this member belongs to no cluster yet */
	HINDRANCE_NO_QUORUM,  /* members alone are no majority of the voters */
	HINDRANCE_UNSETTLED,  /* the last change is too recent, or the forced one is not open */
	HINDRANCE_FILES,      /* the file of `who` names other voters */
	HINDRANCE_ABSENT,     /* `who` is to get a vote, and is not there, or not for long enough */
	HINDRANCE_TOO_FEW,    /* those that are there would be no majority afterwards */
	HINDRANCE_OPINIONS,   /* no majority wants the same change */
	HINDRANCE_INCOMPLETE, /* a voter lost its state, and replacing it needs every member */
	HINDRANCE_FORGOTTEN,  /* every voter lost its state: only a force helps */
};
enum { HINDRANCES = HINDRANCE_FORGOTTEN + 1 };

/* Of two nodes without a third vote; see two_node.c. */
enum pair_state {
	PAIR_NONE,         /* this cluster is no such pair */
	PAIR_FORMING,      /* the partner is reachable, but this node could not replace it yet */
	PAIR_READY,        /* it could */
	PAIR_FENCING,      /* the partner is lost, and is being fenced */
	PAIR_FENCE_FAILED, /* that will be tried again */
	PAIR_ALONE,        /* this node is the only voter */
	PAIR_BARRED,       /* the partner is lost, and may have continued without this node */
};
enum { PAIR_STATES = PAIR_BARRED + 1 };

struct membership_view {
	/* Borrowed until the next step. A voter need not be a member of this setup. */
	const struct succession *succession;
	const struct voters *voters;
	uint16_t present;     /* voters that count now, this member included */
	uint8_t spare;        /* so many more of them may be lost */
	bool is_closed;       /* forced, and this voter of it has not opened it */
	uint16_t awaited;     /* the members that a force or a hindrance waits for */
	struct change change; /* wanted or under way */
	uint8_t accepted, needed;
	enum hindrance hindrance;
	uint8_t who;            /* NO_MEMBER: no particular member */
	uint16_t unheard;       /* those of `awaited` that are not reachable */
	struct span probation;  /* as from proposal_probation */
	uint16_t apart;         /* members that have long been heard in another generation */
	uint16_t left_behind;   /* said to be off for the last force, and not heard since */
	bool is_contested;      /* the forced voters need every member; see force.c */
	bool has_foreign_store; /* the passive witness holds votes that are not of this cluster */
	enum pair_state pair;
};

void member_view_membership(const struct member *m, struct instant now,
                            struct membership_view *view);
/* For how long this member has not reached `member`, as `drop_voter_after` counts it; 0: it
 * does. */
struct span member_silence(const struct member *m, uint8_t member, struct instant now);

enum force_verdict {
	FORCE_SAFE,         /* by itself, provided that no other side is forced too */
	FORCE_IF_OFF,       /* only if `others` are off, and start with `run --join` */
	FORCE_EXHAUSTED,    /* a stolen key has used up the numbers */
	FORCE_NOT_NODE,     /* this member is no node with a vote in the file */
	FORCE_WITHOUT_SELF, /* this member is not among the voters */
	FORCE_HAS_QUORUM,   /* members alone are a majority: change the file instead */
	FORCE_PASSIVE,      /* `who` is a passive witness */
	FORCE_UNREACHABLE,  /* `who` */
};
enum { FORCE_VERDICTS = FORCE_UNREACHABLE + 1 };

/* Why it is not safe by itself. */
enum force_risk {
	RISK_NONE,
	RISK_MAJORITY,  /* the others may be a majority of the voters, or hold without one */
	RISK_UNSETTLED, /* or of the generation before */
	RISK_PENDING,   /* or of the next, which `who` has accepted or is in */
	RISK_FORGOTTEN, /* `who` lost its state */
};
enum { FORCE_RISKS = RISK_FORGOTTEN + 1 };

struct force_plan {
	enum force_verdict verdict;
	enum force_risk risk;
	uint8_t who;          /* NO_MEMBER: no particular member */
	uint16_t others;      /* every member with a process that is not named, voter or not */
	uint16_t alive;       /* those of them that are heard: they are not off */
	bool may_share_store; /* unknown hosts may be using the passive witness */
};

/* What EVENT_FORCE with these voters would do now. It is carried out with FORCE_SAFE, and with
 * FORCE_IF_OFF if it says `others_are_off` and none of them is alive; else it does nothing. */
struct force_plan member_plan_force(const struct member *m, uint16_t voters, struct instant now);

/* A vote for a fenced role that stays with a node which is reachable here and claims nothing: the
 * voter has not heard that, and a node that is reachable is not fenced. */
struct stale_vote {
	uint8_t voter, holder; /* NO_MEMBER: there is none */
};

struct stale_vote member_stale_vote(const struct member *m, uint8_t role, struct instant now);

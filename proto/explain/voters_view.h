/* SPDX-License-Identifier: Apache-2.0 */
/*
 * For display: how far a membership change has come, and what it would mean to force one. Sets of
 * members are a bit for each index in setup.members.
 */
#pragma once

#include <stdint.h>

#include "proto/base/generation.h"
#include "proto/member.h"

/* Why the voters differ from those of the file although no change is under way. The first reason
 * that applies counts. */
enum hindrance {
	HINDRANCE_NONE,
	HINDRANCE_JOINING,   /* this member belongs to no cluster yet */
	HINDRANCE_NO_QUORUM, /* the members alone are not a majority of the voters */
	HINDRANCE_UNSETTLED, /* the last change is too recent, or a forced quorum is not open yet */
	HINDRANCE_FILES,     /* the file of `who` names other voters */
	HINDRANCE_ABSENT,  /* `who` should get a vote, but has not been reachable for long enough */
	HINDRANCE_TOO_FEW, /* the reachable voters would not be a majority after the change */
	HINDRANCE_OPINIONS,   /* no majority wants the same change */
	HINDRANCE_INCOMPLETE, /* a voter lost its state, and replacing it needs every member */
	HINDRANCE_FORGOTTEN,  /* most voters lost their state, so only force-quorum helps */
};
enum { HINDRANCES = HINDRANCE_FORGOTTEN + 1 };

/* The state of a cluster of two nodes without a third vote; see two_node.c. */
enum pair_state {
	PAIR_NONE,         /* this cluster is not a pair of nodes without a third vote */
	PAIR_FORMING,      /* the partner is reachable, but this node could not replace it yet */
	PAIR_READY,        /* this node could replace its partner */
	PAIR_FENCING,      /* the partner is lost, and is being fenced */
	PAIR_FENCE_FAILED, /* fencing the partner failed, and will be tried again */
	PAIR_ALONE,        /* this node is the only voter */
	PAIR_BARRED,       /* the partner is lost, and may have continued without this node */
};
enum { PAIR_STATES = PAIR_BARRED + 1 };

struct membership_view {
	/* Both pointers are borrowed until the next step. A voter need not be a member of this
	 * setup. */
	const struct succession *succession;
	const struct voters *voters;
	uint16_t present;     /* voters that count now, this member included */
	uint8_t spare;        /* how many more of the present voters may be lost */
	bool is_closed;       /* the quorum was forced, and this voter has not opened it yet */
	uint16_t awaited;     /* the members that a forced quorum or a hindrance waits for */
	struct change change; /* the change of voters that is wanted or under way */
	uint8_t accepted, needed;
	enum hindrance hindrance;
	uint8_t who;           /* the member that the hindrance is about; NO_MEMBER: none */
	uint16_t unheard;      /* the members of `awaited` that are not reachable */
	struct span probation; /* how long a member must be reachable to get its vote */
	uint16_t apart;        /* members that have long been heard in another generation */
	/* Members declared off for the last forced quorum, and unheard since. */
	uint16_t left_behind;
	bool is_contested;      /* the forced voters need every member; see force.c */
	bool has_foreign_store; /* the passive witness holds votes of another cluster */
	enum pair_state pair;
};

void member_view_membership(const struct member *m, struct instant now,
                            struct membership_view *view);
/* Returns how long this member has not reached `member`, as `drop_voter_after` counts it, or 0 if
 * `member` is reachable. */
struct span member_silence(const struct member *m, uint8_t member, struct instant now);

enum force_verdict {
	FORCE_SAFE,         /* forcing is safe, provided that no other side is forced too */
	FORCE_IF_OFF,       /* safe only if `others` are off, and later start with `run --join` */
	FORCE_EXHAUSTED,    /* a stolen key has used up the numbers for forced quorums */
	FORCE_NOT_NODE,     /* this member is not a node with a vote in the file */
	FORCE_WITHOUT_SELF, /* this member is not among the voters to be forced */
	FORCE_HAS_QUORUM,   /* the members alone are a majority: change the file instead */
	FORCE_PASSIVE,      /* the named voter `who` is a passive witness */
	FORCE_UNREACHABLE,  /* the named voter `who` is unreachable */
};
enum { FORCE_VERDICTS = FORCE_UNREACHABLE + 1 };

/* Why forcing the quorum is not safe by itself. */
enum force_risk {
	RISK_NONE,
	RISK_MAJORITY,  /* the other members may be a majority, or hold roles without one */
	RISK_UNSETTLED, /* the other members may be a majority of the previous generation */
	/* Others may be a majority of the next generation, which `who` has accepted or is in. */
	RISK_PENDING,
	RISK_FORGOTTEN, /* the member `who` has lost its state */
};
enum { FORCE_RISKS = RISK_FORGOTTEN + 1 };

struct force_plan {
	enum force_verdict verdict;
	enum force_risk risk;
	uint8_t who;          /* the member that the verdict or risk is about; NO_MEMBER: none */
	uint16_t others;      /* every member with a daemon that is not named, voter or not */
	uint16_t alive;       /* the members of `others` that are heard, and so are not off */
	bool may_share_store; /* unknown hosts may be using the passive witness */
};

/* Returns what EVENT_FORCE with these voters would do now. The force is carried out with
 * FORCE_SAFE. With FORCE_IF_OFF it is carried out if the event says `others_are_off` and no other
 * member is alive. Otherwise the event does nothing. */
struct force_plan member_plan_force(const struct member *m, uint16_t voters, struct instant now);

/* A vote for a fenced role that stays with a node which is reachable from here and claims nothing.
 * The voter has not heard that the node claims nothing, and a reachable node is not fenced. */
struct stale_vote {
	uint8_t voter, holder; /* member indexes; NO_MEMBER: there is no stale vote */
};

struct stale_vote member_stale_vote(const struct member *m, uint8_t role, struct instant now);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Plain data for changing the voters while the cluster runs. A generation is a numbered set of
 * voters; this file defines what a member stores and reports about its generation. The rules are in
 * proto/voters/.
 */
#pragma once

#include <stdint.h>

#include "proto/base/setup.h"

/* The size of the text that says who forced a generation and why, with its terminating zero. */
enum { FORCE_REASON_BYTES = 80 };

/* State ids are random, except for two. A passive witness has STATE_ID_INITIAL, and so have the
 * first voters of a cluster that 0.9.0 founded. A member whose state is lost has STATE_ID_UNKNOWN
 * until it has stored a new id. */
static const uint32_t STATE_ID_INITIAL = 0, STATE_ID_UNKNOWN = UINT32_MAX;

/* Cluster ids are random, except for two. A cluster that 0.9.0 founded has CLUSTER_ID_LEGACY. A
 * member that has neither founded nor joined a cluster has CLUSTER_ID_NONE. */
static const uint64_t CLUSTER_ID_LEGACY = 0, CLUSTER_ID_NONE = UINT64_MAX;

/* Returns whether the two ids name two different clusters. */
static inline bool cluster_ids_conflict(uint64_t a, uint64_t b)
{
	return a != b && a != CLUSTER_ID_NONE && b != CLUSTER_ID_NONE;
}

/* Identifies a generation of voters; ids are compared field by field, in this order. A new cluster
 * has the all-zero id and the voters of its configuration file. */
struct generation_id {
	uint32_t force;  /* when an operator last forced the voters; see force.c */
	uint32_t tag;    /* random, so that two separately forced generations differ */
	uint32_t number; /* the number of voter changes since the last force */
};

/* Describes the last time that the voters were replaced without a majority; all zero if never. */
struct forcing {
	uint64_t maker;      /* the node on which the operator forced the voters */
	bool others_are_off; /* no other member was running at the force, or no other exists */
	struct generation_id basis; /* unless others_are_off: the generation that was replaced */
	char reason[FORCE_REASON_BYTES];
	uint32_t recovery; /* the id of the last unclean recovery since the force, or 0 */
};

enum change_kind {
	CHANGE_NONE,
	CHANGE_ADD,
	CHANGE_REMOVE,
};
enum { CHANGE_KINDS = CHANGE_REMOVE + 1 };

/* The difference between the voters of a generation and those of its successor. */
struct change {
	enum change_kind kind;
	uint64_t member; /* the id of the member that is added or removed, otherwise 0 */
	/* For an addition, the state id of the new voter. For a removal 0, or the id of the unclean
	 * recovery if the removal is one; see proposal.c. */
	uint32_t state_id;
};

/* What a member stores on disk about its generation of voters, apart from the list of voters. */
struct succession {
	uint64_t cluster_id; /* the id of the member's cluster; see founding.c */
	struct generation_id id;
	struct forcing forcing;
	bool is_unsettled; /* earlier generations may still matter; see handover.c */
	/* the generation was forced, and this voter knows that the other members may have a
	 * majority */
	bool is_contested;
	/* The ballots that this voter has promised and accepted in choosing the next generation, or
	 * 0. */
	uint64_t promised, accepted;
	struct change change; /* the change that was accepted in ballot `accepted` */
};

/* A member's position on the next change of the voters, as its heartbeat reports it. */
struct stance {
	uint64_t file;         /* voters_digest of the voters in the member's configuration file */
	struct change desired; /* the change that the member would agree to */
	uint64_t ballot;       /* the member's own ballot as a proposer, or 0 */
	/* the change proposed in `ballot`; none while the proposer still asks for promises */
	struct change proposal;
};

/* The heartbeat section that describes the sender's generation of voters. A settled member that has
 * accepted no change omits the section. */
struct generation_report {
	struct voters voters; /* empty if the page does not have this section */
	struct succession succession;
	struct stance stance;
};

bool generation_newer(struct generation_id a, struct generation_id than);
bool generation_is_first(struct generation_id id);
/* Returns whether two generations descend from the same forced quorum, or both from none. */
bool generation_same_force(struct generation_id a, struct generation_id b);
/* Returns a lower bound for epochs: every claim that begins in the generation has a higher epoch.
 * The value is below 2^53, so it is exact in JSON. */
uint64_t generation_epoch(struct generation_id id);
/* Returns the number by which every page names a generation, with its cluster and voters. */
uint64_t generation_digest(const struct succession *succession, const struct voters *voters);
/* Returns a number that changes whenever committed records may have been lost: with a forced
 * quorum, and with an unclean recovery. It is 0 until then. */
uint32_t succession_lineage(const struct succession *succession);
/* Returns whether the voters have never changed, and no change has begun. */
bool succession_is_blank(const struct succession *succession);
/* Returns whether these values are consistent, so that a correct member could have stored or sent
 * them. */
bool succession_is_sound(const struct succession *succession, const struct voters *voters);
/* Returns whether a correct member could have sent this generation section on a page that names its
 * generation by `digest`. */
bool generation_report_is_sound(const struct generation_report *report, uint64_t digest);

/* Returns whether member `id` is a voter, but was admitted with a state id other than
 * `state_id`. */
bool voters_have_other_state(const struct voters *voters, uint64_t id, uint32_t state_id);

bool change_equal(struct change a, struct change b);
/* Applies a change to *voters. Returns false, leaving *voters untouched, if the change does not
 * apply to these voters or would leave no voter. */
bool change_apply(struct change change, struct voters *voters);
/* Returns the single change that turns `from` into `to`. The kind is CHANGE_NONE if the sets are
 * equal or differ by several changes. */
struct change change_between(const struct voters *from, const struct voters *to);

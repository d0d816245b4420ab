/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Voters that change while the cluster runs, as plain values: a numbered set of voters, what a
 * member stores of it, and what it says. The rules are in proto/voters/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/setup.h"

/* Who forced a generation and why, with the terminating zero. */
enum { FORCE_REASON_BYTES = 80 };

/* State ids are random, except for two. A passive witness has STATE_ID_INITIAL, and so have the
 * first voters of a cluster that 0.9.0 founded. A member whose state is lost has STATE_ID_UNKNOWN
 * until it has stored a new id. */
static const uint32_t STATE_ID_INITIAL = 0, STATE_ID_UNKNOWN = UINT32_MAX;

/* Cluster ids are random, except for two. A cluster that 0.9.0 founded has CLUSTER_ID_LEGACY. A
 * member that has neither founded nor joined a cluster has CLUSTER_ID_NONE. */
static const uint64_t CLUSTER_ID_LEGACY = 0, CLUSTER_ID_NONE = UINT64_MAX;

/* Whether the two ids name two different clusters. */
static inline bool cluster_ids_conflict(uint64_t a, uint64_t b)
{
	return a != b && a != CLUSTER_ID_NONE && b != CLUSTER_ID_NONE;
}

/* Compared in this order. A cluster begins at all zero, with the voters of its file. */
struct generation_id {
	uint32_t force;  /* when an operator last forced the voters; see force.c */
	uint32_t tag;    /* random, so that two such acts differ */
	uint32_t number; /* changes since */
};

/* The last time that the voters were replaced without a majority; all zero: never. */
struct forcing {
	uint64_t maker;             /* the node where it was typed */
	bool others_are_off;        /* no other member ran, or there is none */
	struct generation_id basis; /* else: the generation that it replaced */
	char reason[FORCE_REASON_BYTES];
	uint32_t recovery; /* the id of the last unclean recovery since that force, or 0 */
};

enum change_kind {
	CHANGE_NONE,
	CHANGE_ADD,
	CHANGE_REMOVE,
};
enum { CHANGE_KINDS = CHANGE_REMOVE + 1 };

/* How a successor differs from its generation. */
struct change {
	enum change_kind kind;
	uint64_t member; /* id; 0 unless one is added or removed */
	/* The state id of a member that is added. A removal has 0, or the id of the unclean
	 * recovery that it is; see proposal.c. */
	uint32_t state_id;
};

/* What a member has on disk about its voters, beside their set. */
struct succession {
	uint64_t cluster_id; /* see founding.c */
	struct generation_id id;
	struct forcing forcing;
	bool is_unsettled; /* earlier generations may still matter; see handover.c */
	bool is_contested; /* forced, and this voter knows that the others may have a majority */
	/* Ballots in the choice of the successor; 0: none. */
	uint64_t promised, accepted;
	struct change change; /* what was accepted */
};

/* What a member says about the next change. */
struct stance {
	uint64_t file;          /* voters_digest of the voters that its file names */
	struct change desired;  /* the one that it would agree to */
	uint64_t ballot;        /* its own, as a proposer; 0: none */
	struct change proposal; /* in that ballot; none while it asks for promises */
};

/* A section of the heartbeat. A settled member that has accepted nothing omits it. */
struct generation_report {
	struct voters voters; /* none: the page does not have the section */
	struct succession succession;
	struct stance stance;
};

bool generation_newer(struct generation_id a, struct generation_id than);
bool generation_is_first(struct generation_id id);
/* Whether the two descend from the same force, or from none. */
bool generation_same_force(struct generation_id a, struct generation_id b);
/* Every claim that begins in the generation has a higher epoch. Below 2^53, so exact in JSON. */
uint64_t generation_epoch(struct generation_id id);
/* Returns the number by which every page names a generation, with its cluster and voters. */
uint64_t generation_digest(const struct succession *succession, const struct voters *voters);
/* Returns a number that changes whenever committed records may have been lost: with a forced
 * quorum, and with an unclean recovery. It is 0 until then. */
uint32_t succession_lineage(const struct succession *succession);
/* Whether the voters have never changed, nor begun to. */
bool succession_is_blank(const struct succession *succession);
/* Whether a member can have stored or said this. */
bool succession_is_sound(const struct succession *succession, const struct voters *voters);
/* The same of a section, on a page that names the generation with this digest. */
bool generation_report_is_sound(const struct generation_report *report, uint64_t digest);

/* Whether `id` is among the voters, but with a state that it no longer has. */
bool voters_have_other_state(const struct voters *voters, uint64_t id, uint32_t state_id);

bool change_equal(struct change a, struct change b);
/* False, and *voters is untouched: it is no change of these voters, or would leave none. */
bool change_apply(struct change change, struct voters *voters);
/* The one that makes `to` of `from`; none if it takes several, or they are the same. */
struct change change_between(const struct voters *from, const struct voters *to);

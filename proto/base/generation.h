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

/* Compared in this order. A cluster begins at all zero, with the voters of its file. */
struct generation_id {
	uint32_t force;  /* how often an operator forced the voters */
	uint32_t tag;    /* random, so that two such acts differ */
	uint32_t number; /* changes since */
};

/* The last time that an operator forced the voters; all zero: never. */
struct forcing {
	uint64_t maker;             /* the node where it was typed */
	bool others_are_off;        /* no other member ran, or there is none */
	struct generation_id basis; /* else: the generation that it replaced */
	char reason[FORCE_REASON_BYTES];
};

enum change_kind {
	CHANGE_NONE,
	CHANGE_ADD,
	CHANGE_REMOVE,
	CHANGE_RENEW, /* the same voters: ends a ballot that is no longer needed */
};
enum { CHANGE_KINDS = CHANGE_RENEW + 1 };

/* How a successor differs from its generation. */
struct change {
	enum change_kind kind;
	uint64_t member; /* id; 0 unless one is added or removed */
};

/* What a member has on disk about its voters, beside their set. All zero: they never changed. */
struct succession {
	struct generation_id id;
	struct forcing forcing;
	bool is_unsettled; /* earlier generations may still matter; see handover.c */
	bool is_joining;   /* it has no vote until it has found the others */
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
/* Names a generation with its voters on every page; voters_digest for the first. */
uint64_t generation_digest(const struct succession *succession, const struct voters *voters);
/* Whether there is anything to store beside the set of voters. */
bool succession_is_blank(const struct succession *succession);
/* Whether a member can have stored or said this. */
bool succession_is_sound(const struct succession *succession, const struct voters *voters);
/* The same of a section, on a page that names the generation with this digest. */
bool generation_report_is_sound(const struct generation_report *report, uint64_t digest);

bool change_equal(struct change a, struct change b);
/* False, and *voters is untouched: it is no change of these voters, or would leave none. */
bool change_apply(struct change change, struct voters *voters);
/* The one that makes `to` of `from`; none if it takes several. */
struct change change_between(const struct voters *from, const struct voters *to);

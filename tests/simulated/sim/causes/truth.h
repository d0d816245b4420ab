/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why each ownership really ended, and which members could know. The truth is made of what the
 * world did: the commands that were typed, and the faults with their times. Of a member it takes
 * only when a claim began and ended, and never a reason or a record.
 */
#pragma once

#include "tests/simulated/sim/causes/shell.h"

enum trouble_kind {
	TROUBLE_ABSENT, /* no daemon runs, or it has only just begun */
	TROUBLE_FROZEN,
	TROUBLE_CUT, /* the link from `host` to `other` passes nothing */
	TROUBLE_SLOW,
	TROUBLE_BROKEN, /* the role `other` crashes, or cannot start */
	TROUBLE_UNFIT,  /* for the role `other` */
	TROUBLE_PENALTY,
	TROUBLE_LEAVING,
};

/* When a member could first know why an ownership ended, and its last page before that. */
struct knowledge {
	int64_t since; /* 0: it cannot know */
	struct stamp before;
};

struct ownership {
	uint64_t epoch;
	uint8_t role, host;
	/* These are true times, or 0 for what has not happened. */
	int64_t began, up_at, renewed_at, ended, released;
	struct instant lease_end;
	unsigned starts_before;    /* how often the host had started the role */
	bool is_orderly;           /* the owner began to release the role while it had the lease */
	bool is_unwritten;         /* the owner crashed before its journal had the ownership */
	bool is_up_unwritten;      /* it crashed before its journal said that the role was up */
	uint64_t reasons;          /* the codes that were true when it did */
	uint16_t movers, stoppers; /* the members on which those commands were typed */
	uint64_t exits;            /* the codes of how daemons ended before the release was over */
	struct knowledge known[SHELL_MEMBERS_MAX];
};

enum { OWNERSHIPS_MAX = 256 };

void truth_reset(struct world *world);
/* Reports a trouble that begins now. truth_end ends all that match; NO_MEMBER matches any. */
void truth_trouble(enum trouble_kind kind, uint8_t host, uint8_t other, int64_t until);
void truth_end(enum trouble_kind kind, uint8_t host, uint8_t other);

/* --- from shell.c */

void truth_begin(uint8_t host);
void truth_exit(uint8_t host, enum last_exit exit);
void truth_step(uint8_t host, const struct event *event);
/* Checks each record when a member stores it, so that no account can ever quote a false one. */
void truth_check_entry(uint8_t host, const struct journal_entry *entry);

/* --- for the checks at the end */

size_t truth_count(void);
const struct ownership *truth_at(size_t index);
/* Returns nullptr if there has been no such ownership. */
const struct ownership *truth_find(const char *role, const char *owner, int64_t epoch);
bool truth_allows(const struct ownership *ownership, enum cause_code code, const char *asked_on);
/* Returns whether only planned work ended the ownership, and nothing disturbed that work. */
bool truth_is_planned(const struct ownership *ownership);
/* Returns whether the owner fell silent for good, in a cluster in which nothing else was wrong. */
bool truth_is_plain_loss(const struct ownership *ownership);

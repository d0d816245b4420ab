/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What members say about replicated data: the in-sync set of a role, which the voters store with
 * its record, and each node's report on its own copy. proto/replica/ has the rules.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/limits.h"

struct reader;
struct writer;

/* The copies that have every acknowledged write. All zero: the role was never seeded. */
struct in_sync_set {
	uint32_t version;              /* counts the changes */
	uint32_t data;                 /* the id that its copies have; never 0 with members */
	uint32_t force;                /* the forced quorum under which it was written */
	uint32_t shrunk_s;             /* when it last lost a member, since 1970; for people */
	uint64_t floor;                /* a position that each member has on disk */
	uint64_t members[IN_SYNC_MAX]; /* ids; the unused are 0, and come last */
};

uint8_t in_sync_count(const struct in_sync_set *set);
bool in_sync_has(const struct in_sync_set *set, uint64_t member);

/* As in failoverd-driver(7). */
enum copy_state {
	COPY_UNKNOWN, /* its driver was not asked yet */
	COPY_EMPTY,
	COPY_STOPPED,
	COPY_STARTING,
	COPY_REPLICA,
	COPY_DIVERGED,
	COPY_PRIMARY,
	COPY_BROKEN,
	COPY_UNRESPONSIVE, /* its driver gave no status, so it may be a primary */
};
enum { COPY_STATES = COPY_UNRESPONSIVE + 1 };

/* Never NULL. */
const char *copy_word(enum copy_state state);

/* Another node, as the primary sees it. */
struct replica_report {
	uint64_t member; /* id; 0: this entry and the following are unused */
	uint64_t behind; /* in units of positions; REPLICA_DISCONNECTED: it receives nothing */
	uint32_t lag_ms; /* it has all that the primary had so long before its last status */
	uint32_t permit; /* its `ticket`, if it may be rebuilt; else 0 */
};
static const uint64_t REPLICA_DISCONNECTED = UINT64_MAX;

struct copy_report {
	enum copy_state state; /* with COPY_UNKNOWN the rest is 0 */
	bool is_async;
	bool is_rolled_back; /* it is in the set, and has less than it is known to have had */
	uint32_t data;       /* its id; 0: it has none */
	uint32_t ticket;     /* not 0 from when it needs a rebuild until that is over */
	uint64_t position, durable;
	struct replica_report replicas[COPIES_MAX - 1];
};

enum {
	/* A set without members has only its version and its count. */
	EMPTY_SET_BYTES = 5,
	IN_SYNC_SET_BYTES = EMPTY_SET_BYTES + 20 + 8 * IN_SYNC_MAX,
	COPY_REPORT_BYTES = 26 + 24 * (COPIES_MAX - 1),
};

/* For pages, the state file and a passive witness. Getting returns false for an impossible value;
 * the reader itself notes input that is cut short. */
void in_sync_put(struct writer *writer, const struct in_sync_set *set);
bool in_sync_get(struct reader *reader, struct in_sync_set *set);
void copy_report_put(struct writer *writer, const struct copy_report *report);
bool copy_report_get(struct reader *reader, struct copy_report *report);

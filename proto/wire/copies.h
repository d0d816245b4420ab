/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a node says about its copy of replicated data. proto/replica/ has the rules.
 */
#pragma once

#include <stdint.h>

#include "proto/base/in_sync_set.h"

/* The states of a copy of replicated data, as in failoverd-driver(7). */
enum copy_state {
	COPY_UNKNOWN, /* the copy's driver has not been asked yet */
	COPY_EMPTY,
	COPY_STOPPED,
	COPY_STARTING,
	COPY_REPLICA,
	COPY_DIVERGED,
	COPY_PRIMARY,
	COPY_BROKEN,
	COPY_UNRESPONSIVE, /* the driver gave no status, so the copy may be a primary */
	/* the copy was shut down cleanly as a primary, and has not run since */
	COPY_STOPPED_PRIMARY,
};
enum { COPY_STATES = COPY_STOPPED_PRIMARY + 1 };

/* Returns whether the copy has data, and nothing of it runs. */
static inline bool copy_is_stopped(enum copy_state state)
{
	return state == COPY_STOPPED || state == COPY_STOPPED_PRIMARY;
}

/* Returns the name of a copy's state; never NULL. */
const char *copy_word(enum copy_state state);

/* The replica on another node, as the primary sees it. */
struct replica_report {
	uint64_t member; /* the replica's member id; 0 if this entry and the following are unused */
	/* the replica's lag in positions; REPLICA_DISCONNECTED if it receives nothing */
	uint64_t behind;
	/* the replica has all that the primary had this long before its last status */
	uint32_t lag_ms;
	uint32_t permit; /* the replica's `ticket` if it may be rebuilt or rewound, else 0 */
};
static const uint64_t REPLICA_DISCONNECTED = UINT64_MAX;

struct copy_report {
	enum copy_state state; /* with COPY_UNKNOWN, all other fields are 0 */
	bool is_async;
	/* the copy is in the in-sync set, but has less than it is known to have had */
	bool is_rolled_back;
	/* the copy has no data id, and its driver is sure that it has no user data */
	bool lacks_user_data;
	bool has_kept; /* the driver has kept acknowledged writes aside; see copy_status */
	bool counts_transactions; /* the copy's positions count transactions, not bytes */
	/* the copy asks to leave the set, for an operator's restart or rebuild */
	bool is_withdrawing;
	/* a bit for each of `replicas` that may be rewound; see proto/replica/rewind.c */
	uint8_t rewindable;
	/* a bit for each of `replicas` that has to keep up for a while; see probation.c */
	uint8_t on_probation;
	uint16_t probation_s; /* the longest time that one of them has left, in seconds */
	uint32_t data;        /* the id of the copy's data, or 0 if it has none */
	/* nonzero from when the copy needs a rebuild or rewind until that is over */
	uint32_t ticket;
	uint64_t position, durable;
	struct replica_report replicas[COPIES_MAX - 1];
};

enum { COPY_REPORT_BYTES = 26 + 24 * (COPIES_MAX - 1) + 3 };

/* These encode and decode a copy report. copy_report_get returns false for an impossible value. */
void copy_report_put(struct writer *writer, const struct copy_report *report);
bool copy_report_get(struct reader *reader, struct copy_report *report);

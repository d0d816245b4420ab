/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a node says about its copy of replicated data. proto/replica/ has the rules.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/in_sync_set.h"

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
	COPY_UNRESPONSIVE,    /* its driver gave no status, so it may be a primary */
	COPY_STOPPED_PRIMARY, /* it was shut down cleanly as a primary, and has not run since */
};
enum { COPY_STATES = COPY_STOPPED_PRIMARY + 1 };

/* Whether the copy has data, and nothing of it runs. */
static inline bool copy_is_stopped(enum copy_state state)
{
	return state == COPY_STOPPED || state == COPY_STOPPED_PRIMARY;
}

/* Never NULL. */
const char *copy_word(enum copy_state state);

/* Another node, as the primary sees it. */
struct replica_report {
	uint64_t member; /* id; 0: this entry and the following are unused */
	uint64_t behind; /* in units of positions; REPLICA_DISCONNECTED: it receives nothing */
	uint32_t lag_ms; /* it has all that the primary had so long before its last status */
	uint32_t permit; /* its `ticket`, if it may be rebuilt or rewound; else 0 */
};
static const uint64_t REPLICA_DISCONNECTED = UINT64_MAX;

struct copy_report {
	enum copy_state state; /* with COPY_UNKNOWN the rest is 0 */
	bool is_async;
	bool is_rolled_back;      /* it is in the set, and has less than it is known to have had */
	bool has_kept;            /* as in copy_status */
	bool counts_transactions; /* likewise */
	bool is_withdrawing; /* it asks to leave the set, for an operator's restart or rebuild */
	uint8_t rewindable;  /* a bit for each entry of `replicas`; see proto/replica/rewind.c */
	uint32_t data;       /* its id; 0: it has none */
	uint32_t ticket;     /* not 0 from when it needs a rebuild or a rewind until that is over */
	uint64_t position, durable;
	struct replica_report replicas[COPIES_MAX - 1];
};

enum { COPY_REPORT_BYTES = 26 + 24 * (COPIES_MAX - 1) };

/* As in_sync_put and in_sync_get. */
void copy_report_put(struct writer *writer, const struct copy_report *report);
bool copy_report_get(struct reader *reader, struct copy_report *report);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The in-sync set of a role, which the voters store with its record. proto/replica/ has the rules.
 */
#pragma once

#include <stdint.h>

#include "proto/base/limits.h"

struct reader;
struct writer;

/* The copies that have every acknowledged write. All zero: the role was never seeded. */
struct in_sync_set {
	uint32_t version;  /* counts the changes to the set */
	uint32_t data;     /* the data id of the copies in the set; never 0 if it has members */
	uint32_t lineage;  /* succession_lineage when the set was written */
	uint32_t shrunk_s; /* when the set last lost a member, in Unix time; for display */
	uint64_t floor;    /* a data position that each member of the set has on disk */
	uint64_t members[IN_SYNC_MAX]; /* member ids; unused entries are 0 and come last */
};

uint8_t in_sync_count(const struct in_sync_set *set);
bool in_sync_has(const struct in_sync_set *set, uint64_t member);

enum {
	/* An empty in-sync set is encoded as only its version and its member count. */
	EMPTY_SET_BYTES = 5,
	IN_SYNC_SET_BYTES = EMPTY_SET_BYTES + 20 + 8 * IN_SYNC_MAX,
};

/* These encode and decode an in-sync set for pages, the state file and a passive witness.
 * in_sync_get returns false for an impossible value; the reader itself records truncated input. */
void in_sync_put(struct writer *writer, const struct in_sync_set *set);
bool in_sync_get(struct reader *reader, struct in_sync_set *set);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The in-sync set of a role, which the voters store with its record. proto/replica/ has the rules.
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
	uint32_t lineage;              /* succession_lineage when the set was written */
	uint32_t shrunk_s;             /* when it last lost a member, since 1970; for people */
	uint64_t floor;                /* a position that each member has on disk */
	uint64_t members[IN_SYNC_MAX]; /* ids; the unused are 0, and come last */
};

uint8_t in_sync_count(const struct in_sync_set *set);
bool in_sync_has(const struct in_sync_set *set, uint64_t member);

enum {
	/* A set without members has only its version and its count. */
	EMPTY_SET_BYTES = 5,
	IN_SYNC_SET_BYTES = EMPTY_SET_BYTES + 20 + 8 * IN_SYNC_MAX,
};

/* For pages, the state file and a passive witness. Getting returns false for an impossible value;
 * the reader itself notes input that is cut short. */
void in_sync_put(struct writer *writer, const struct in_sync_set *set);
bool in_sync_get(struct reader *reader, struct in_sync_set *set);

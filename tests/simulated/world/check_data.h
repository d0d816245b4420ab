/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The promises about replicated data, judged by the databases and the disks:
 *   - a copy that starts or is promoted has every acknowledged write, unless it has a newer id,
 *     which only an operator gives;
 *   - a primary that was succeeded acknowledges nothing that its successor lacks;
 *   - a write is acknowledged only when min_copies have it;
 *   - no copy is rebuilt that could be promoted;
 *   - a replica follows only the owner of the newest epoch on its disk;
 *   - in a calm world an asynchronous copy lacks only the writes of a bounded time.
 * These hold whatever an operator has restored or reinstalled, and are never excused:
 *   - no rebuild destroys an acknowledged write that the primary lacks;
 *   - a primary that its node has given up on a hung disk acknowledges nothing alone;
 *   - no plain seed overrules a copy with acknowledged writes;
 *   - a dump is discarded only if an operator on a node has accepted that while it was there;
 *   - data gives way to a new installation only if an operator on a node has insisted.
 */
#pragma once

#include <stdint.h>

#include "tests/simulated/world/database.h"

struct check_request;

enum { DATA_IDS_MAX = 512 };

struct data_check {
	uint16_t id_count;
	uint32_t ids[DATA_IDS_MAX]; /* in the order of their creation */
	uint16_t id_number;         /* of the last primary, from 1; 0: there was none */
	uint8_t primary;            /* the last */
	uint64_t epoch;
	struct writes inherited, acknowledged; /* what it began with; by anybody */
	int64_t acknowledged_at;
	uint64_t restored_to[MEMBERS_MAX]; /* a position, while it lacks writes since */
	uint16_t restored, unnoticed;      /* unnoticed: the backup was not below the floor */
	bool may_reseed;                   /* an operator has accepted a loss, or forced a quorum */
	uint16_t waived;                   /* the hosts whose dumps may be discarded */
	bool is_calm;                      /* no verb fails, and replicas keep up */
	int64_t loss_max;                  /* while it is; 0: none */
	uint64_t takeovers, rebuilds, kept, excused, discarded, blanked;
	uint64_t killed,
	    outlived; /* releases on a hung disk, with and without a kill that worked */
};

void check_created(struct world *world, uint8_t host);
/* A rebuild from `primary` is about to discard the copy of the host. */
void check_destroyed(struct world *world, uint8_t host, uint8_t primary);
void check_typed(struct world *world, const struct check_request *request);
/* An operator has put a dump on the host; a rebuild is about to discard it. */
void check_dumped(struct world *world, uint8_t host);
void check_discarded(struct world *world, uint8_t host);
void check_restored(struct world *world, uint8_t host);
void check_verb(struct world *world, uint8_t host, const struct copy_order *order);
/* Its member has heard a status. */
void check_heard(struct world *world, uint8_t host);
void check_data_start(struct world *world, uint8_t host);
void check_promoted(struct world *world, uint8_t host, uint64_t epoch);
void check_acknowledged(struct world *world, uint8_t host, struct writes writes);

/* What the disk of the host has for the role; all zero: nothing. */
struct record check_stored_record(const struct world *world, uint8_t host);
/* The newest on any disk. */
struct record check_newest_record(const struct world *world);

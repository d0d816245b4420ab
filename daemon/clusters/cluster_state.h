/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The memory of one cluster of a witness. Private to cluster.c and cluster_open.c.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/address.h"
#include "daemon/clusters/agenda.h"
#include "daemon/state/store.h"
#include "proto/member.h"
#include "proto/wire/admission.h"
#include "proto/wire/receipt.h"

struct cluster_site;
struct port;

struct peer_place {
	uint8_t path_count;
	uint16_t port;
	struct address addresses[PATHS_MAX];
};

/* One incarnation of the member. Has room for the largest cluster, of which a small one touches
 * little. */
struct incarnation {
	struct member member;
	struct receipts receipts;
	struct admission admission;
	struct peer_place peers[MEMBERS_MAX];
	struct setup setup;
};

struct cluster {
	struct cluster_site *site; /* borrowed */
	char name[NAME_BYTES];
	struct incarnation *incarnation; /* owned */
	struct store *store;             /* owned */
	/* Of the incarnations before this one: what the store has written up to here is not of
	 * it. */
	uint64_t earlier_generations;
	bool has_begun;        /* its state is on disk */
	bool is_asked_to_join; /* by a file, which goes then */
	bool is_broken;        /* a step broke a rule; it begins anew soon */
	struct agenda_item deadline;
	uint8_t path_count;
	struct port *ports[PATHS_MAX];
	struct cluster *next; /* in the list of closing clusters */
};

/* After a step that changed the durable state, or for the first one. */
void cluster_write_state(struct cluster *cluster);
struct store_hooks cluster_store_hooks(struct cluster *cluster);
/* After a fault of this program, as a daemon of its own would after it was ended by one: knows only
 * the state file. False: not possible now. */
bool cluster_begin_anew(struct cluster *cluster);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One cluster of a witness that has many: the member of it here, its admission, its state file. A
 * cluster shares nothing that another one could fill or damage: sockets, the log and scratch memory
 * are shared, tables and limits are its own. Knows no other cluster.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "config/config.h"
#include "daemon/state/store.h"
#include "daemon/witness/clusters/agenda.h"
#include "proto/base/error.h"
#include "proto/member.h"
#include "proto/state/effect.h"
#include "proto/state/state.h"
#include "proto/wire/admission.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/receipt.h"

/* --- site:
 * What all clusters of a witness have in common.
 */

struct cluster;
struct log;
struct ports;

/* Borrowed until the loop has ended. */
struct cluster_site {
	uv_loop_t *loop;
	struct log *log;
	struct ports *ports;
	struct agenda agenda; /* rings cluster_wake */
	const struct secret_key *secret;
	const char *state_dir;     /* each cluster has a directory there, of its name */
	struct instant pause_told; /* see is_told */
	/* Whose last write may still be under way. A cluster of the same name has to wait for it:
	 * it could take the place of a later one, and an incarnation or a promise be forgotten. */
	struct cluster *closing;
	bool is_awaited; /* somebody does */
	void *context;
	void (*awaited_closed)(void *context); /* called from the loop */
	/* Scratch, of the step under way. */
	struct heartbeat page;
	struct effects effects;
	struct durable durable;
	struct kept kept;
};

struct cluster;
struct cluster_site;
struct port;

/* Begins to vote in the cluster when its state is on disk. Blocks for reading the state. `config`
 * is not needed afterwards; its setup.self is a witness. CODE_TIMEOUT: an earlier cluster of this
 * name is still closing; site->awaited_closed tells when to try again. */
enum code cluster_open(struct cluster **cluster, struct cluster_site *site,
                       const struct config *config, struct error *error);

/* Another configuration of the same cluster. Votes and promises stand. On failure nothing has
 * changed. */
enum code cluster_change(struct cluster *cluster, const struct config *config, struct error *error);

/* A datagram that names this cluster. */
void cluster_receive(struct cluster *cluster, const struct port *port, const struct sockaddr *from,
                     const uint8_t *bytes, size_t length);

/* Its deadline has come; `context` is the cluster. For the agenda of the site. */
void cluster_wake(void *context);

/* Tells the others that this member ends. */
void cluster_leave(struct cluster *cluster);
/* The memory is freed in the loop, when a write that is under way has ended. */
void cluster_close(struct cluster *cluster);

const char *cluster_name(const struct cluster *cluster);

/* For people; borrowed for the turn. */
struct cluster_sources {
	const struct setup *setup;
	const struct member *member;
	const struct admission *admission;
	const char *trouble; /* with the state file, or with this program; NULL: none */
};
struct cluster_sources cluster_sources(const struct cluster *cluster);

/* --- cluster_state:
 * The memory of one cluster of a witness. Private to cluster.c and cluster.c.
 */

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

/* After a fault of this program, as a daemon of its own would after it was ended by one: knows only
 * the state file. False: not possible now. */
bool cluster_begin_anew(struct cluster *cluster);

/* --- table:
 * The clusters of a witness by what their datagrams call them.
 */

struct cluster;

struct table_row {
	uint64_t id;
	struct cluster *cluster; /* borrowed */
};

struct table {
	struct table_row *rows; /* owned; ascending */
	size_t count, room;
};

/* NULL: there is none. */
struct cluster *table_find(const struct table *table, uint64_t id);
/* The id is new. CODE_SYSTEM: out of memory. */
enum code table_add(struct table *table, uint64_t id, struct cluster *cluster, struct error *error);
/* Harmless if there is none. */
void table_remove(struct table *table, uint64_t id);
void table_free(struct table *table);

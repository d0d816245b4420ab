/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One cluster on a witness of many: its member, its admission and its state file. Clusters share
 * sockets, the log and scratch memory, but no table or limit that one could exhaust for another.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "config/config.h"
#include "daemon/peers/bulletin.h"
#include "daemon/state/store.h"
#include "daemon/witness/agenda.h"
#include "proto/base/error.h"
#include "proto/member.h"
#include "proto/state/effect.h"
#include "proto/state/snapshot_state.h"
#include "proto/wire/admission.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"

struct cluster;
struct log;
struct ports;

/* What all clusters share. Borrowed until the loop has ended. */
struct cluster_context {
	uv_loop_t *loop;
	struct log *log;
	struct ports *ports;
	struct agenda agenda; /* calls cluster_wake for a cluster that is due */
	const struct secret_key *secret;
	const char *state_dir; /* has a subdirectory for each cluster, named after it */
	/* when a pause of this process was last logged; see is_logged */
	struct instant pause_logged_at;
	/* Clusters whose last write may still be under way. A new cluster of the same name must
	 * wait: that write could replace a later one, and an incarnation or a promise would be
	 * forgotten. */
	struct cluster *closing;
	bool is_awaited; /* a new cluster is waiting for one that is closing */
	void *context;
	void (*awaited_closed)(void *context); /* called from the loop when that wait is over */
	/* Scratch space for the step in progress. */
	struct heartbeat page;
	struct effects effects;
	struct durable durable;
	struct kept kept;
};

struct cluster;
struct cluster_context;
struct port;

/* Opens a cluster, which starts voting once its state is on disk. Blocks to read the state.
 * `config`, whose setup.self is a witness, is not needed afterwards. Returns CODE_TIMEOUT if an
 * earlier cluster of this name is still closing; retry after site->awaited_closed. */
enum code cluster_open(struct cluster **cluster, struct cluster_context *context,
                       const struct config *config, struct error *error);

/* Applies a new configuration of the same cluster; votes and promises remain. On failure nothing
 * has changed. */
enum code cluster_change(struct cluster *cluster, const struct config *config, struct error *error);

/* Handles a received datagram that names this cluster. */
void cluster_receive(struct cluster *cluster, const struct port *port, const struct sockaddr *from,
                     const uint8_t *bytes, size_t length);

/* The agenda's callback for a cluster whose deadline has come; `context` is the cluster. */
void cluster_wake(void *context);

/* Announces to the cluster's other members that this witness is leaving. */
void cluster_leave(struct cluster *cluster);
/* Closes the cluster. Its memory is freed from the loop, once any write in progress has ended. */
void cluster_close(struct cluster *cluster);

const char *cluster_name(const struct cluster *cluster);

/* What the status of a cluster is built from. The pointers are borrowed for this turn of the
 * loop. */
struct cluster_sources {
	const struct setup *setup;
	const struct member *member;
	const struct admission *admission;
	const struct bulletin *bulletin;
	const char *trouble;       /* a problem with the state file or this program, or NULL */
	const char *why_path_down; /* why the first failed path is down; NULL if all are up */
};
struct cluster_sources cluster_sources(const struct cluster *cluster);

struct cluster_context;
struct port;

/* --- the clusters by the id in their datagrams */

struct cluster;

struct table_row {
	uint64_t id;
	struct cluster *cluster; /* borrowed */
};

struct table {
	struct table_row *rows; /* owned; sorted by ascending ID */
	size_t count, room;
	struct public_key key; /* the public key of this witness */
};

/* The id of the cluster with this name. */
uint64_t table_id(const struct table *table, const char *name);
/* Returns the cluster with this ID, or NULL if there is none. */
struct cluster *table_find(const struct table *table, uint64_t id);
/* Adds a cluster, whose ID must not be in the table yet. Returns CODE_SYSTEM if memory runs out. */
enum code table_add(struct table *table, uint64_t id, struct cluster *cluster, struct error *error);
/* Removes the cluster with this ID, if the table has one. */
void table_remove(struct table *table, uint64_t id);
void table_free(struct table *table);

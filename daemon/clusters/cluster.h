/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One cluster of a witness that has many: the member of it here, its admission, its state file. A
 * cluster shares nothing that another one could fill or damage: sockets, the log and scratch memory
 * are shared, tables and limits are its own. Knows no other cluster.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "proto/base/error.h"
#include "proto/member.h"
#include "proto/wire/admission.h"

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

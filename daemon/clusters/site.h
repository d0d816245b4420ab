/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What all clusters of a witness have in common.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "daemon/clusters/agenda.h"
#include "proto/state/effect.h"
#include "proto/state/state.h"
#include "proto/wire/auth.h"
#include "proto/wire/heartbeat.h"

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

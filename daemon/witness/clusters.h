/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker of a witness that serves many clusters.
 *
 *   struct clusters
 *   ├─ site                 what the clusters share: loop, log, sockets, key, scratch memory
 *   ├─ files                the directory of configuration files
 *   │  └─ cluster           one for each: member, admission, state file
 *   ├─ table                the clusters by the id in their datagrams
 *   └─ control              the socket for `failoverd status`
 *
 * Nothing here can outlive a lease, so the guard only restarts this process when it dies or hangs.
 * Then the member of each cluster abstains for a promise, as after a reboot.
 */
#pragma once

#include "config/load.h"
#include "daemon/io/log.h"
#include "proto/base/error.h"
#include "proto/wire/auth.h"

struct guard_channel;
struct shared_memory;
struct clusters;

struct clusters_settings {
	const char *directory; /* holds the configuration files; all three paths are borrowed */
	const char *state_dir, *run_dir;
	const struct secret_key *secret; /* copied; the caller wipes its own copy */
	const struct public_key *public; /* copied */
	enum log_level log_level;
	struct shared_memory *memory; /* borrowed until clusters_close */
	struct guard_channel *guard;  /* clusters_open takes ownership */
};

/* Opens the witness of many clusters. Blocks. On failure nothing is left open. */
enum code clusters_open(struct clusters **witness, const struct clusters_settings *settings,
                        struct error *error);
/* Runs the event loop until the witness is asked to stop. */
void clusters_run(struct clusters *witness);
void clusters_close(struct clusters *witness);

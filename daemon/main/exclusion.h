/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a second daemon of one member from starting. The lock file only excludes a daemon with the
 * same run directory. A daemon with another run directory would take the addresses of the running
 * daemon for orphans, overwrite its state, and leave a closed packet gate behind. The member's UDP
 * port is the same for both, so it is checked before anything is changed.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"

/* Waits for up to three seconds until the UDP ports of this member are free, since a daemon may be
 * exiting. Returns CODE_EXISTS if a port is still in use, and CODE_OK in all other cases. */
enum code exclusion_await_ports(const struct config *config, struct error *error);

/* Waits for up to three seconds until no guard has the lock in `run_dir`. Returns CODE_EXISTS if a
 * guard still has it, and CODE_OK in all other cases. Call this before exclusion_worker_lives,
 * which would take the worker of an exiting daemon for a worker to continue with. */
enum code exclusion_await_exit(const char *run_dir, struct error *error);

/* Takes the guard's lock in `run_dir` for as long as this process lives. Returns CODE_EXISTS if
 * another daemon has the lock or the port; blocks for up to three seconds first, since that daemon
 * may be exiting. `config` is NULL for a witness of many clusters, which binds its ports before it
 * changes anything. */
enum code exclusion_lock(const char *run_dir, const struct config *config, struct error *error);

/* Returns whether a worker is still alive in `run_dir`. If so, a new guard replaces one that has
 * died. */
bool exclusion_worker_lives(const char *run_dir);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a second daemon of one member from starting. The lock file only excludes a daemon with the
 * same run directory. A daemon with another run directory would take the addresses of the running
 * daemon for orphans, overwrite its state, and leave a closed packet gate behind. So the member's
 * UDP port and its state directory are checked, too, before anything is changed. Neither is enough
 * by itself: an edit can change the port, and a trial can use a copy of the state.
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

/* Locks the state directory for as long as this process lives. Waits for up to three seconds if
 * another process has locked it, and then returns CODE_EXISTS. Returns CODE_OK in all other
 * cases. */
enum code exclusion_lock_state(const char *state_dir, struct error *error);

/* Takes the guard's locks on `run_dir` and `state_dir` for as long as this process lives. Returns
 * CODE_EXISTS if another daemon has one of the locks or the port; blocks for a few seconds first,
 * since that daemon may be exiting. `config` is NULL for a witness of many clusters, which binds
 * its ports before it changes anything. */
enum code exclusion_lock(const char *run_dir, const char *state_dir, const struct config *config,
                         struct error *error);

/* Returns whether a worker is still alive in `run_dir`. If so, a new guard replaces one that has
 * died. */
bool exclusion_worker_lives(const char *run_dir);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The permits: which commands the starter may run for the worker, and which processes it may
 * signal. They outlast reloads and crashes in the run directory, in a file that the daemon's
 * account can remove but neither write nor forge. Only permits_open blocks or allocates.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/child.h"
#include "proto/base/error.h"

/* The digest of a permitted command or unit. */
struct permit {
	uint8_t bytes[16];
};

enum permit_term {
	PERMIT_UNTIL_RELOAD,
	PERMIT_UNTIL_REBOOT, /* for stopping what a later configuration no longer has */
};

struct permits;

/* Returns whether this process can act as other users although its account cannot. If not, the
 * permits protect nothing, and are kept in an ordinary file. */
bool permits_are_protected(void);

/* Maps the permits of `run_dir`. A file that cannot be trusted is replaced with an empty file. Call
 * this before there are threads. */
enum code permits_open(struct permits **permits, const char *run_dir, struct error *error);
/* Opens the permits of `run_dir` without changing any file. Returns empty permits in memory if none
 * can be trusted, and NULL if out of memory. */
struct permits *permits_find(const char *run_dir);
void permits_close(struct permits *permits); /* accepts NULL */

/* Withdraws the permits that last until a reload. */
void permits_expire(struct permits *permits);
/* Adds a permit. If there is no room, it replaces the permit that was least recently added. */
void permits_add(struct permits *permits, struct permit permit, enum permit_term term);
bool permits_have(const struct permits *permits, struct permit permit);

/* Permits killing the processes of this service, until the next reboot. */
void permits_add_unit(struct permits *permits, const char *unit);
bool permits_have_unit(const struct permits *permits, const char *unit);

/* Records a process that the starter has created, and with it the process's session. */
void permits_add_child(struct permits *permits, int64_t pid);
/* Returns whether the daemon started this process or, for a negative number, this process group. */
bool permits_have_process(const struct permits *permits, int64_t pid);
/* Returns whether guard_host_try_kill would kill only processes that the daemon started. */
bool permits_have_child(const struct permits *permits, const struct child_id *id);

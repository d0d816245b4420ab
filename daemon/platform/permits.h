/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The permits: which commands the worker may have started, and which processes it may have
 * signalled. They outlast reloads and crashes in the run directory, in a file that the daemon's
 * account can remove but neither write nor forge. Only permits_open blocks or allocates.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/platform/child.h"
#include "proto/base/error.h"

/* The digest of what is permitted. */
struct permit {
	uint8_t bytes[16];
};

enum permit_term {
	PERMIT_UNTIL_RELOAD,
	PERMIT_UNTIL_REBOOT, /* for stopping what a later configuration no longer has */
};

struct permits;

/* Whether this process can act as other users although its account cannot. If not, the permits
 * protect nothing, and their file is an ordinary one. */
bool permits_are_protected(void);

/* Maps those of `run_dir`, or makes an empty file in place of one that cannot be trusted. Call it
 * before there are threads. */
enum code permits_open(struct permits **permits, const char *run_dir, struct error *error);
/* Changes no file. Empty permits in memory if there are none to be trusted; NULL: out of memory. */
struct permits *permits_find(const char *run_dir);
void permits_close(struct permits *permits); /* accepts NULL */

/* Withdraws those that last until a reload. */
void permits_expire(struct permits *permits);
/* If there is no room, it replaces the one that has not been added for longest. */
void permits_add(struct permits *permits, struct permit permit, enum permit_term term);
bool permits_have(const struct permits *permits, struct permit permit);

/* The processes of this service may be killed, until the reboot. */
void permits_add_unit(struct permits *permits, const char *unit);
bool permits_have_unit(const struct permits *permits, const char *unit);

/* Notes a process that the starter has made, and so its session. */
void permits_add_child(struct permits *permits, int64_t pid);
/* Whether the daemon started this process or, for a negative number, this process group. */
bool permits_have_process(const struct permits *permits, int64_t pid);
/* Whether guard_host_strike would hit only such processes. */
bool permits_have_child(const struct permits *permits, const struct child_id *id);

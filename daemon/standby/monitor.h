/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The two things that a standby does with one resource: monitor that it is down, and check that it
 * could start. Each runs in a process or a thread, never in the loop. standby.c decides when.
 */
#pragma once

#include <stdbool.h>

#include "daemon/resource/kinds/script_command.h"
#include "daemon/resource/resource.h"

struct monitor;

struct monitor_settings {
	struct resource *resource; /* this and the next: borrowed until closed */
	const struct account *account;
	void *context;
	/* From the loop, for each answer, and so repeatedly for the same. */
	void (*found)(void *context, enum monitor_finding finding);
};

/* NULL: out of memory. Starts nothing. */
struct monitor *monitor_open(const struct monitor_settings *settings);
/* Ends what is late, and starts what is due; a process only if `may_start`. True: it started one.
 * To be called at least once a second while the resource should be down. */
bool monitor_turn(struct monitor *monitor, struct instant now, bool may_start);
/* Discards the answer that is under way, and asks again from `due` on. Only writes to memory: the
 * process is killed by the next monitor_turn. */
void monitor_reset(struct monitor *monitor, struct instant due);
/* Asks as soon as possible, unless an answer is under way or a unit is being followed. */
void monitor_hasten(struct monitor *monitor);
/* Whether a `status` runs, or is being killed. */
bool monitor_is_busy(const struct monitor *monitor);
/* Whether a unit is being followed, so that its last answer still holds. */
bool monitor_is_current(const struct monitor *monitor);
/* Kills what runs. Accepts NULL. */
void monitor_close(struct monitor *monitor);

/* --- prerequisites: the unit or agent is installed, or the `standby` command succeeds */

struct basis;

/* The roles of this node that cannot start unless config->resources[resource] has its basis. */
uint64_t basis_roles(const struct config *config, uint8_t resource);

/* `resource` has one, and is borrowed until closed. May block to look up its user. NULL: out of
 * memory. `concluded` is called whenever a search has a result. */
struct basis *basis_open(const struct resource *resource, void (*concluded)(void *context),
                         void *context);
bool basis_is_command(const struct basis *basis);
/* Whether it is a command that has not answered since basis_open or basis_reset. */
bool basis_is_unanswered(const struct basis *basis);
/* Of the next search, or while one is under way of its time limit. */
struct instant basis_due(const struct basis *basis);
bool basis_is_sought(const struct basis *basis);
/* At basis_due: begins a search, or kills the one under way. */
void basis_seek(struct basis *basis, struct instant now);
/* Likewise if it is due; a search begins only if `may_start`. True: one has begun. */
bool basis_turn(struct basis *basis, struct instant now, bool may_start);
/* Forgets what is missing, and does not search before `due`. */
void basis_reset(struct basis *basis, struct instant due);
/* What is missing, for people; "": nothing is known to be. Borrowed. */
const char *basis_lack(const struct basis *basis);
/* Kills a search that is under way. Accepts NULL. */
void basis_close(struct basis *basis);

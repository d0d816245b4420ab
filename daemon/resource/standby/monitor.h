/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The two things that a standby does with one resource: monitor that it is down, and check that it
 * could start. Each check runs in a process or a thread, never in the event loop. standby.c decides
 * when.
 */
#pragma once

#include "daemon/child/poller.h"
#include "daemon/resource/kinds/script_command.h"
#include "daemon/resource/resource.h"

struct monitor;

struct monitor_settings {
	struct resource *resource; /* borrowed until monitor_close, as is `account` */
	const struct account *account;
	bool is_blind; /* there is nothing to ask, so each check finds the resource down */
	void *context;
	/* Called from the event loop for each answer, even if the finding has not changed. */
	void (*found)(void *context, enum monitor_finding finding);
};

/* Creates a monitor without starting anything. Returns NULL if out of memory. */
struct monitor *monitor_open(const struct monitor_settings *settings);
/* Kills a check that was discarded and, if `may_start`, starts a check that is due. Returns true if
 * it started a process. Must be called at least once a second while the resource should be down. */
bool monitor_turn(struct monitor *monitor, bool may_start);
/* Discards the result of the running check, and schedules the next check for `due`. Only writes to
 * memory: the process is killed by the next monitor_turn. */
void monitor_reset(struct monitor *monitor, struct instant due);
/* Schedules a check as soon as possible, unless a check is running or a unit is being followed. */
void monitor_hasten(struct monitor *monitor);
/* Returns whether a `status` command is running or being killed. */
bool monitor_is_busy(const struct monitor *monitor);
/* Returns whether a unit is being followed continuously, so that the monitor's last answer still
 * holds. */
bool monitor_is_current(const struct monitor *monitor);
/* Frees the monitor and kills its process. Accepts NULL. */
void monitor_close(struct monitor *monitor);

/* --- prerequisites: the unit or agent is installed, or the `standby` command succeeds */

struct basis;

/* Returns the roles of this node that cannot start unless the prerequisites of
 * config->resources[resource] are met. */
uint64_t basis_roles(const struct config *config, uint8_t resource);

/* Creates the prerequisite check of `resource`, which must have a prerequisite and is borrowed
 * until basis_close. `concluded` is called whenever a check has a result. May block to look up the
 * resource's user. Returns NULL if out of memory. */
struct basis *basis_open(const struct resource *resource, void (*concluded)(void *context),
                         void *context);
bool basis_is_command(const struct basis *basis);
/* Returns whether the prerequisite is a `standby` command that has not answered since basis_open or
 * basis_reset. */
bool basis_is_unanswered(const struct basis *basis);
/* Returns the poller of the check, which takes turns. It is borrowed until basis_close. */
struct poller *basis_poller(const struct basis *basis);
/* Forgets any missing prerequisite, and delays the next check until `due`. */
void basis_reset(struct basis *basis, struct instant due);
/* Returns a human-readable text (borrowed) that says which prerequisite is missing, or "" if none
 * is known to be. */
const char *basis_lack(const struct basis *basis);
/* Frees the prerequisite check, and kills it if it is running. Accepts NULL. */
void basis_close(struct basis *basis);

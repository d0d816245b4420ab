/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs `notify_state` of a role whenever this node enters another state in it: one command at a
 * time for each role, in order. Unlike a notice, a state is never delivered late: a new worker
 * drops what was waiting, and reports the present state if that was not the last one delivered.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/readiness/host_role.h"
#include "proto/base/error.h"

struct handover;
struct states;

struct states_settings {
	uv_loop_t *loop;
	const struct config *config; /* all pointers are borrowed until closed */
	const struct host_role *roles;
	struct log *log;
	struct handover *handover;
	void *context;
	/* Lets a release end that states_hold_release has held. Called from the event loop. */
	void (*released)(void *context, uint8_t role, uint64_t epoch);
};

/* Prepares the notify_state commands, and blocks to look up their user. Leaves *states alone if no
 * role of this node has such a command. */
enum code states_open(struct states **states, const struct states_settings *settings,
                      struct error *error);
/* Checks the roles for changes of state and queues them. Starts no process and does not block.
 * Accepts NULL. */
void states_update(struct states *states, bool is_leaving);
/* Holds the end of a role's release until its commands have run, for a few seconds at most, so that
 * the next owner does not begin while this node still acts as the owner. Returns false, and ends
 * an earlier hold, unless `may_wait` and a command is pending. Accepts NULL. */
bool states_hold_release(struct states *states, uint8_t role, uint64_t epoch, bool may_wait);
/* How the last command of the role failed, or "" if it succeeded. The text is redacted, and
 * borrowed until the loop turns. Accepts NULL. */
const char *states_failure(const struct states *states, uint8_t role);
/* If the role's last command failed, makes the next states_update report the present state again.
 * Accepts NULL. */
void states_retry(struct states *states, uint8_t role);
/* Whether a command runs or waits. Accepts NULL. */
bool states_are_pending(const struct states *states);
/* Kills the commands that run; the next worker reports again. Accepts NULL. */
void states_close(struct states *states);

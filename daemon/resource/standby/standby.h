/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a node does about the units, scripts and agents of the roles that it does not own.
 *
 * Monitors tell the reconciler whether such a resource runs here, starting as soon as a release has
 * stopped it. What the reconciler does about a stray (proto/resource/stray.c) is reported through
 * strays.h. A resource whose footprint (resource/footprint.h) has a running container, or that
 * owes a stop since the host went down, is a stray whatever its monitor says.
 *
 * If a unit or agent is missing, the node is not ready, so no planned move stops the role in vain.
 * This never affects an owner, and never keeps a role down: the last remaining node may always try
 * to start the role. A node whose `standby` command fails, or has not answered yet, may not try.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/readiness/host_role.h"
#include "daemon/resource/engine/runner.h"
#include "daemon/resource/standby/strays.h"
#include "proto/base/error.h"
#include "proto/member.h"

struct standby;

struct standby_settings {
	const struct config *config; /* borrowed until standby_close, like all these pointers */
	const struct member *member;
	struct runner *runner;
	struct strays *strays;
	struct handover *handover;
	struct log *log;
	const char *run_dir;
	uv_loop_t *loop;
	void *context;
	fitness_hook *fitness; /* reports this node's fitness; called by standby_report */
};

/* Starts watching the standby resources. Leaves *standby unchanged if there is nothing to watch.
 * May block to look up users. */
enum code standby_open(struct standby **standby, const struct standby_settings *settings,
                       struct error *error);
/* Applies changes of this node's claims. Must be called after strays_update, and before a role is
 * started. Only writes to memory. Accepts NULL. */
void standby_update(struct standby *standby);
/* Calls the `fitness` callback if results have changed. Must be called outside a step of the
 * member. Accepts NULL. */
void standby_report(struct standby *standby);
/* Returns how long a shutdown should wait so that each stray gets one stop attempt and its result,
 * or zero if no stray is waiting for that. Accepts NULL. */
struct span standby_stop_limit(const struct standby *standby);
/* Logs an error for each stray that the daemon leaves behind as it exits. Accepts NULL. */
void standby_log_remaining(const struct standby *standby);
/* Delays new monitor and prerequisite checks until `until`, because they would hold up a takeover.
 * Accepts NULL. */
void standby_pause(struct standby *standby, struct instant until);
/* Kills the monitors. Accepts NULL. */
void standby_close(struct standby *standby);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a node does about the units, scripts and agents of the roles that it does not own.
 *
 * Monitors tell the reconciler whether one runs here, as soon as a release has stopped it. What the
 * reconciler does about such a stray (proto/resource/stray.c) is reported through strays.h.
 *
 * If a unit or agent is missing, the node is not ready, so no planned move stops the role in vain.
 * This never affects an owner, and never keeps a role down: the last node that is left may always
 * try. A node whose `standby` command fails, or has not answered yet, may not.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/resource/engine/runner.h"
#include "daemon/standby/strays.h"
#include "daemon/state/host_role.h"
#include "proto/base/error.h"
#include "proto/member.h"

struct standby;

struct standby_settings {
	const struct config *config; /* this and the others: borrowed until closed */
	const struct member *member;
	struct runner *runner;
	struct strays *strays;
	struct handover *handover;
	struct log *log;
	const char *run_dir;
	uv_loop_t *loop;
	void *context;
	fitness_hook *fitness; /* called by standby_report */
};

/* Leaves *standby alone if there is nothing to watch. May block to look up users. */
enum code standby_open(struct standby **standby, const struct standby_settings *settings,
                       struct error *error);
/* After strays_update, and before a role is started. Writes to memory and nothing else. Accepts
 * NULL. */
void standby_update(struct standby *standby);
/* Calls the hook `fitness` if results have changed. Call it outside a step. Accepts NULL. */
void standby_report(struct standby *standby);
/* For a shutdown: how long the strays may take in all to have one stop each, and its result. Zero:
 * none is still to have that. Accepts NULL. */
struct span standby_stop_limit(const struct standby *standby);
/* Logs an error for each stray that the daemon leaves behind as it exits. Accepts NULL. */
void standby_log_remaining(const struct standby *standby);
/* No monitor or search is started before `until`: it would hold up a takeover. Accepts NULL. */
void standby_pause(struct standby *standby, struct instant until);
/* Kills the monitors. Accepts NULL. */
void standby_close(struct standby *standby);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Dry runs of the commands that go through the cluster. A request with "dry_run" follows the path
 * of the real request up to the point where that would become an event, so names, permissions and
 * most refusals are the same. The reply is {"ok": true, "lines": [SENTENCE, ...]}. Nothing here
 * changes anything.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/control/call.h"
#include "daemon/control/verdict_text.h"

/* Replies with what the command would do. If the command would get a verdict that the caller can
 * put into words, fills in *answer and returns false without replying. */
bool dry_run_command(const struct call *call, const struct answer_about *about,
                     struct answer *answer);
/* These reply to the dry run of `maintenance`: the first for a role or resource that is up, the
 * second for the whole cluster. */
void dry_run_maintenance(const struct call *call);
void dry_run_disarm(const struct call *call);

/* --- for the parts of a dry run */

struct dry_run {
	const struct call *call; /* `call`, `member` and `setup` are borrowed */
	const struct member *member;
	const struct setup *setup;
	struct instant now;
	uint16_t cleared; /* the nodes that the same `clear` handles first, from request->members */
	cJSON *lines;     /* the sentences of the reply so far */
};

/* Returns the roles that `node` owns, as a bit for each index in setup.roles. */
uint64_t dry_run_roles_on(const struct dry_run *run, uint8_t node);

/* These add sentences about what a stop or a restart would do to the role's resources on `owner`.
 * The second returns false if there is nothing to restart. */
void dry_run_stopped_resources(const struct dry_run *run, uint8_t role, uint8_t owner);
bool dry_run_restarted_resources(const struct dry_run *run, uint8_t role, uint8_t owner);
/* These add sentences about what would happen to the role's resources: after `clear` on any node,
 * and when a maintenance begins or ends. */
void dry_run_retried_resources(const struct dry_run *run, uint8_t role, uint8_t node);
void dry_run_maintained_resources(const struct dry_run *run, uint8_t role, uint8_t owner);

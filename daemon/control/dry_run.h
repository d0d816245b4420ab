/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Dry runs of the commands that go through the cluster. A request with "dry_run" takes the way of
 * the real one up to the point where that becomes an event, so names, rights and most refusals are
 * the same. The reply is {"ok": true, "lines": [SENTENCE, ...]}. Nothing here changes anything.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/control/handlers.h"
#include "daemon/control/verdict_text.h"

/* Replies, unless the command would get a verdict that the caller has the sentence for. Then it
 * returns false, and fills in *answer. */
bool dry_run_command(const struct call *call, const struct answer_about *about,
                     struct answer *answer);
/* These reply for a `maintenance` that names something which is up, and for that of the cluster. */
void dry_run_maintenance(const struct call *call);
void dry_run_disarm(const struct call *call);

/* --- for the parts of a dry run */

struct dry_run {
	const struct call *call; /* borrowed, as are the next two */
	const struct member *member;
	const struct setup *setup;
	struct instant now;
	uint16_t cleared; /* the nodes that the same `clear` deals with first: request->members */
	cJSON *lines;     /* the sentences so far */
};

/* The roles that `node` owns, a bit for each index in setup.roles. */
uint64_t dry_run_roles_on(const struct dry_run *run, uint8_t node);

/* Each adds what the command would do to the resources of the role on `owner`. False: a restart
 * would find nothing to restart. */
void dry_run_stopped_resources(const struct dry_run *run, uint8_t role, uint8_t owner);
bool dry_run_restarted_resources(const struct dry_run *run, uint8_t role, uint8_t owner);
/* Likewise for `clear` on any node, and for a maintenance that begins or ends. */
void dry_run_retried_resources(const struct dry_run *run, uint8_t role, uint8_t node);
void dry_run_maintained_resources(const struct dry_run *run, uint8_t role, uint8_t owner);

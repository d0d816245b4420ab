/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Where the roles will be once all members have a new file: fills the input of the scheduler from
 * that file and a status document, and runs it.
 */
#pragma once

#include "daemon/base/buffer.h"
#include "proto/policy/scheduler.h"
#include "tools/status_types.h"

struct reload_schedule {
	struct schedule schedule; /* points to `order`, so it cannot be copied */
	uint8_t order[ROLES_MAX];
	const struct status *status; /* borrowed */
};

/* Computes on which node each role will run under the setup `after`. The result borrows `after` and
 * `status`. Does not block, and cannot fail. */
void reload_schedule_make(struct reload_schedule *out, const struct setup *after,
                          const struct status *status);

/* Returns a bit mask of the roles that no node could start. */
uint64_t reload_schedule_unplaced(const struct reload_schedule *made);
/* Appends why a role gets no node, as in "no node can take it; beta: paused". */
void reload_schedule_explain(const struct reload_schedule *made, uint8_t role, struct buffer *out);
/* Whether the role has an owner, and will be stopped there. */
bool reload_schedule_stops(const struct reload_schedule *made, uint8_t role);
/* Whether the role has replicated data, and no in-sync set. */
bool reload_schedule_awaits_seed(const struct reload_schedule *made, uint8_t role);
/* Appends a warning clause if the node that the role gets is not ready under the current file. */
void reload_schedule_warn(const struct reload_schedule *made, uint8_t role, struct buffer *out);

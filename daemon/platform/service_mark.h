/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What tells the stop commands of a service from its other processes without asking its manager:
 * the manager starts them after the service was last seen up. Records and the ledger keep it in the
 * child_id that has the name of the service.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/child.h"
#include "proto/base/clock.h"

/* All zero: it has no stop commands, or was not seen up. */
struct service_mark {
	struct instant up_at;
	int64_t main_pid; /* at that time; 0: it had none */
};

static inline struct service_mark service_mark_of(const struct child_id *id)
{
	const bool is_valid = id->started < (uint64_t)INSTANT_NEVER.ns;
	return (struct service_mark){{is_valid ? (int64_t)id->started : 0}, id->pid};
}

static inline void service_mark_put(struct service_mark mark, struct child_id *id)
{
	id->started = (uint64_t)mark.up_at.ns;
	id->pid = mark.main_pid;
}

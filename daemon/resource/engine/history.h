/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the reconciler leaves to the next worker in the hand-over record: the restarts, the failure
 * and the maintenance of each instance, and the maintenance of each role. A saved value counts only
 * for the ownership during which it was saved.
 */
#pragma once

#include "daemon/io/handover.h"
#include "daemon/resource/engine/maintenance.h"
#include "daemon/resource/engine/table.h"

/* The lease under which a value was saved. Both are 0 if the instance had no role here. */
struct ownership {
	uint64_t role, epoch;
};

struct saved_history {
	uint64_t program; /* Another program under the same name has no history. */
	uint64_t edition; /* changes with any edit of the instance's roles */
	struct ownership ownership;
	struct instance_history history;
	char detail[DETAIL_BYTES], last_failure[DETAIL_BYTES];
};

/* What history_adopt has found. The arrays are owned, and all zero at first. */
struct histories {
	struct saved_history *saved;     /* by instance of the file; as it was last saved */
	struct maintenance *of_instance; /* by instance of the file */
	struct maintenance *of_role;
};

/* Fails only for lack of memory. history_close follows in either case. */
enum code history_open(struct histories *histories, const struct table *table, struct error *error);
void history_close(struct histories *histories);

/*
 * Does the steps 1 to 3 of proto/resource/adoption.h, except for INPUT_ENABLE. It adopts the roles
 * that have an epoch in cleaning->asked->adopted, and returns their run records in the all-zero
 * *records. Blocks on the run directory, and fails if that cannot be read.
 */
enum code history_adopt(struct histories *histories, struct table *table,
                        const struct cleaning *cleaning, struct run_records *records,
                        struct error *error);
/* Saves the instance of this resource if it has changed. Does no I/O. */
void history_save(struct histories *histories, const struct table *table,
                  const struct resource *resource);
void history_save_role(const struct histories *histories, const struct table *table,
                       struct handover *record, uint8_t role);

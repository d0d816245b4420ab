/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The reconciler state that the hand-over record passes to the next worker: the restart count, the
 * failure and the maintenance of each instance, and the maintenance of each role. A saved value is
 * valid only for the ownership (role and epoch) during which it was saved.
 */
#pragma once

#include "daemon/io/handover.h"
#include "daemon/resource/engine/maintenance.h"
#include "daemon/resource/engine/table.h"

/* The lease under which a value was saved. Both fields are 0 if the instance had no role here. */
struct ownership {
	uint64_t role, epoch;
};

struct saved_history {
	/* digest of the resource's program; a changed program starts without a history */
	uint64_t program;
	uint64_t edition; /* a digest that changes with any edit of the instance's roles */
	struct ownership ownership;
	struct instance_history history;
	char detail[DETAIL_BYTES], last_failure[DETAIL_BYTES];
};

/* The histories and maintenances, as history_adopt restores them. The arrays are owned, and are
 * initially all zero. */
struct histories {
	struct saved_history *saved;     /* the last saved history of each configured instance */
	struct maintenance *of_instance; /* the maintenance of each configured instance */
	struct maintenance *of_role;
};

/* Allocates the histories. Fails only if out of memory. history_close must be called even after a
 * failure. */
enum code history_open(struct histories *histories, const struct table *table, struct error *error);
void history_close(struct histories *histories);

/*
 * Performs steps 1 to 3 of proto/resource/adoption.h, except for INPUT_ENABLE. Adopts the roles
 * that have an epoch in cleaning->asked->adopted, and returns their run records in *records, which
 * must be all zero. Blocks on the run directory, and fails if the directory cannot be read.
 */
enum code history_adopt(struct histories *histories, struct table *table,
                        const struct cleaning *cleaning, struct run_records *records,
                        struct error *error);
/* Saves the history of the resource's instance if it has changed. Does no I/O. */
void history_save(struct histories *histories, const struct table *table,
                  const struct resource *resource);
void history_save_role(const struct histories *histories, const struct table *table,
                       struct handover *record, uint8_t role);

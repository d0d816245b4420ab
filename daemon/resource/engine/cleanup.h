/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Startup cleanup: finds and stops what an earlier worker left on this host, before there is a
 * runner.
 */
#pragma once

#include "config/config.h"
#include "daemon/resource/engine/table.h"
#include "daemon/resource/leftover.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"
#include "proto/base/error.h"

/* The roles of which a process or a script may run on this host. */
struct cleanup_remains {
	uint8_t count;
	struct {
		uint64_t role;  /* its id */
		uint64_t epoch; /* never 0 */
		char name[NAME_BYTES];
	} roles[ROLES_MAX];
};
/* By the records in the run directory, after cleanup_invalid_records. Blocks. */
void cleanup_find_remains(const char *run_dir, struct cleanup_remains *remains);

/* Replaces each record that is damaged, of another version or possibly forged by one that the
 * daemon can adopt; see cleanup.h. Ignores `adopted`. Blocks. */
enum code cleanup_invalid_records(const struct cleanup_options *cleaning, struct error *error);

/*
 * Stops what an earlier worker left on this host: every configured virtual address on its
 * interface, and every process or script recorded in the run directory. What runs for a role that
 * will be adopted is left alone, whatever the configuration says now: see runner_adopt. Blocks for
 * as long as a script's `stop` takes; called before the loop runs and before the first heartbeat.
 * Failure to stop something is an error, and the caller must not continue, because its first
 * heartbeat would free promises. With `adopted`, that leftover is recorded as unknown, and a second
 * call succeeds if its role is adopted.
 */
enum code cleanup_run(const struct cleanup_options *cleaning, struct error *error);

/*
 * An unknown leftover may be running and cannot be stopped from here: its record is damaged, of
 * another version or possibly forged, or stopping it has failed. It gets a record without commands
 * or process ids, and is adopted as an orphan whose stop fails until an operator clears
 * it.
 */

/* Has no `end`. */
extern const struct resource_part unknown_parts[];
/* This kind is only for orphans, and cannot start. */
extern const struct resource_ops unknown_ops;

/* Fills in what is known of this host. clean_end follows in either case. */
enum code clean_begin(struct cleaning *cleaning, const struct cleanup_options *asked,
                      struct error *error);
void clean_end(struct cleaning *cleaning);
enum { NOT_ADOPTED = UINT8_MAX };
/* The role that adopts the record, or instances_node for what runs everywhere. */
uint8_t clean_adopting_role(const struct cleaning *cleaning, const struct leftover *leftover);
/* The part that this record file describes, regardless of the configuration; NULL: unknown. */
const struct resource_part *clean_part_of(const char *name, const struct leftover *leftover);
/* Stops the scripts in dependency order, or all at once with `force_for`. Removes the records of
 * those that are down, and calls `failed` for the others. Blocks. Fails only if it cannot begin. */
enum code cleanup_scripts(struct cleaning *cleaning, struct run_records *scripts,
                          void (*failed)(struct cleaning *cleaning, const struct run_record *script,
                                         struct error *why),
                          struct error *error);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Startup cleanup: finds and stops what an earlier worker left on this host, before there is a
 * runner.
 */
#pragma once

#include "config/config.h"
#include "daemon/resource/engine/table.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"
#include "proto/base/error.h"

/* The roles that may still have a process or a script running on this host. */
struct cleanup_remains {
	uint8_t count;
	struct {
		uint64_t role;  /* the role's id */
		uint64_t epoch; /* never 0 */
		char name[NAME_BYTES];
	} roles[ROLES_MAX];
};
/* Fills in `remains` from the run records. Must be called after cleanup_invalid_records. Blocks. */
void cleanup_find_remains(const char *run_dir, struct cleanup_remains *remains);

/* Replaces each run record that is damaged, from another version or possibly forged with the record
 * of an unknown orphan, which the daemon can adopt. Ignores cleaning->adopted. Blocks. */
enum code cleanup_invalid_records(const struct cleanup_options *cleaning, struct error *error);

/*
 * Stops what an earlier worker left on this host: every configured virtual address on its
 * interface, and every process or script recorded in the run directory. Resources of a role that
 * will be adopted are left alone, whatever the configuration says now; see runner_adopt. Blocks for
 * as long as a script's `stop` takes; called before the event loop runs and before the first
 * heartbeat.
 *
 * Failure to stop something is an error, and the caller must not continue, because its first
 * heartbeat would free promises. If `adopted` is set, the resource that could not be stopped is
 * recorded as an unknown orphan, and a second call succeeds if its role is adopted.
 */
enum code cleanup_run(const struct cleanup_options *cleaning, struct error *error);

/*
 * An unknown orphan is a resource that may be running and that the daemon cannot stop: its run
 * record is damaged, from another version or possibly forged, or stopping it has failed. It gets a
 * record without commands or process ids, and is adopted as an orphan whose stop fails until an
 * operator clears it.
 */

/* The single part of an unknown orphan. It has no `end` function. */
extern const struct resource_part unknown_parts[];
/* The resource kind of unknown orphans. It cannot be started. */
extern const struct resource_ops unknown_ops;

/* Initializes `cleaning` with what is known about this host. clean_end must be called even after a
 * failure. */
enum code clean_begin(struct cleaning *cleaning, const struct cleanup_options *asked,
                      struct error *error);
void clean_end(struct cleaning *cleaning);
enum { NOT_ADOPTED = UINT8_MAX };
/* Returns the role that adopts the run record, instances_node for a resource that runs everywhere,
 * or NOT_ADOPTED. */
uint8_t clean_adopting_role(const struct cleaning *cleaning, const struct run_record *record);
/* Returns the resource part that the run record `name` describes, regardless of the configuration,
 * or NULL if the part is unknown. */
const struct resource_part *clean_part_of(const char *name, const struct run_record *record);
/* Stops the scripts in dependency order, or all at once with `force_for`. Removes the run records
 * of the scripts that are down, and calls `failed` for the others. Blocks. Fails only if it cannot
 * begin. */
enum code cleanup_scripts(struct cleaning *cleaning, struct run_records *scripts,
                          void (*failed)(struct cleaning *cleaning,
                                         const struct record_entry *script, struct error *why),
                          struct error *error);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an earlier incarnation of the daemon left on this host, before there is a runner. Carried
 * out in cleanup.c.
 */
#pragma once

#include "config/config.h"
#include "daemon/resource/leftover.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"
#include "proto/base/error.h"

struct shared_memory;

/* The roles of which a process or a script may run on this host. */
struct runner_remains {
	uint8_t count;
	struct {
		uint64_t role;  /* its id */
		uint64_t epoch; /* never 0 */
		char name[NAME_BYTES];
	} roles[ROLES_MAX];
};
/* By the records in the run directory, after runner_sift. Blocks. */
void runner_find_remains(const char *run_dir, struct runner_remains *remains);

/* Replaces each record that is damaged, of another version or possibly forged by one that the
 * daemon can adopt; see cleanup.h. Ignores `adopted`. Blocks. */
enum code runner_sift(const struct runner_cleaning *cleaning, struct error *error);

/*
 * Ends what an earlier incarnation of this daemon left on this host: every virtual address of the
 * configuration on its interface, every process or script resource recorded in the run directory.
 * Left alone is what runs for a role that is to be adopted, whatever the configuration says of it
 * now: see runner_review. Blocks, for as long as the `stop` of a script takes; called before the
 * loop runs and before the first heartbeat. Not getting rid of something is an error: the caller
 * must not go on, for its first heartbeat would free promises. With `adopted`, the thing is
 * then recorded as unknown, and a second call succeeds if its role is adopted.
 */
enum code runner_clean(const struct runner_cleaning *cleaning, struct error *error);

/* --- unknown:
 * What may run on this host and cannot be stopped from here: its record is damaged, of another
 * version or possibly forged, or the attempt to end it has failed. It gets a record without
 * commands or process ids, and is adopted as an outgoing resource whose stop fails until an
 * operator clears it.
 */

/* Has no `end`. */
extern const struct resource_part unknown_parts[];
/* Only for outgoing.h: it cannot start. */
extern const struct resource_ops unknown_ops;

/*
 * Records `resource` as unknown and reports `why`. `role` NULL: the one that lists the resource, or
 * else one of the same name. The file `name` in the run directory, unless NULL, is renamed for
 * inspection. Blocks.
 */
enum code unknown_record(const struct runner_cleaning *asked, const struct resource_site *site,
                         const char *name, const char *resource, const char *role, const char *why,
                         struct error *error);

/* --- clean:
 * What the kinds are given to end what an earlier incarnation of this daemon left on this host,
 * before the loop runs. The order is that of cleanup.c; runner.h says when it happens and what is
 * left alone.
 */

/* Fills in what is known of this host. clean_end follows in either case. */
enum code clean_begin(struct cleaning *cleaning, const struct runner_cleaning *asked,
                      struct error *error);
void clean_end(struct cleaning *cleaning);
/* The role of the record, if it is adopted; ROLES_MAX: none. */
uint8_t clean_adopting_role(const struct cleaning *cleaning, const struct leftover *leftover);
/* What the record of that file name is about, whatever the configuration says now; NULL:
 * unknown. */
const struct resource_part *clean_part_of(const char *name, const struct leftover *leftover);

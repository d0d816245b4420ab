/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What kinds need in order to stop the leftovers of an earlier worker. engine/cleanup.c does that
 * before the loop runs.
 */
#pragma once

#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"

struct cleanup_options {
	const struct config *config;
	const char *run_dir;
	struct shared_memory *memory; /* as in struct runner_settings */
	/* By index of config->roles: the epoch of what runner_adopt is to take over, 0: nothing.
	 * NULL: nothing of any role. */
	const uint64_t *adopted;
	/* Not 0: other nodes are about to start the roles. As in a forced release, all scripts are
	 * stopped at once, and a stop that fails is repeated for this long. Not with `adopted`. */
	struct span force_for;
	/* Unless NULL, a leftover whose role finds no room in the configuration is no failure. The
	 * last such one is described here, with its remedy. Needs `adopted`. */
	struct error *unadopted;
	void (*report)(void *context, const char *line); /* gets one line for each thing ended */
	void *context;
};

struct run_records;

struct cleaning {
	const struct cleanup_options *asked;
	const struct config *config;
	struct resource_site site; /* without a loop and a log */
	enum leftover_kind kind;   /* of the records in the current pass */
	bool is_everywhere;        /* likewise: they run everywhere */
	bool is_last;              /* likewise: they are of the parts that need no lease */
	unsigned kinds[2];         /* of those that were seen, a bit each; by is_everywhere */
	struct error doubt; /* about the last record that had to stay; CODE_OK: none had to */
	struct run_records *scripts; /* those that the current pass has found; borrowed */
	size_t adopted_address_count;
	struct address adopted_addresses[CONFIG_RESOURCES_MAX];
};

/* The parts of probes, which any resource can have. */
extern const struct resource_part probe_parts[];
/* The parts of a role's hook (hook.h): `before-start` and `after-stop`, in this order. */
extern const struct resource_part hook_parts[];

/* Something was ended: "process 17: ended". */
void clean_report(const struct cleaning *cleaning, const char *resource, const char *what);

/* For parts that are processes: kills them and what they started. */
enum code clean_child(const struct cleaning *cleaning, const struct leftover *leftover,
                      struct error *error);
/* The same without a report, for monitoring commands: one is nearly always running. */
enum code clean_quietly(const struct cleaning *cleaning, const struct leftover *leftover,
                        struct error *error);

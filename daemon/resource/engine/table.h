/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fills the reconciler's table (proto/resource/instances.h) from the configuration and from the run
 * records. The worker, `cleanup` and the preview of a reload each have such a table.
 */
#pragma once

#include "daemon/resource/orphan.h"
#include "proto/resource/adoption.h"
#include "proto/resource/reconcile.h"

struct table {
	const struct config *config; /* borrowed */
	/* Instance i is config->resources[i]; the instances for run records come after those. In a
	 * role that lists this node, listing l is the role's resource number l. All arrays are
	 * owned. */
	struct instances instances;
	struct reconcile_actions actions;
	/* Maps each configured resource to its instance. A retired role has copies of its
	 * resources; the copy of a shared resource maps to the original. */
	uint8_t instance_of[CONFIG_RESOURCES_MAX];
	uint64_t listed; /* the roles that this node may own */
};

/* Run records, each with what adoption has decided about it. The arrays are owned. */
struct run_records {
	uint16_t count;
	struct record_entry {
		struct run_record record;
		const struct resource_part *part;
		uint8_t role;
	} *all;
	struct adopted_record *adopted; /* filled in by table_load */
};

/* Creates a table in which everything is down. Fails only if out of memory. table_close must be
 * called even after a failure. */
enum code table_open(struct table *table, const struct config *config, struct error *error);
void table_close(struct table *table);
/* Records an input at the current time, without applying the reconciler's rules. */
void table_record(struct table *table, struct reconcile_input input);

/* Appends a copy of the run record, which belongs to `role` or to instances_node. *records must be
 * all zero initially. Returns CODE_TOO_LARGE if the table would have no room. */
enum code records_add(struct run_records *records, const struct run_record *record,
                      const struct resource_part *part, uint8_t role, struct error *error);
void records_clear(struct run_records *records);
/* Loads the run records into the table with adoption_load; call it only once for a table. The
 * instance of record k is config->resource_count + k. Blocks on the run directory. Fails only if
 * out of memory. */
enum code table_load(struct table *table, const struct resource_context *context,
                     struct run_records *records, struct error *error);
/* Returns whether the configured instance keeps a resource that an earlier worker started, so that
 * its kind has to adopt that resource. */
bool table_keeps(const struct table *table, const struct run_records *records, uint16_t index);
/* Fills in as much of *config, which must be all zero, as is needed to stop the recorded resource.
 * Blocks to look up users. */
enum code record_define(const struct record_entry *entry, const struct resource_context *context,
                        struct config_resource *config, struct error *error);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fills the reconciler's table (proto/resource/instances.h) from the configuration and from the run
 * records. The worker, `cleanup` and the preview of a reload each have such a table.
 */
#pragma once

#include "daemon/resource/leftover.h"
#include "proto/resource/adoption.h"
#include "proto/resource/reconcile.h"

struct table {
	const struct config *config; /* borrowed */
	/* Instance i is config->resources[i], and the run records follow. In a role that lists this
	 * node, listing l is the resource at place l. All arrays are owned. */
	struct instances instances;
	struct reconcile_actions actions;
	/* A retired role has copies of its resources. Those that it shares map to the originals. */
	uint8_t instance_of[CONFIG_RESOURCES_MAX];
	uint64_t listed; /* the roles that this node may own */
};

/* Run records, each with what adoption has decided about it. The arrays are owned. */
struct run_records {
	uint16_t count;
	struct run_record {
		struct leftover leftover;
		const struct resource_part *part;
		uint8_t role;
	} * all;
	struct adopted_record *adopted; /* is filled by table_load */
};

/* Makes a table in which everything is down. Fails only for lack of memory. table_close follows in
 * either case. */
enum code table_open(struct table *table, const struct config *config, struct error *error);
void table_close(struct table *table);
/* Records an input at the present time, without applying the rules. */
void table_record(struct table *table, struct reconcile_input input);

/* Appends a copy of the record, which runs for `role` or for instances_node. *records is all zero
 * at first. CODE_TOO_LARGE: the table would have no room. */
enum code records_add(struct run_records *records, const struct leftover *leftover,
                      const struct resource_part *part, uint8_t role, struct error *error);
void records_clear(struct run_records *records);
/* Calls adoption_load, once for a table. The instance of record k is config->resource_count + k.
 * Blocks on the run directory. Fails only for lack of memory. */
enum code table_load(struct table *table, const struct resource_site *site,
                     struct run_records *records, struct error *error);
/* Whether the instance of the file continues what an earlier worker had, so that its kind has to
 * adopt it. */
bool table_keeps(const struct table *table, const struct run_records *records, uint16_t index);
/* Fills in as much of the all-zero *config as it takes to stop what is recorded. Blocks to look up
 * users. */
enum code record_define(const struct run_record *record, const struct resource_site *site,
                        struct config_resource *config, struct error *error);

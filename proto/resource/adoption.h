/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Adoption: a new worker loads what an earlier one left running into its table. A resource that
 * can go on is kept. Any other becomes an orphan: an instance with the recorded definition and
 * order that no role lists, and that the rules therefore stop.
 *
 * After instances_link the caller does the following, with `more_follows` in every input:
 *
 *   1. INPUT_ENABLE; INPUT_ADOPT for each role that this node still has, and INPUT_MAINTAIN if
 *      the role was in maintenance.
 *   2. INPUT_HISTORY for each instance whose history is of the same program and ownership.
 *   3. adoption_load.
 *   4. INPUT_FOUND for each instance of the file; FOUND_NOTHING unless it was kept or is stateless.
 *   5. INPUT_PREPARED for each role whose before-start hook has run already.
 */
#pragma once

#include "proto/resource/instances.h"

enum record_state {
	RECORD_CONTINUES,   /* The resource is up, or its kind can find out how its start ends. */
	RECORD_INTERRUPTED, /* The start has no known result. */
	RECORD_STOPPING,
};

/* The contents of a run record. Its instance sets contain every instance with one of the recorded
 * names. In these sets, record number k counts as instance table->count + k. */
struct adopted_record {
	struct instance_definition is;
	uint8_t role; /* an adopted role, or instances_node for a resource that ran everywhere */
	uint64_t epoch;
	enum record_state state;
	bool is_shared;   /* Several roles listed the resource. */
	bool is_optional; /* No role that listed the resource needed it. */
	struct instance_set needs, restarts_with;
	struct instance_set matches; /* the instances of the file that describe the same thing */

	/* The results of adoption_load, which may also change `role` if the resource is shared. */
	enum fate fate;
	/* the instance with the record's name in the record's role, or NO_INSTANCE */
	uint16_t successor;
};

/* Appends one instance for each record to table->all, which must have room for them. The instance
 * of a kept record stays down permanently, and the record's successor takes its place. */
void adoption_load(struct instances *table, struct adopted_record *records, uint16_t count,
                   struct instant now);

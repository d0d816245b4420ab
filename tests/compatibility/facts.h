/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints what decoded structures say, one fact a line. The folders of the releases contain these
 * lines, so a line never changes: a new field gets a new line.
 */
#pragma once

#include <stdint.h>

#include "daemon/enforce/ledger.h"
#include "daemon/resource/run_record.h"
#include "proto/record/witness_votes.h"
#include "proto/state/snapshot_state.h"
#include "proto/wire/heartbeat.h"

struct fact {
	const char *name; /* NULL ends a list */
	uint64_t value;
};

/* "PART NUMBER: name=value ...", without the values that are 0. */
void print_fields(const char *part, unsigned number, const struct fact *fields);

void print_page(const struct heartbeat *page);
void print_durable(const struct durable *durable);
void print_votes(const struct witness_votes *votes);
void print_memory(const struct shared_memory *memory);
void print_leftover(const struct run_record *leftover);
/* The constants that are stored, sent or returned as numbers. */
void print_numbers(void);

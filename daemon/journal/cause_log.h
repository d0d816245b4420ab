/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Connects the records of causes to the worker: it tells them what happens to resources, and stores
 * each new record in the journal and in the hand-over record.
 */
#pragma once

#include "daemon/io/handover.h"
#include "daemon/journal/journal.h"
#include "daemon/resource/callbacks.h"
#include "proto/cause/causes.h"

/* All pointers are borrowed. */
struct cause_log {
	struct causes *causes;
	struct journal *journal;
	struct handover *handover;
};

/* Restores the records of earlier daemons. After a crash, this blocks to read the end of the
 * journal. A member that has no memory of this boot reads all of it, while it abstains anyway. */
void cause_log_restore(const struct cause_log *log, const char *state_dir);
/* Stores the records that are new. Call it after the effects of each step. */
void cause_log_write(const struct cause_log *log);
void cause_log_resource(const struct cause_log *log, const struct resource_change *change);

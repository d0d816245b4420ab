/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The part of a worker that records causes, around each simulated member. The records, the journal
 * entries and their restoration are the product's code. The journal's file and the hand-over record
 * are simulated, and each loses what was written just before a crash.
 */
#pragma once

#include "daemon/journal/entry.h"
#include "proto/cause/causes.h"
#include "tests/simulated/world/world.h"

enum {
	SHELL_MEMBERS_MAX = 5,
	SHELL_ROLES_MAX = 3,
	SHELL_ENTRIES_MAX = 1024,
	SHELL_WRITE_NS = 2 * 1000 * 1000, /* how long an entry takes to reach the disk */
};

struct shell_journal {
	size_t count;
	struct journal_entry entries[SHELL_ENTRIES_MAX];
};

/* Begins a history. The world must outlive it. */
void shell_reset(struct world *world);
/* Ends the worker of a host in an orderly way, as a reload does. */
void shell_replace(uint8_t host);
const struct shell_journal *shell_journal(uint8_t host);
const struct causes *shell_causes(uint8_t host);

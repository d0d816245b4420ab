/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which roles' hooks are still to run for `after-stop`. Each debt is recorded twice: at once in the
 * run directory, which is what counts until the next boot, and by another thread in the state
 * directory, because a disk may hang. Runs nothing.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/resource/resource.h"

struct hook_debt {
	uint64_t epoch;   /* for which `before-start` was begun; 0: nothing is owed */
	bool is_prepared; /* it has succeeded */
};

struct hook_debts;

/* *debts stays NULL if no role has a hook. Blocks for reading what an earlier incarnation of the
 * daemon left. Borrows `site` until closed, and its log until the loop ends. */
enum code hook_debts_open(struct hook_debts **debts, const struct resource_site *site,
                          const char *state_dir, struct error *error);
/* Ends with the loop's next turns, once its file is written. Accepts NULL. */
void hook_debts_close(struct hook_debts *debts);

/* Nothing is owed if there is no valid record. */
struct hook_debt hook_debt_find(struct hook_debts *debts, uint8_t role);
/* Does not block; a failure is logged. */
void hook_debt_record(struct hook_debts *debts, uint8_t role, struct hook_debt debt);
/* Whether the last record is still on its way to the disk. */
bool hook_debt_is_pending(const struct hook_debts *debts, uint8_t role);
/* `timer` rings whenever a record of the role has been written, or could not be. Borrowed until it
 * is replaced by NULL. */
void hook_debt_watch(struct hook_debts *debts, uint8_t role, struct timer *timer);

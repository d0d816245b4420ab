/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hook of one role (config/hook.h): runs for `before-start` and `after-stop`, never twice at a
 * time, and follows each of the former with the latter, also over a reboot. Knows no resource of
 * the role.
 *
 * `before-start` acts as the owner: it needs the lease, the guard kills it when that expires, and a
 * release waits until it is gone. `after-stop` is no part of what must be down: only an orderly
 * release waits for it, and only for its first run. It is repeated until it succeeds, and no
 * `before-start` overtakes it.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/resource/resource.h"

/* --- hook_debt:
 * Which roles' hooks are still to run for `after-stop`. Each debt is recorded twice: at once in the
 * run directory, which is what counts until the next boot, and by another thread in the state
 * directory, because a disk may hang. Runs nothing.
 */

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

struct hook;
struct hook_debts;

struct hook_options {
	const struct resource_site *site; /* borrowed until hook_close, as are the next two */
	struct hook_debts *debts;
	void *context;
	uint8_t role;
	/* Answers hook_start, from the loop. `problem` NULL: the resources may start. */
	void (*prepared)(void *context, const char *problem);
	/* Answers hook_down, also from inside it. */
	void (*released)(void *context);
	/* hook_obstacle has another answer; from the loop. */
	void (*fitness)(void *context);
};

/* *hook stays NULL if the role has none. Runs an `after-stop` that an earlier incarnation of the
 * daemon owes, unless hook_adopt follows before the loop runs. */
enum code hook_open(struct hook **hook, const struct hook_options *options, struct error *error);
/* Kills what runs; the next incarnation repeats it. Accepts NULL. */
void hook_close(struct hook *hook);

/* Why `before-start` cannot run on this host; NULL: it can. Accepts NULL. */
const char *hook_obstacle(const struct hook *hook);

/* The role is to start. */
void hook_start(struct hook *hook, uint64_t epoch, struct occasion occasion);
/* Adopts the role from an earlier incarnation. `has_begun`: some of its resources were started.
 * Returns true if `prepared` will be called, as after hook_start; false if `before-start` has
 * already finished. */
bool hook_adopt(struct hook *hook, uint64_t epoch, struct occasion occasion, bool has_begun);
/* A release begins, or becomes a forced one. hook_start is not answered any more. */
void hook_release(struct hook *hook, struct occasion occasion, bool forced);
/* All resources are down. */
void hook_down(struct hook *hook);

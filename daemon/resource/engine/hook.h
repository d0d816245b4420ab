/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hook of one role (config/config.h). It runs for `before-start` and `after-stop`, one run at a
 * time, and each `before-start` is followed by an `after-stop`, even across a reboot.
 *
 * `before-start` acts as the owner: it needs the lease, the guard kills it when that expires, and a
 * release waits until it is gone. `after-stop` is not part of what must be down: only an orderly
 * release waits for it, and only for its first run. It is repeated until it succeeds, and no
 * `before-start` overtakes it.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/resource/resource.h"

/* A debt is an `after-stop` that has yet to run. It is recorded twice: in the hand-over
 * record, which counts until the next boot, and in the state directory by another thread,
 * because a disk may hang. */

struct hook_debt {
	uint64_t epoch;   /* for which `before-start` was begun; 0: nothing is owed */
	bool is_prepared; /* it has succeeded */
};

struct hook_debts;

/* *debts stays NULL if no role has a hook. Blocks for reading what an earlier worker left. Borrows
 * `site` until closed, and its log until the loop ends. */
enum code hook_debts_open(struct hook_debts **debts, const struct resource_site *site,
                          const char *state_dir, struct error *error);
/* Ends with the loop's next turns, once its file is written. Accepts NULL. */
void hook_debts_close(struct hook_debts *debts);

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
	/* The result of hook_obstacle has changed; called from the loop. */
	void (*fitness)(void *context);
};

/* *hook stays NULL if the role has none. Runs an `after-stop` that an earlier worker owes, unless
 * hook_adopt follows before the loop runs. */
enum code hook_open(struct hook **hook, const struct hook_options *options, struct error *error);
/* Kills what runs; the next worker repeats it. Accepts NULL. */
void hook_close(struct hook *hook);

/* Why `before-start` cannot run on this host; NULL: it can. Accepts NULL. */
const char *hook_obstacle(const struct hook *hook);

/* The role is to start. */
void hook_start(struct hook *hook, uint64_t epoch, struct occasion occasion);
/* Adopts the role from an earlier worker. `has_begun`: some of its resources were started. Returns
 * whether `before-start` has finished. If it has not, hook_start is still to come. */
bool hook_adopt(struct hook *hook, uint64_t epoch, bool has_begun);
/* A release begins, or becomes a forced one. hook_start is no longer answered. */
void hook_release(struct hook *hook, struct occasion occasion, bool forced);
/* All resources are down. */
void hook_down(struct hook *hook);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hook of one role (config/config.h). It runs for `before-start` and `after-stop`, one run at a
 * time, and each `before-start` is followed by an `after-stop`, even across a reboot.
 *
 * `before-start` acts as the owner: it needs the lease, the guard kills it when the lease expires,
 * and a release waits until it is gone. `after-stop` may run without the lease: only an orderly
 * release waits for it, and only for its first run. `after-stop` is repeated until it succeeds, and
 * no `before-start` runs before then.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/resource/resource.h"

/* A pending hook: an `after-stop` that has yet to run. It is recorded twice: in the hand-over
 * record, which is valid until the next boot, and in the state directory. Another thread writes the
 * state directory, because a disk may hang. */

struct pending_hook {
	/* the epoch for which `before-start` began; 0 if no `after-stop` is pending */
	uint64_t epoch;
	bool is_prepared; /* `before-start` has succeeded */
};

struct pending_hooks;

/* Loads the pending hooks that an earlier worker left; blocks while reading. The result is NULL if
 * no role has a hook. Borrows `context` until pending_hooks_close, and context->log until the
 * event loop ends. */
enum code pending_hooks_open(struct pending_hooks **pending_hooks,
                             const struct resource_context *context, const char *state_dir,
                             struct error *error);
/* Closes the list of pending hooks. Closing finishes in the event loop, once the list's file is
 * written. Accepts NULL. */
void pending_hooks_close(struct pending_hooks *pending_hooks);

struct hook;
struct pending_hooks;

struct hook_options {
	/* borrowed until hook_close, as are `pending_hooks` and `owner` */
	const struct resource_context *context;
	struct pending_hooks *pending_hooks;
	void *owner; /* passed to the callbacks */
	uint8_t role;
	/* Reports the result of hook_start, from the event loop. If `problem` is NULL, the
	 * resources may start. */
	void (*prepared)(void *owner, const char *problem);
	/* Reports, after hook_down, that the release need not wait for the hook any longer. May be
	 * called from inside hook_down. */
	void (*released)(void *owner);
	/* Reports that the result of hook_obstacle has changed; called from the event loop. */
	void (*fitness)(void *owner);
};

/* Opens the role's hook; *hook stays NULL if the role has none. Runs an `after-stop` that an
 * earlier worker left pending, unless hook_adopt is called before the event loop runs. */
enum code hook_open(struct hook **hook, const struct hook_options *options, struct error *error);
/* Frees the hook and kills its running command; the next worker runs that command again. Accepts
 * NULL. */
void hook_close(struct hook *hook);

/* Returns why `before-start` cannot run on this host, or NULL if it can. Accepts NULL. */
const char *hook_obstacle(const struct hook *hook);

/* Runs `before-start` for a role that is about to start; the `prepared` callback follows. */
void hook_start(struct hook *hook, uint64_t epoch, struct resource_reason reason);
/* Adopts the role from an earlier worker. `has_begun` says whether some of the role's resources
 * were started. Returns whether `before-start` has finished; if it has not, hook_start must still
 * be called. */
bool hook_adopt(struct hook *hook, uint64_t epoch, bool has_begun);
/* Tells the hook that a release of its role begins, or becomes a forced release. A pending
 * hook_start is no longer answered. */
void hook_release(struct hook *hook, struct resource_reason reason, bool forced);
/* Tells the hook that all resources of its role are down, so that `after-stop` can run. */
void hook_down(struct hook *hook);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The copies of replicated data on this node, as a primary or a replica. For each, the member's
 * orders are carried out, and the driver's statuses are reported back. Every function but the first
 * accepts NULL, for a node that has none.
 */
#pragma once

#include "daemon/io/net.h"
#include "daemon/resource/callbacks.h"
#include "daemon/resource/resource.h"
#include "daemon/state/host_role.h"
#include "proto/state/copy_state.h"
#include "proto/wire/admission.h"

struct copies;
struct copy;
struct member;

/* Called from the loop. Roles are indexes of the configuration. */
struct copies_hooks {
	void *context;
	void (*heard)(void *context, uint8_t role,
	              const struct copy_status *status); /* EVENT_COPY */
	/* Whether the role, or its replicated resource, is in maintenance here. */
	bool (*is_maintained)(void *context, uint8_t role);
	void (*changed)(void *context, const struct resource_change *change); /* for the journal */
	fitness_hook *fitness; /* after each status, with FIT_DRIVER */
};

/* All borrowed until copies_close. */
struct copies_settings {
	const struct config *config;
	const struct member *member;
	uv_loop_t *loop;
	struct log *log;
	const char *run_dir, *state_dir;
	struct net *net;
	const struct admission *admission;
	const struct resource_ops *replicated; /* their kind, which is above this folder */
	struct copies_hooks hooks;
};

/* After the startup cleanup, which kills the verbs of an earlier worker, and before the runner
 * opens. Blocks. Must be closed even after a failure. */
enum code copies_open(struct copies **copies, const struct copies_settings *settings,
                      struct error *error);
/* Servers keep running. */
void copies_close(struct copies *copies);
/* After each step of the member. Whatever follows from it is done from the loop. */
void copies_update(struct copies *copies);
/* Handles a request or a reply for a replication secret, and ignores other messages. */
void copies_receive(struct copies *copies, const struct message *message);
/* The daemon shuts down, and its roles are down: stops them all. False when that is over. */
bool copies_leave(struct copies *copies);
/* A redacted line for people about the role's copy here, or "": the progress of a rebuild, why a
 * verb fails, or the driver's `detail`. Borrowed until the loop turns. */
const char *copies_text(const struct copies *copies, uint8_t role);
/* Whether the last status of the role's copy here had archiving-fails=yes. */
bool copies_fail_to_archive(const struct copies *copies, uint8_t role);

/* --- for the resource in the role's group */

/* That of the resource with this name; NULL: there is none. */
struct copy *copies_lookup(struct copies *copies, const char *resource);

enum copy_goal {
	GOAL_NONE,
	GOAL_PROMOTE, /* as soon as the member allows it; then GOAL_PRIMARY */
	GOAL_PRIMARY,
	GOAL_DEMOTE, /* again and again, until the goal is changed */
};

/* Called from the loop; they may call copy_aim. */
struct copy_client {
	struct resource *resource; /* its occasion is that of `promote` and `demote` */
	/* Right before `promote`. False: it does not run, and the goal was changed. */
	bool (*promoting)(struct resource *resource);
	/* Each status when the member has had it, but with GOAL_DEMOTE none before that verb.
	 * `verb` preceded it, and `why` explains a state that is not the goal. */
	void (*heard)(struct resource *resource, enum copy_verb verb, enum copy_state state,
	              const char *why);
	/* `promote` has reported progress. */
	void (*progressed)(struct resource *resource);
};

/* `client` is borrowed until GOAL_NONE. False: another one has a goal, and nothing is changed. */
bool copy_aim(struct copy *copy, const struct copy_client *client, enum copy_goal goal);
/* The lease is over: a `demote` that takes its time is replaced by one that does not. If that
 * fails, or takes longer than a `limit` other than 0, the server is killed. */
void copy_hurry(struct copy *copy, struct span limit);
/* Whether the last status is of a primary that has restarted itself as a replica. */
bool copy_is_recovering(const struct copy *copy);
/* The last; all zero: there was none. */
const struct copy_status *copy_last_status(const struct copy *copy);

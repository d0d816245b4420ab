/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The copies of replicated data on this node, each a primary or a replica. For each copy, this
 * module carries out the member's orders and reports the driver's statuses back. Every function
 * except copies_open accepts NULL, which stands for a node without copies.
 */
#pragma once

#include "daemon/io/handover.h"
#include "daemon/peers/udp/net.h"
#include "daemon/readiness/host_role.h"
#include "daemon/resource/callbacks.h"
#include "daemon/resource/resource.h"
#include "proto/state/copy_state.h"
#include "proto/wire/admission.h"

struct copies;
struct copy;
struct disk_paths;
struct member;

/* These callbacks are called from the event loop. `role` is an index into the configuration. */
struct copies_hooks {
	void *context;
	/* passes a driver's status to the member as EVENT_COPY */
	void (*heard)(void *context, uint8_t role, const struct copy_status *status);
	/* Returns whether the role, or its replicated resource, is in maintenance on this node. */
	bool (*is_maintained)(void *context, uint8_t role);
	/* reports a resource's state change for the journal */
	void (*changed)(void *context, const struct resource_change *change);
	/* reports this node's fitness (CONDITION_DRIVER) after each driver status */
	fitness_hook *fitness;
	/* passes on the paths that a driver's status names */
	void (*disks)(void *context, uint8_t role, const struct disk_paths *paths);
};

/* All pointers are borrowed until copies_close. */
struct copies_settings {
	const struct config *config;
	const struct member *member;
	uv_loop_t *loop;
	struct log *log;
	const char *run_dir, *state_dir;
	struct net *net;
	const struct admission *admission;
	/* the resource kind `replicated`, passed in because it is in a higher layer */
	const struct resource_ops *replicated;
	struct copies_hooks hooks;
};

/* Finds this node's copies. Must be called after the startup cleanup, which kills the driver verbs
 * of an earlier worker, and before the runner opens. Blocks. copies_close must be called even after
 * a failure. */
enum code copies_open(struct copies **copies, const struct copies_settings *settings,
                      struct error *error);
/* Frees the copies. Their database servers keep running. */
void copies_close(struct copies *copies);
/* Lets each copy check for a new order; must be called after each step of the member. Any resulting
 * work is done later, from the event loop. */
void copies_update(struct copies *copies);
/* Handles a request or a reply for a replication secret, and ignores other messages. */
void copies_receive(struct copies *copies, const struct message *message);
/* Saves or loads what is known of the servers' processes. A new worker cannot learn that from a
 * driver that hangs. */
void copies_carry(struct copies *copies, struct handover *record,
                  enum handover_direction direction);
/* Stops all copies; called during shutdown, once the roles are down. Returns false when no copy is
 * left to stop. */
bool copies_leave(struct copies *copies);
/* Returns a redacted, human-readable line about this node's copy for the role: the progress of a
 * rebuild, why a verb fails, the driver's `detail`, or "". The text is valid until control returns
 * to the event loop. */
const char *copies_text(const struct copies *copies, uint8_t role);
/* Returns whether the last status of this node's copy for the role had archiving-fails=yes. */
bool copies_fail_to_archive(const struct copies *copies, uint8_t role);

/* --- for the resource in the role's group */

/* Returns the copy that belongs to the named resource, or NULL if there is none. */
struct copy *copies_lookup(struct copies *copies, const char *resource);

enum copy_goal {
	GOAL_NONE,
	/* promote as soon as the member allows it; the goal then becomes GOAL_PRIMARY */
	GOAL_PROMOTE,
	GOAL_PRIMARY,
	GOAL_DEMOTE, /* run `demote` repeatedly, until the goal is changed */
};

/* The callbacks of the resource that sets a copy's goal. They are called from the event loop, and
 * may call copy_aim. */
struct copy_client {
	/* `promote` and `demote` are given this resource's reason for starting or stopping */
	struct resource *resource;
	/* Called right before `promote`. Returns false if the callback has changed the goal, in
	 * which case `promote` does not run. */
	bool (*promoting)(struct resource *resource);
	/* Reports each driver status after the member has received it; with GOAL_DEMOTE, only once
	 * `demote` has run. `verb` is the verb that preceded the status, and `why` explains a state
	 * that differs from the goal. */
	void (*heard)(struct resource *resource, enum copy_verb verb, enum copy_state state,
	              const char *why);
	/* Called when the copy has advanced on its way to being the primary. */
	void (*progressed)(struct resource *resource, const char *text);
	/* Called with GOAL_DEMOTE when no status shows the demotion, but the copy can acknowledge
	 * nothing more; see proto/replica/silence.c. */
	void (*silenced)(struct resource *resource);
};

/* Sets the copy's goal. `client` is borrowed until the goal is GOAL_NONE. Returns false, and
 * changes nothing, if another client has set a goal. */
bool copy_aim(struct copy *copy, const struct copy_client *client, enum copy_goal goal);
/* Called when the lease has ended: replaces a graceful `demote` by an immediate one. If that
 * `demote` fails, or takes longer than `limit`, the server is killed. A `limit` of 0 is none,
 * unless the driver has named its server's process. */
void copy_hurry(struct copy *copy, struct span limit);
/* Returns whether the last status shows a primary that has restarted itself as a replica. */
bool copy_is_recovering(const struct copy *copy);
/* Returns the driver's last status, which is all zero if there has been none. */
const struct copy_status *copy_last_status(const struct copy *copy);

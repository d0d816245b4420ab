/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state of one copy of replicated data, and the functions that run its driver verbs. Private to
 * this folder.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/replica/copies.h"
#include "daemon/replica/driver.h"
#include "daemon/replica/secret.h"
#include "daemon/replica/server.h"

/* The last run of a driver verb. */
struct attempt {
	struct copy_order order;
	struct instant began_at, ended_at;
	/* the delay before the verb runs again with the same order; 0 if it never ran */
	struct span pause;
};

struct copy {
	const struct copies_settings *settings; /* borrowed */
	char name[NAME_BYTES];
	/* the role's index, or ROLES_MAX if the copy is no longer configured for this node */
	uint8_t role;
	/* owned, as are `next` and `timer`; NULL once an outgoing copy has stopped */
	struct driver *driver;
	/* after a configuration change, replaces `driver` once the copy has stopped */
	struct driver *next;
	struct timer *timer;
	struct timer *kill_timer; /* owned; runs while a demotion is hurried */
	/* Borrowed: the role's copy under its previous resource name, and under its new name. Both
	 * may use the same data and ports, so the successor runs nothing until the former copy has
	 * stopped. */
	struct copy *former, *successor;
	/* `driver` only serves to stop the copy; nothing is reported to the member */
	bool is_outgoing;
	bool is_recorded; /* the copy has a run record; see driver_record */
	struct copy_secret secret;

	const struct copy_client *client; /* the resource that set the goal; NULL with GOAL_NONE */
	enum copy_goal goal;
	bool is_hurried;  /* `demote` must be immediate; see copy_hurry */
	bool has_demoted; /* `demote` has run since it became the goal, or since copy_hurry */
	/* After copy_hurry: the time at which the server is killed if `demote` is still running. */
	struct instant kill_at;
	bool has_killed; /* the daemon has tried to kill the server since the goal was set */
	struct copy_server server;

	bool is_running;
	enum copy_verb verb;     /* the verb that is running, or that ran last */
	struct copy_order order; /* the order with which `verb` was run */
	bool needs_status;       /* `status` must run before the next order is carried out */
	struct {
		/* the verb not yet reported to the member; VERB_STATUS if there is none */
		enum copy_verb verb;
		uint64_t epoch;
		bool is_requested, has_failed;
		char reason[DETAIL_BYTES];
	} unreported;
	unsigned misses; /* the number of consecutive `status` runs that were inconclusive */
	struct copy_status status;
	bool is_recovering;    /* the last status had recovering=yes */
	bool fails_to_archive; /* the last status had archiving-fails=yes */
	struct attempt attempts[COPY_VERBS];
	struct copy_order seen;    /* the member's order at the last call of copy_turn */
	struct instant stirred_at; /* when a verb last ended or the order last changed */

	enum copy_verb failing; /* the verb that `trouble` is about, unless `trouble` is "" */
	char trouble[DETAIL_BYTES], detail[DETAIL_BYTES], progress[DETAIL_BYTES];
	struct instant log_progress_at; /* 0 while nothing reports progress */
	/* The error of a verb that an operator requested. It is kept for a while, so that the
	 * operator's command can show it. */
	char command_trouble[DETAIL_BYTES];
	struct instant command_trouble_until;
	struct log_throttle throttles[COPY_VERBS];
};

/* The callbacks of a copy's timers and drivers. */
void copy_turn(void *copy);
void copy_watch_demotion(void *copy);
void copy_ended(void *copy, const struct driver_result *result);
void copy_progressed(void *copy);
/* Logs the last progress if that is due. Call it often. */
void copy_log_progress(struct copy *copy);
/* Forgets the progress of the verb that has ended, unless the copy is still starting. */
void copy_end_progress(struct copy *copy, const struct driver_result *result);
/* Checks one copy for a new order from the member; any resulting work is done later, from the event
 * loop. */
void copy_check(struct copy *copy);
/* Handles a request or a reply for this copy's replication secret. */
void copy_receive(struct copy *copy, const struct message *message);
/* Returns whether the order is to connect to a primary although no primary has confirmed the
 * replication secret yet. The copy does not wait for later primaries to confirm: they nearly always
 * have the same secret. */
bool copy_lacks_secret(const struct copy *copy, const struct copy_order *order);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One copy and its executor; private to this folder.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/replica/copies.h"
#include "daemon/replica/driver.h"
#include "daemon/replica/secret.h"

/* The last run of a verb. */
struct attempt {
	struct copy_order order;
	struct instant began_at, ended_at;
	struct span pause; /* from then until it runs again with that order; 0: it never ran */
};

struct copy {
	const struct copies_settings *settings; /* borrowed */
	char name[NAME_BYTES];
	uint8_t role;          /* ROLES_MAX: the configuration does not want this copy here */
	struct driver *driver; /* owned, as are the next two; NULL: it has ended */
	struct driver *next;   /* takes its place then: the configuration has changed */
	struct timer *timer;
	/* Borrowed: what its role had under another name, and what it has now. The data and the
	 * ports may be the same, so nothing runs until the former has ended. */
	struct copy *former, *successor;
	bool is_outgoing; /* `driver` is only to stop the copy; the member hears nothing of it */
	bool is_recorded; /* see driver_record */
	struct copy_secret secret;

	const struct copy_client *client; /* NULL with GOAL_NONE */
	enum copy_goal goal;
	bool is_hurried;  /* see copy_hurry */
	bool has_demoted; /* since that became the goal, or a hurry */
	/* Only in a hurry: when the server is killed, if `demote` still runs. */
	struct instant kill_at;

	bool is_running;
	enum copy_verb verb;     /* that runs, or ran last */
	struct copy_order order; /* of that */
	bool needs_status;       /* before the next order counts */
	struct {
		enum copy_verb verb; /* VERB_STATUS: the member has heard of every other */
		uint64_t epoch;
		bool is_requested, has_failed;
		char reason[DETAIL_BYTES];
	} unreported;
	unsigned misses; /* runs of `status` in a row that proved nothing */
	struct copy_status status;
	bool is_recovering;    /* as in the driver_result with that status */
	bool fails_to_archive; /* likewise */
	struct attempt attempts[COPY_VERBS];
	struct copy_order seen;    /* the order at the last turn */
	struct instant stirred_at; /* a verb ended, or the order changed */

	enum copy_verb failing; /* while `trouble` is not "" */
	char trouble[DETAIL_BYTES], detail[DETAIL_BYTES], progress[DETAIL_BYTES];
	/* The trouble of a requested verb stays for a while, so that the command can show it. */
	char command_trouble[DETAIL_BYTES];
	struct instant command_trouble_until;
	struct log_throttle throttles[COPY_VERBS];
};

/* The callbacks of its timer and its drivers. */
void copy_turn(void *copy);
void copy_ended(void *copy, const struct driver_result *result);
void copy_progressed(void *copy);
/* As copies_update. */
void copy_check(struct copy *copy);
/* As copies_receive. */
void copy_receive(struct copy *copy, const struct message *message);
/* Whether the order is to connect to a primary, although no primary has confirmed the secret yet.
 * Later primaries are not waited for: they nearly always have the same secret. */
bool copy_lacks_secret(const struct copy *copy, const struct copy_order *order);

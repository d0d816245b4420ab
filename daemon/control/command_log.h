/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Journals each command given on this host, with its user and reply. Sits between the control
 * socket and the dispatcher, and changes no message. Refused commands are rate-limited, or they
 * would push everything else out of the journal.
 */
#pragma once

#include "daemon/control/control.h"
#include "daemon/journal/journal.h"

struct logged_command {
	/* borrowed until the `gone` hook; NULL if the slot is free */
	struct control_client *client;
	struct journal_entry entry; /* the journal entry for the command as it was typed */
	bool is_written;
};

struct command_log {
	struct journal *journal;   /* borrowed, may be NULL */
	struct control_hooks next; /* the wrapped hooks, which answer the requests */
	/* One slot for each admin socket client, plus one for a read-only client, which is refused
	 * at once. */
	struct logged_command typed[CONTROL_CLIENTS_MAX + 1];
	struct instant admins_full_at, others_full_at,
	    requests_full_at; /* the states of the rate limits on journaled refusals */
	int64_t omitted; /* the number of refusals not journaled since the last journaled command */
};

/* Returns hooks that wrap *next. Pass them to control_open in place of *next. */
struct control_hooks command_log_open(struct command_log *commands, struct journal *journal,
                                      const struct control_hooks *next);
/* Notes that this member has refused a request, given here or on another member. Returns false if
 * the rate limit is exceeded: the refusal is then only counted, and must not be journaled. */
bool command_log_admit_refusal(struct command_log *commands, bool is_given_here);
/* Journals whatever the command log has held back. Call this before closing the journal. */
void command_log_flush(struct command_log *commands);

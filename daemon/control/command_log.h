/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Journals each command given on this host, with its user and reply. Sits between the control
 * socket and the dispatcher, and changes no message. Refused commands are rate-limited, or they
 * would push everything else out of the journal.
 */
#pragma once

#include "daemon/control/control.h"
#include "daemon/observe/journal/journal.h"

struct logged_command {
	struct control_client *client; /* borrowed until `gone`; NULL: this place is free */
	struct journal_entry entry;    /* as it was typed */
	bool is_written;
};

struct command_log {
	struct journal *journal;                              /* borrowed, may be NULL */
	struct control_hooks next;                            /* what answers */
	struct logged_command typed[CONTROL_CLIENTS_MAX + 1]; /* a reader is refused at once */
	struct instant admins_full_at, others_full_at,
	    requests_full_at; /* of the limits on refusals */
	int64_t omitted;      /* refusals, since the last command that was written */
};

/* The result is to be given to control_open in place of *next. */
struct control_hooks command_log_open(struct command_log *commands, struct journal *journal,
                                      const struct control_hooks *next);
/* This member has refused a request, given here or on another member. False: that is only counted,
 * and must not be journaled. */
bool command_log_admit_refusal(struct command_log *commands, bool is_given_here);
/* Writes what was held back. Call it before the journal ends. */
void command_log_flush(struct command_log *commands);

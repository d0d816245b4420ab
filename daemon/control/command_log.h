/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Journals each command given on this host, with its user and reply. Sits between the control
 * socket and the dispatcher, and changes no message.
 */
#pragma once

#include "daemon/control/control.h"
#include "daemon/observe/journal/journal.h"

struct logged_command {
	struct control_client *client; /* borrowed until `gone`; NULL: this place is free */
	struct journal_entry entry;    /* as it was typed */
};

struct command_log {
	struct journal *journal;   /* borrowed, may be NULL */
	struct control_hooks next; /* what answers */
	struct logged_command typed[CONTROL_CLIENTS_MAX];
};

/* The result is to be given to control_open in place of *next. */
struct control_hooks command_log_open(struct command_log *commands, struct journal *journal,
                                      const struct control_hooks *next);

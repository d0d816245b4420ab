/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes down each command that is typed on this host, by whom, and its answer. Stands between the
 * control socket and what answers it, and changes neither.
 */
#pragma once

#include "daemon/control/control.h"
#include "daemon/observe/journal/journal.h"

struct typed_command {
	struct control_client *client; /* borrowed until `gone`; NULL: this place is free */
	struct journal_entry entry;    /* as it was typed */
};

struct typed_commands {
	struct journal *journal;   /* borrowed, may be NULL */
	struct control_hooks next; /* what answers */
	struct typed_command typed[CONTROL_CLIENTS_MAX];
};

/* The result is to be given to control_open in place of *next. */
struct control_hooks typed_commands_open(struct typed_commands *commands, struct journal *journal,
                                         const struct control_hooks *next);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The properties of a systemd unit, and the state that follows from them. Pure.
 *
 * The result of a job does not show whether a unit runs: systemd reports "done" even if a condition
 * failed or the program does not exist. These properties do.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/service_manager.h"

enum { UNIT_WORD_BYTES = 32, UNIT_COMMANDS_MAX = 8 };

#define UNIT_COMMAND_TYPE "sasbttttuii"

/* One command of ExecStop= or ExecStopPost=, and its last run. */
struct unit_command {
	uint64_t digest;       /* of its program and arguments */
	int ignores_failure;   /* it has the prefix "-" */
	uint64_t began, ended; /* in microseconds; 0: it has not */
	int32_t code, status;  /* as main_code and main_status */
};

/* All commands of one of the two. */
struct unit_commands {
	unsigned count;
	struct unit_command first[UNIT_COMMANDS_MAX];
	bool have_run;   /* in the last run of the unit; a daemon-reload forgets it */
	bool any_failed; /* and its failure is not ignored */
	bool any_killed;
};

/* Properties of org.freedesktop.systemd1(5). "" and 0: not reported. */
struct unit_facts {
	char id[SERVICE_ID_BYTES];
	char load_state[UNIT_WORD_BYTES];
	char active_state[UNIT_WORD_BYTES];
	char sub_state[UNIT_WORD_BYTES];
	char freezer_state[UNIT_WORD_BYTES];
	char result[UNIT_WORD_BYTES];
	uint64_t condition_checked; /* when, by a clock */
	int condition_result;
	int need_reload;
	uint32_t job; /* its number; 0: none */
	uint32_t main_pid;
	int32_t main_code; /* as the si_code of SIGCHLD */
	int32_t main_status;
	uint64_t main_ended, run_began, became_active, left_active; /* in microseconds */
	char type[UNIT_WORD_BYTES];
	char kill_mode[UNIT_WORD_BYTES];
	int remains;                          /* RemainAfterExit= */
	uint64_t start_timeout, stop_timeout; /* in microseconds; UINT64_MAX: infinity */
	struct unit_commands stop, stop_post; /* changes of these are not signalled */

	bool was_up;
	bool was_ordered; /* it left that state because of a job */
	bool has_run;     /* it was seen up or stopping in its present or failed run */
	bool has_failed;  /* and that run has failed, even if the unit has been reset since */
};

struct unit_property {
	const char *name;
	const char *type; /* its signature on the bus; of "(uo)" the number counts */
	size_t offset, size;
};

/* NULL: nothing follows from this one. */
const struct unit_property *unit_property_find(const char *name);
/* Call after each change, in the order in which systemd reports them. */
void unit_update(struct unit_facts *facts);

/* To what began as all zero, for each command in turn. */
void unit_commands_add(struct unit_commands *commands, const struct unit_command *command);

bool unit_is_frozen(const struct unit_facts *facts);
enum service_state unit_state(const struct unit_facts *facts);
/* Whether systemd has finished the last run of the unit, including its stop commands. */
bool unit_has_ended(const struct unit_facts *facts);
/* As in service_view. Changes of the load state are not signalled. */
bool unit_has_lost_commands(const struct unit_facts *facts);
/* All that follows from the properties; whether there are processes does not. */
void unit_view(const struct unit_facts *facts, struct service_view *view);

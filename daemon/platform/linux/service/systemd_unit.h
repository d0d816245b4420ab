/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The properties of a systemd unit, and the state that follows from them. Pure.
 *
 * The result of a job does not show whether a unit runs: systemd reports "done" even if a condition
 * failed or the program does not exist. These properties do.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/service_manager.h"

enum { UNIT_WORD_BYTES = 32, UNIT_COMMANDS_MAX = 8 };

#define UNIT_COMMAND_TYPE "sasbttttuii"

/* One command of a unit, and its last run. */
struct unit_command {
	uint64_t digest;       /* a digest of the program and its arguments */
	int ignores_failure;   /* the command has the prefix "-" */
	uint64_t began, ended; /* in microseconds; 0 if the command has not begun or ended */
	int32_t code, status;  /* how the command ended, like main_code and main_status */
	bool is_kill;          /* the program is kill(1) */
	bool starts_container; /* see struct engine_use */
};

/* All commands of one of a unit's settings, such as ExecStop=. */
struct unit_commands {
	unsigned count;
	struct unit_command first[UNIT_COMMANDS_MAX];
	bool have_run;   /* the commands ran in the unit's last run; a daemon-reload forgets this */
	bool any_failed; /* a command failed, and its failure is not ignored */
	bool any_killed, any_succeeded, any_starts_container;
};

/* A unit's properties, as in org.freedesktop.systemd1(5). "" and 0 mean that a property was not
 * reported. */
struct unit_facts {
	char id[SERVICE_ID_BYTES];
	char load_state[UNIT_WORD_BYTES];
	char active_state[UNIT_WORD_BYTES];
	char sub_state[UNIT_WORD_BYTES];
	char freezer_state[UNIT_WORD_BYTES];
	char result[UNIT_WORD_BYTES];
	uint64_t condition_checked; /* when systemd checked the unit's conditions */
	int condition_result;
	int need_reload;
	uint32_t job; /* the number of the unit's job; 0 if it has none */
	uint32_t main_pid;
	int32_t main_code; /* how the main process ended, as the si_code of SIGCHLD */
	int32_t main_status;
	uint64_t main_ended, run_began, became_active, left_active; /* timestamps in microseconds */
	char type[UNIT_WORD_BYTES];
	char kill_mode[UNIT_WORD_BYTES];
	int remains;                          /* the value of RemainAfterExit= */
	uint64_t start_timeout, stop_timeout; /* in microseconds; UINT64_MAX is infinity */
	/* systemd does not signal changes of these */
	struct unit_commands start_pre, start, stop, stop_post;
	uint64_t timeout; /* the one timeout of a mount or a socket, in microseconds */
	char triggers[SERVICE_ID_BYTES];        /* the first unit that this unit triggers */
	int accepts, persists, unmounts_lazily; /* Accept=, Persistent= and LazyUnmount= */

	bool was_up;
	bool was_ordered; /* the unit stopped being up because of a job */
	bool has_run;     /* the unit was seen up or stopping in its current or failed run */
	bool has_failed; /* a run that was seen has failed, even if the unit has been reset since */
};

struct unit_property {
	const char *name;
	const char *type; /* the D-Bus signature; only the first part of "(uo)" or "as" is used */
	size_t offset, size;
};

/* Finds a property by name. Returns NULL if the unit's state does not depend on that property. */
const struct unit_property *unit_property_find(const char *name);
/* Updates the derived facts. Call this after each change of properties, in the order in which
 * systemd reports them. */
void unit_update(struct unit_facts *facts);

/* Returns whether the path, which has this length, is that of kill(1). */
bool unit_program_is_kill(const char *path, size_t length);
/* Adds one command to `commands`, which must start as all zero. */
void unit_commands_add(struct unit_commands *commands, const struct unit_command *command);

bool unit_is_frozen(const struct unit_facts *facts);
enum service_state unit_state(const struct unit_facts *facts);
/* Whether systemd has finished the last run of the unit, including its stop commands. */
bool unit_has_ended(const struct unit_facts *facts);
/* Returns whether systemd lost the unit's definition, and its stop commands, while the unit was up.
 * Changes of the load state are not signalled. */
bool unit_has_lost_commands(const struct unit_facts *facts);
/* Fills *view with all that follows from the properties, which does not include `has_processes`. */
void unit_view(const struct unit_facts *facts, struct service_view *view);

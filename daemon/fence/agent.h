/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs one fence agent against one node: an action and its verification, or only a status query.
 * Implements the interface of the fence-agents package.
 *
 * An agent reads key=value lines from standard input. No option is passed on the command line or in
 * the environment, which other users can read. Exit status 0 of `off` means done; exit status 2 of
 * `status` means that the node is off. With `agent = command`, ordinary commands take the place of
 * an agent.
 *
 * An agent whose method is unknown is first asked for its metadata. It gets no options for that, so
 * one that does not know the action has no node to act on.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/fence/dialect.h"
#include "daemon/fence/redaction.h"
#include "daemon/platform/child.h"
#include "proto/base/error.h"

struct agent_stdin; /* an agent's input with its secrets, in locked memory that is wiped */

/* Builds an agent's input and reads the secrets for it. Blocks on the disk; callable from any
 * thread. Returns CODE_NOT_FOUND, CODE_DENIED or CODE_INVALID if a secret cannot be used. */
enum code agent_stdin_open(struct agent_stdin **input, const struct config_fence *fence,
                           struct error *error);
void agent_stdin_close(struct agent_stdin *input); /* accepts NULL */

/* What a [fence NODE] section runs: one agent for both actions, or two commands. */

struct fence_commands {
	struct command off, status;
	int says_off, says_on; /* the exit statuses of `status` that mean off and on */
	/* the last line that `status` must also print to mean "off"; NULL: no line is required */
	const char *word;
};

enum fence_purpose {
	FENCE_TO_SWITCH,   /* run `off`, then `status` to verify that the node is off */
	FENCE_TO_ASK,      /* run only `status` */
	FENCE_TO_UNFENCE,  /* run `on`, then `status` to verify that the node is on */
	FENCE_TO_IDENTIFY, /* run only `metadata`, to learn the agent's method */
};

/* Finds the commands that a fence section runs for `purpose`. Returns CODE_NOT_FOUND if a program
 * is missing, and CODE_INVALID if an option is missing or is not a valid command. May block on the
 * disk; callable from any thread. */
enum code fence_commands_find(const struct config_fence *fence, enum fence_purpose purpose,
                              struct fence_commands *commands, struct error *error);

enum { AGENT_TEXT_BYTES = ERROR_TEXT_BYTES };

struct agent_order {
	enum fence_purpose purpose;
	enum fence_method method; /* the agent's method, if an earlier run has found it */
	bool needs_power; /* the node must be powered off: a fabric agent fails without acting */
	/* borrowed; where FENCE_TO_UNFENCE records its process for agent_end_orphan */
	const char *run_dir;
	/* how long after the agent's start a node that is cut off from its storage counts as off */
	struct span release;
};

struct agent_result {
	enum fence_method method;
	bool is_missing; /* the agent's program is not installed on this host */
	bool is_off;     /* the node is confirmed off; if false, its state is unknown */
	bool is_on;      /* the agent reports that the node is on */
	/* The outcome, as it follows the agent's name in messages: "off: exited with status 1:
	 * cannot log in". */
	char text[AGENT_TEXT_BYTES];
};

/* These callbacks are called from the event loop, never from inside an agent_ function. */
struct agent_events {
	void *context; /* borrowed until agent_close */
	/* Passes on a line of the agent's output, with secrets removed. `left_out` is the number of
	 * lines that were dropped before this one. The callback must not close the agent. */
	void (*said)(void *context, const char *line, uint64_t left_out);
	/* Reports the result. Called once, as the last event. The callback may close the agent. */
	void (*ended)(void *context, const struct agent_result *result);
};

struct agent;

/* Starts the agent at once; the arguments are copied. Returns NULL if out of memory. */
struct agent *agent_start(uv_loop_t *loop, const struct config_fence *fence,
                          const struct agent_order *order, const struct agent_events *events);
/* Kills and frees the agent; no further events are reported. The node may already be off, or may
 * still go off. Accepts NULL. */
void agent_close(struct agent *agent);
/* Kills an agent's `on` action that a killed worker left running, because that action could undo a
 * later fencing. Blocks for at most 20 ms. */
void agent_end_orphan(const char *run_dir);

/* Returns whether the agent of the section `fence` would, at any of its stages, be run with the
 * command and the input in `options`. Blocks on the disk. */
bool agent_would_run(const struct config_fence *fence, const struct child_options *options);

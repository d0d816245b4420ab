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

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/fence/dialect.h"
#include "daemon/fence/redaction.h"
#include "daemon/platform/child.h"
#include "proto/base/error.h"

struct agent_stdin; /* an agent's input with its secrets, in locked memory that is wiped */

/* Reads the secrets. Blocks on the disk; callable from any thread. CODE_NOT_FOUND, CODE_DENIED,
 * CODE_INVALID: a secret cannot be used. */
enum code agent_stdin_open(struct agent_stdin **input, const struct config_fence *fence,
                           struct error *error);
void agent_stdin_close(struct agent_stdin *input); /* accepts NULL */

/* What a [fence NODE] section runs: one agent for both actions, or two commands. */

struct fence_commands {
	struct command off, status;
	int says_off, says_on; /* exit statuses of `status` */
	const char *word;      /* which it must also print last for "off"; NULL: none */
};

enum fence_purpose {
	FENCE_TO_SWITCH,   /* `off`, and `status` to verify it */
	FENCE_TO_ASK,      /* `status` alone */
	FENCE_TO_UNFENCE,  /* `on`, and `status` to verify it */
	FENCE_TO_IDENTIFY, /* `metadata` alone */
};

/* CODE_NOT_FOUND: a program is missing. CODE_INVALID: an option is missing, or is no command. May
 * block on the disk; callable from any thread. */
enum code fence_commands_find(const struct config_fence *fence, enum fence_purpose purpose,
                              struct fence_commands *commands, struct error *error);

enum { AGENT_TEXT_BYTES = ERROR_TEXT_BYTES };

struct agent_order {
	enum fence_purpose purpose;
	enum fence_method method; /* from an earlier result */
	bool needs_power;         /* an agent of another method fails without acting */
	const char *run_dir;      /* borrowed; with FENCE_TO_UNFENCE, for agent_end_orphan */
	struct span release;      /* earliest time at which a cut-off node counts as off */
};

struct agent_result {
	enum fence_method method;
	bool is_missing; /* this host does not have its program */
	bool is_off;     /* confirmed; false: it may be off or not */
	bool is_on;      /* its status says so */
	/* Follows the agent's name in messages: "off: exited with status 1: cannot log in". */
	char text[AGENT_TEXT_BYTES];
};

/* Called from the loop, never from inside an agent_ function. */
struct agent_events {
	void *context; /* borrowed until agent_close */
	/* A line of its output, without secrets, and how many were left out before it. Must not
	 * close the agent. */
	void (*said)(void *context, const char *line, uint64_t left_out);
	/* Once, and last. May close the agent. */
	void (*ended)(void *context, const struct agent_result *result);
};

struct agent;

/* Starts at once; the options are copied. NULL: out of memory. */
struct agent *agent_start(uv_loop_t *loop, const struct config_fence *fence,
                          const struct agent_order *order, const struct agent_events *events);
/* Kills the agent, without further events. The node may be off by then, or still go off. Accepts
 * NULL. */
void agent_close(struct agent *agent);
/* Kills an `on` that a killed worker left running: it could undo a later fencing. Blocks for at
 * most 20 ms. */
void agent_end_orphan(const char *run_dir);

/* Whether an agent of `fence` has the command and the input of `options` at one of its stages.
 * Blocks on the disk. */
bool agent_would_run(const struct config_fence *fence, const struct child_options *options);

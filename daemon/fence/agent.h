/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One fence agent switching one node off, and then asked whether it is off; or only asked. Knows
 * the programming interface of the fence-agents package and nothing of other agents, roles or
 * leases.
 *
 * An agent is a program that reads key=value lines from its standard input. Nothing is ever said on
 * its command line or in its environment, where everybody could read it. Exit status 0 of `off`
 * says that it was done; exit status 2 of `status` says that the node is off. Ordinary
 * commands can stand in for one: see commands.h.
 *
 * An agent whose method is not known is first asked for its metadata. It gets no options for that,
 * so one that does not know the action has no node to act on.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/fence/redaction.h"
#include "proto/base/error.h"

/* --- stdin_:
 * What a fence agent is told through its standard input: key=value lines, with the secrets that are
 * read from their files for it, in memory that is locked and wiped. Knows no process.
 */

struct agent_stdin; /* owned by whom made it */

/* Reads the secrets. Blocks on the disk; callable from any thread. CODE_NOT_FOUND, CODE_DENIED,
 * CODE_INVALID: a secret cannot be used. */
enum code agent_stdin_open(struct agent_stdin **input, const struct config_fence *fence,
                           struct error *error);
void agent_stdin_close(struct agent_stdin *input); /* accepts NULL */

/* --- commands:
 * What a section [fence NODE] runs on this host: an agent for both actions, or with `agent =
 * command` the commands in its options. Runs nothing.
 */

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

/* --- metadata:
 * What a fence agent does to a node, as its metadata tells. Runs nothing.
 */

enum fence_method {
	FENCE_UNKNOWN,
	FENCE_POWER,
	/* Cuts the node off from its storage; the node keeps running and needs unfencing. */
	FENCE_FABRIC,
};

/* By the output of `action=metadata`, any text: fabric if the action `on` is automatic. */
enum fence_method metadata_method(const char *text);

/* FENCE_POWER for what must not be asked for metadata, FENCE_FABRIC for fence_scsi and
 * fence_mpath, else FENCE_UNKNOWN. */
enum fence_method metadata_assumed(const struct config_fence *fence);

/* The name of the program without its directory; borrowed from the section. */
const char *metadata_agent_name(const struct config_fence *fence);

enum { AGENT_TEXT_BYTES = ERROR_TEXT_BYTES };

struct agent_order {
	enum fence_purpose purpose;
	enum fence_method method; /* as an earlier result had it */
	bool needs_power;         /* an agent of another method fails, and does nothing */
	const char *run_dir;      /* borrowed; with FENCE_TO_UNFENCE, for agent_end_orphan */
	struct span
	    release; /* a node that is only cut off counts as off this late at the earliest */
};

struct agent_result {
	enum fence_method method;
	bool is_missing; /* this host does not have its program */
	bool is_off;     /* confirmed; false: it may be off or not */
	bool is_on;      /* its status says so */
	/* A sentence part that follows the agent's name: "switched it off, and says that it is
	 * off", "off: exited with status 1: cannot log in". */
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

/* Begins at once; the options are copied. NULL: out of memory. */
struct agent *agent_start(uv_loop_t *loop, const struct config_fence *fence,
                          const struct agent_order *order, const struct agent_events *events);
/* No more events; what it runs is killed. It may have switched the node off by then, or still do
 * so. Accepts NULL. */
void agent_close(struct agent *agent);
/* Kills an `on` that a killed worker left running: it could undo a later fencing. Blocks for at
 * most 20 ms. */
void agent_end_orphan(const char *run_dir);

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
#include "daemon/fence/commands.h"
#include "daemon/fence/metadata.h"
#include "proto/base/error.h"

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

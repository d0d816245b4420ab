/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The ways in which fence agents differ behind their common interface: what "off" means, and how
 * their own time-outs are set. Nothing here blocks.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"

/* What an agent does to a node, according to its metadata. */
enum fence_method {
	FENCE_UNKNOWN,
	FENCE_POWER,
	/* Cuts the node off from its storage; the node keeps running and needs unfencing. */
	FENCE_FABRIC,
	/* Leaves a message on a disk, which the node may take msgwait to obey. */
	FENCE_SBD,
	/* Waits until the crash kernel of the node reports itself. */
	FENCE_KDUMP,
	/* Does nothing: under Pacemaker, its success lets the next agent of its level run. */
	FENCE_CONDITION,
};
enum { FENCE_METHODS = FENCE_CONDITION + 1 };

/* Parses the output of `action=metadata`, which may be any text. */
enum fence_method metadata_method(const char *text);

/* The method that the agent's name implies; else FENCE_POWER for what must not be asked for
 * metadata, and FENCE_UNKNOWN for the rest. */
enum fence_method metadata_assumed(const struct config_fence *fence);

/* The action that is sent in place of `action`; static, or borrowed from it. */
const char *dialect_action(enum fence_method method, const char *action);
/* Whether the status "off" says anything about the node. */
bool dialect_has_proof(enum fence_method method);
/* What a successful `off` has achieved, for the log; static. */
const char *dialect_success(enum fence_method method, bool verify);

enum { DIALECT_LINES_BYTES = 96 };

/* Writes the lines that the agent gets beyond the options of its section, as a string. */
void dialect_lines(const struct config_fence *fence, enum fence_method method,
                   char out[DIALECT_LINES_BYTES]);
/* The word of the environment that turns off the time-outs of the fence-agents library, as under
 * Pacemaker, so that only `timeout` limits the agent. NULL: dialect_lines sets them, or the section
 * has commands in place of an agent. */
const char *dialect_timeout_variable(const struct config_fence *fence);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The ways in which fence agents differ behind their common interface: what "off" means, and how
 * their own timeouts are set. Nothing here blocks.
 */
#pragma once

#include "config/config.h"

/* What an agent does to a node, according to its metadata. */
enum fence_method {
	FENCE_UNKNOWN,
	FENCE_POWER,
	/* Cuts the node off from its storage; the node keeps running and needs unfencing. */
	FENCE_FABRIC,
	/* Writes a reset message to a shared disk; the node may take up to msgwait to obey it. */
	FENCE_SBD,
	/* Waits until the crash kernel of the node reports itself. */
	FENCE_KDUMP,
	/* Only tests a condition and fences nothing. Under Pacemaker, the success of such an agent
	 * lets the next agent of its fencing level run. */
	FENCE_CONDITION,
};
enum { FENCE_METHODS = FENCE_CONDITION + 1 };

/* Parses the output of `action=metadata`, which may be any text. */
enum fence_method metadata_method(const char *text);

/* Returns the method that the agent's name implies. For other names, returns FENCE_POWER if the
 * agent must not be asked for metadata, and FENCE_UNKNOWN otherwise. */
enum fence_method metadata_assumed(const struct config_fence *fence);

/* Returns the action to send to an agent of this method in place of `action`: a static string, or
 * `action` itself. */
const char *dialect_action(enum fence_method method, const char *action);
/* Returns whether the status "off" from an agent of this method proves that the node is fenced. */
bool dialect_has_proof(enum fence_method method);
/* Returns a static text for the log that says what a successful `off` has achieved. */
const char *dialect_success(enum fence_method method, bool verify);

enum { DIALECT_LINES_BYTES = 96 };

/* Writes to `out`, as a string, the input lines that the agent gets in addition to the options of
 * its section. */
void dialect_lines(const struct config_fence *fence, enum fence_method method,
                   char out[DIALECT_LINES_BYTES]);
/* Returns the environment variable (NAME=VALUE) that disables the timeouts of the fence-agents
 * library, as under Pacemaker, so that only `timeout` limits the agent. Returns NULL if
 * dialect_lines sets those timeouts, or if the section has commands in place of an agent. */
const char *dialect_timeout_variable(const struct config_fence *fence);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sends a command, or asks for its dry run, and prints what becomes of it.
 */
#pragma once

#include "daemon/base/control_request.h"
#include "daemon/main/options.h"

/* Sends the request and prints the reply, like client_request. With --dry-run, prints what the
 * command would do instead. */
enum exit_code submit_request(const struct options *options, const struct control_request *request);

/* What a command waits for after the daemon has accepted it. */
enum submit_goal { GOAL_NONE, GOAL_UP, GOAL_DOWN };

/* Sends the request, and prints each phase of its role or resource, and of the roles that follow
 * it, until the goal is reached. With --dry-run, prints what the command would do instead. */
enum exit_code submit_and_watch(const struct options *options,
                                const struct control_request *request, enum submit_goal goal);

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

/* Sends the request, and prints each phase of its role or resource, and of the roles that follow
 * it, until the command is done. With --dry-run, prints what the command would do instead. */
enum exit_code submit_and_watch(const struct options *options,
                                const struct control_request *request);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reloads and restarts the copies of replicated data.
 * The functions that return an exit code block until they have a result, and print it.
 */
#pragma once

#include "daemon/main/options.h"
#include "tools/status_types.h"

/* Finds a role with replicated data by the name of its replicated resource, or by the role's own
 * name if `may_be_role`. The result is borrowed from `status`, or is NULL. */
const struct status_role *restart_find_replicated(const struct status *status, const char *name,
                                                  bool may_be_role);

/* Reloads the copy on `node`, or all copies if that is NULL. */
enum exit_code reload_copies(const struct options *options, const struct status_role *role,
                             const char *node);
/* Restarts the copy on `node`, and waits until it is current again. */
enum exit_code restart_copy(const struct options *options, const struct status_role *role,
                            const char *node);
/* Restarts the replicas and then the primary, and stops at the first failure. */
enum exit_code restart_all_copies(const struct options *options, const struct status_role *role);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Access to a directory on a file server. Every function may block without a limit.
 */
#pragma once

#include <stdbool.h>

#include "proto/base/error.h"

/* From now on this thread gives file servers that login. Does nothing where the mount has the
 * login. A wrong password shows only on entering. */
enum code platform_share_log_in(const char *login, const char *password_file, struct error *error);
/* Makes it the working directory. CODE_NOT_FOUND; CODE_DENIED, also for a refused login. */
enum code platform_share_enter(const char *path, struct error *error);
/* Returns to a local directory, so that nothing stays open on the share. */
void platform_share_leave(void);

/* Reads the options of the mount that has the absolute `path`, without contacting a file server.
 * Returns CODE_INVALID, with the remedy in `error`, if they make a witness unreliable, and CODE_OK
 * if they are suitable or unknown. */
enum code platform_share_check_mount(const char *path, struct error *error);

/* Whether a file server may know this process by another account than the daemon's service. */
bool platform_share_is_personal(void);
/* Runs the command of this process again in a temporary service with the account of the daemon's,
 * and prints its output. That command must call platform_serve_rerun first. */
enum code platform_rerun_as_service(int *exit_code, struct error *error);
/* False: this process is not such a service. Otherwise `run` was called, for its exit code. */
bool platform_serve_rerun(int (*run)(const void *context), const void *context);

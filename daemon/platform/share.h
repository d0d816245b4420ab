/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Access to a directory on a file server. Every function may block without a limit.
 */
#pragma once

#include "proto/base/error.h"

/* Makes this thread use `login` for file servers from now on. Does nothing where the mount provides
 * the login. A wrong password shows only in platform_share_enter. */
enum code platform_share_log_in(const char *login, const char *password_file, struct error *error);
/* Makes the shared directory the working directory. Returns CODE_NOT_FOUND if it is missing, and
 * CODE_DENIED if access or the login is refused. After the server has refused a password, calls
 * fail without contacting the server until the password changes or a pause has passed. */
enum code platform_share_enter(const char *path, struct error *error);
/* Changes back to a local directory, so that nothing stays open on the share. */
void platform_share_leave(void);

/* Reads the options of the mount that has the absolute `path`, without contacting a file server.
 * Returns CODE_INVALID, with the remedy in `error`, if they make a witness unreliable, and CODE_OK
 * if they are suitable or unknown. */
enum code platform_share_check_mount(const char *path, struct error *error);

/* Returns whether the file is on a share, where opening the file can hold up the renewal of leases.
 * Always false where a process other than the worker opens programs and secret files. */
bool platform_share_can_stall(const char *path);

/* Returns whether a file server may see this process under another account than the daemon's
 * service. */
bool platform_share_is_personal(void);
/* Runs this process's command again in a temporary service with the daemon's account, and prints
 * its output. That command must call platform_serve_rerun first. */
enum code platform_rerun_as_service(int *exit_code, struct error *error);
/* If platform_rerun_as_service started this process, calls `run` for the exit code and returns
 * true. Otherwise returns false. */
bool platform_serve_rerun(int (*run)(const void *context), const void *context);

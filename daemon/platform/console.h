/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command uses of the operator's session: the output streams, the browser, and the system's
 * own way to run a command on another host.
 */
#pragma once

#include <stdio.h>
#include <uv.h>

#include "daemon/platform/files.h"

/* Returns a stream for what was the standard output until now; the caller closes it. Whatever else
 * is printed to stdout goes to standard error from now on. Returns NULL, and changes nothing, on
 * failure. */
FILE *console_reserve_output(void);

/* Finds the system's standard program for running a command on another host with the operator's own
 * logon. Its arguments are "-r:HOST" and then the command. Returns false if there is no such
 * program. */
bool console_remote_shell(char path[FILE_PATH_BYTES]);

/* Whether this is Windows, for the local console's page, whose advice differs between systems. */
extern const bool CONSOLE_IS_WINDOWS;

/* Gets the user name under which the daemon records the commands of this process: see
 * platform_access_user. Blocks on the host's name service. */
void console_user(char *user, size_t size);

/* Opens `url`, which has no quotes or blanks, in the operator's browser without exposing it to
 * other users. Never gives the browser the rights of an administrator. Does not wait; `loop` reaps
 * the started process. `redirect` is set to an empty string or to the path of a file, which the
 * caller removes once the browser has connected, or after a failure. */
enum code console_open_browser(uv_loop_t *loop, const char *url, char redirect[FILE_PATH_BYTES],
                               struct error *error);

/* If the console window would close when this process exits, waits until the user has read it. */
void console_keep_window(void);

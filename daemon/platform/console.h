/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command uses of the session of its operator: the output streams, the browser, and the
 * system's own way to run a command on another host.
 */
#pragma once

#include <stdbool.h>
#include <stdio.h>
#include <uv.h>

#include "daemon/platform/files.h"

/* Returns a stream for what was the standard output until now; the caller closes it. Whatever else
 * is printed to stdout goes to standard error from now on. NULL: nothing has changed. */
FILE *console_reserve_output(void);

/* The program that runs a command on another host with the operator's own logon, and that every
 * host of this system has. Its words are "-r:HOST" and then the command. False: there is none. */
bool console_remote_shell(char path[FILE_PATH_BYTES]);

/* For the page of the local console, whose advice differs between the systems. */
extern const bool CONSOLE_IS_WINDOWS;

/* The name under which the daemon records the commands of this process: see platform_access_user.
 * Blocks on the host's name service. */
void console_user(char *user, size_t size);

/* Has the operator's browser open `url`, which has no quotes or blanks, so that no other user can
 * read it. Never gives the browser the rights of an administrator. Does not wait; `loop` collects
 * what was started. `redirect` gets the path of a file that the caller removes once the browser has
 * come, also after a failure, or "". */
enum code console_open_browser(uv_loop_t *loop, const char *url, char redirect[FILE_PATH_BYTES],
                               struct error *error);

/* If the window of this process would close with it, waits until its user has read it. */
void console_keep_window(void);

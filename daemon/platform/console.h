/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command uses of the session of its operator: the output streams, and the system's own way
 * to run a command on another host.
 */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "daemon/platform/files.h"

/* Returns a stream for what was the standard output until now; the caller closes it. Whatever else
 * is printed to stdout goes to standard error from now on. NULL: nothing has changed. */
FILE *console_reserve_output(void);

/* The program that runs a command on another host with the operator's own logon, and that every
 * host of this system has. Its words are "-r:HOST" and then the command. False: there is none. */
bool console_remote_shell(char path[FILE_PATH_BYTES]);

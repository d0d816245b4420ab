/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guard keeps the token of each account that a worker has logged on. If a policy has withdrawn
 * the account's logon right since, the next worker uses that token. Otherwise it could not run the
 * stop command of a script that is up, and the script would outlive its lease.
 *
 * Neither function blocks, and both do nothing in a process that is not a worker.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

/* Gives the guard a HANDLE of `token` in place of any earlier token of the user `sid`. */
void kept_logon_replace(PSID sid, HANDLE token);
/* Returns a copy of the guard's token for the user `sid`, which the caller closes, or NULL if the
 * guard has none. */
HANDLE kept_logon_find(PSID sid);

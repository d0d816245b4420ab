/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The accounts that programs run as. platform_user logs each account on in advance, and the token
 * is kept, so that as a rule the start of a program waits for no logon.
 */
#pragma once

#include <stdbool.h>
#include <winsock2.h>
#include <windows.h>

#include "daemon/platform/platform.h"

/* Both last as long as this process, and are NULL for its own user. */
struct logon {
	HANDLE token;
	const wchar_t *environment;
};

/* `user` NULL: that of this process. False: it is another, and not logged on. Does not block. */
bool logon_of(const struct user *user, struct logon *logon);

/* As logon_of, but logs the account on if that has not succeeded yet, and then blocks.
 * CODE_UNSUPPORTED: this process may not log accounts on. CODE_DENIED: the logon has failed. */
enum code logon_obtain(const struct user *user, struct logon *logon, struct error *error);

/* Makes the default accounts. False: one of them cannot be used. Blocks. */
bool logon_add_accounts(void);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The accounts that programs run as. platform_user logs each on once, so that starting a program
 * waits for nobody.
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

/* Makes the default accounts. False: one of them cannot be used. Blocks. */
bool logon_add_accounts(void);

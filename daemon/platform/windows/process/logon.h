/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The accounts that programs run as. platform_user logs each account on in advance, and the token
 * is kept, so that as a rule the start of a program waits for no logon.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

#include "daemon/platform/platform.h"

/* An account's token and environment. Both last as long as this process, and are NULL for the
 * process's own user. */
struct logon {
	HANDLE token;
	const wchar_t *environment;
};

/* Gets the stored logon of `user`, without blocking; NULL means this process's user. Returns false
 * if `user` is another account that is not logged on. */
bool logon_of(const struct user *user, struct logon *logon);

/* Works like logon_of, but blocks to log the account on if that has not succeeded yet. Returns
 * CODE_UNSUPPORTED if this process may not log accounts on, and CODE_DENIED if the logon fails. */
enum code logon_obtain(const struct user *user, struct logon *logon, struct error *error);

/* Creates the default accounts, and blocks. Returns false if one of them cannot be used. */
bool logon_add_accounts(void);

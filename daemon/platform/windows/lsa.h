/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What only the Local Security Authority can do: make local accounts, and log them on. Accounts are
 * local ones, LocalService and NetworkService, so no logon waits for a domain controller.
 */
#pragma once

#include <stdbool.h>
#include <winsock2.h>
#include <windows.h>

#include "daemon/platform/platform.h"

/* All of these block. */

/* Sets only the identity of `user`. CODE_NOT_FOUND. */
enum code lsa_find(const char *name, struct user *user, struct error *error);
/* A primary token, which the caller closes. Returns an error number of Windows. */
DWORD lsa_log_on(const char *name, HANDLE *token);
/* Likewise, a copy of this process's token that gives servers these credentials. */
DWORD lsa_log_on_outbound(const wchar_t *name, const wchar_t *domain, const wchar_t *password,
                          HANDLE *token);
/* Makes the account if it is missing, with a password that nobody knows, and allows lsa_log_on.
 * False: see GetLastError. */
bool lsa_add(const char *name);

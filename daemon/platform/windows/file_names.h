/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Opens, replaces and removes files that another program may have open.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

/* Works like CreateFileW, but waits while a reader's sharing mode excludes this access: see
 * platform_file_wait. */
HANDLE file_open_waiting(const wchar_t *path, DWORD access, DWORD sharing,
                         SECURITY_ATTRIBUTES *attributes, DWORD disposition, DWORD flags);

/* Works like platform_file_rename, but tries only once. Returns a Windows error code. */
DWORD file_replace_once(const wchar_t *from, const wchar_t *to);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Opens, replaces and removes files that another program may have open.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

/* As CreateFileW, but it waits for a reader that excludes this access: see platform_file_wait. */
HANDLE file_open_waiting(const wchar_t *path, DWORD access, DWORD sharing,
                         SECURITY_ATTRIBUTES *attributes, DWORD disposition, DWORD flags);

/* As platform_file_rename, but it tries only once. Returns an error of Windows. */
DWORD file_replace_once(const wchar_t *from, const wchar_t *to);

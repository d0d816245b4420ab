/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Owner and access control list of the files and directories that this program makes.
 */
#pragma once

#include <winsock2.h>
#include <windows.h>

#include <stdbool.h>

/* For what is to be made at `path`, with `mode` as in files.h. *rights is for LocalFree; NULL: it
 * takes those of its directory. False: they cannot be determined. */
bool rights_for(const wchar_t *path, int mode, bool is_directory, PSECURITY_DESCRIPTOR *rights);

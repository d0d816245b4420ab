/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether only administrators and the service can change a directory. Who can add a library beside
 * the program, or a record to the run directory, runs code as the service. All calls block.
 */
#pragma once

#include <stdbool.h>
#include <winsock2.h>
#include <windows.h>

#include "proto/base/error.h"

/* What the service relies on. */
enum reliance {
	RELIES_ON_ROOT,     /* it leads to the directory, and cannot be renamed */
	RELIES_ON_ANCESTOR, /* it leads to the directory; others may add to it */
	RELIES_ON_CONTENT,  /* all that it holds, now and later */
};

/* CODE_DENIED: `rights` let another account break that. `path` is for the message. */
enum code directory_check_rights(const char *path, PSECURITY_DESCRIPTOR rights,
                                 enum reliance reliance, struct error *error);

/* Checks the directory and those above it, both as named and with links resolved. Of one that is
 * missing, checks the directory in which it would be made. CODE_DENIED names account and path. */
enum code directory_check(const char *path, struct error *error);
/* Also checks each of its entries, but not what is below them. */
enum code directory_check_entries(const char *path, struct error *error);

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A service has no sandbox on Windows: it sees the host as an administrator does.
 */
#include "daemon/platform/sandbox.h"

enum code sandbox_run(const struct sandbox_call *call, int *exit_code, struct error *text)
{
	(void)call;
	(void)exit_code;
	return error_set(text, CODE_UNSUPPORTED, "services of Windows have no sandbox to ask");
}

bool sandbox_is_outdated(void)
{
	return false;
}

bool sandbox_has(int64_t pid)
{
	(void)pid;
	return false;
}

bool sandbox_is_here(void)
{
	return false;
}

const char *sandbox_file(const char *path)
{
	return path;
}

/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Linux has no remote shell that works without keys or a choice of the account, so the operator
 * names the command.
 */
#include "daemon/platform/console.h"

#include <fcntl.h>
#include <unistd.h>

FILE *console_reserve_output(void)
{
	const int copy = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
	FILE *stream = copy >= 0 ? fdopen(copy, "w") : NULL;

	if (stream != NULL && dup2(STDERR_FILENO, STDOUT_FILENO) >= 0)
		return stream;
	if (stream != NULL)
		(void)fclose(stream);
	else if (copy >= 0)
		(void)close(copy);
	return NULL;
}

bool console_remote_shell(char path[FILE_PATH_BYTES])
{
	path[0] = '\0';
	return false;
}
